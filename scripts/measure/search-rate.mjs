// Compares the faults in a CPU minute of the default search in several projects, each with the firedrill that it has installed.
//
//   node scripts/measure/search-rate.mjs PROJECT... [--minutes 5] [--seed 1]
//
// Unlike `bench --against`, each project makes its own plans, so this also shows what episodes gain.
// The projects take turns until each has used its CPU minutes. The run without faults is not counted, and failures are not repeated.
// The plan of a failed run is kept in the project's folder `reports`, for `firedrill run --plan`.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { cpuSeconds } from './cpu-seconds.mjs';

const { values: options, positionals: projects } = parseArgs({
  allowPositionals: true,
  options: { minutes: { type: 'string', default: '5' }, seed: { type: 'string', default: '1' } },
});

function distOf(project) {
  const entryPoint = createRequire(resolve(project, 'package.json')).resolve('firedrill/node');
  return join(entryPoint, '../..');
}

/** In the process of a project: makes the next run of its search for each message. */
async function serve() {
  const load = (name) => import(join(distOf('.'), `${name}.js`));
  await (await load('cli/load-config')).loadConfig('fuzz', {}, () => {});
  const [system] = (await load('cluster/registry/registry')).addedSystems();
  const { CampaignOrder } = await load('campaign/order');
  const { deriversOf } = await load('campaign/search/derivers');
  const { Search } = await load('campaign/search/search');
  const { SETTING_LABEL } = await load('faults/script');
  const { runPlan } = await load('scenarios/run');
  const search = new Search(new CampaignOrder([{}], Number(options.seed), Infinity), system.draw, deriversOf(system));
  process.on('disconnect', () => process.exit());
  process.on('message', async () => {
    const before = cpuSeconds();
    const slot = search.next();
    const { result } = await runPlan(search.planOf(slot), { recording: false });
    search.report(slot, result);
    const { faultsFired, findings, traceHash } = result;
    if (result.verdict === 'failed') {
      mkdirSync('reports', { recursive: true });
      writeFileSync(`reports/plan-${traceHash}.json`, JSON.stringify(result.plan));
    }
    const verdict = result.verdict === 'failed' ? `failed (${findings[0]?.site})` : result.verdict;
    // A plan also lists its settings and the beginnings of its episodes as faults.
    const faults = faultsFired.filter((label) => !label.startsWith(SETTING_LABEL)).length;
    process.send({ seconds: cpuSeconds() - before, faults, verdict, traceHash });
  });
  process.send('ready');
}

async function start(project) {
  const { workerFlags } = await import(`${distOf(project)}/campaign/workers/worker-flags.js`);
  const child = fork(import.meta.filename, ['--seed', options.seed], { cwd: project, execArgv: workerFlags() });
  child.on('exit', () => {
    throw new Error(`the process of ${project} has ended`);
  });
  await once(child, 'message');
  return { project, child, runs: 0, seconds: 0, faults: 0 };
}

async function compare() {
  if (projects.length === 0 || !(Number(options.minutes) > 0) || !/^\d+$/.test(options.seed))
    throw new Error('name the folders of the projects, and give numbers for --minutes and --seed');
  const sides = [];
  for (const project of projects) sides.push(await start(project));
  for (;;) {
    const [side] = sides.toSorted((one, other) => one.seconds - other.seconds);
    if (side.seconds >= 60 * options.minutes) break;
    side.child.send('run');
    const [{ seconds, faults, verdict, traceHash }] = await once(side.child, 'message');
    side.runs++;
    side.seconds += seconds;
    side.faults += faults;
    console.log(
      `${side.project}, run ${side.runs}: ${faults} faults, ${seconds.toFixed(1)} CPU s, ${verdict}, ${traceHash}`,
    );
  }
  for (const { project, runs, seconds, faults } of sides) {
    const rate = ((60 * faults) / seconds).toFixed(1);
    console.log(`${project}: ${rate} faults a CPU minute, from ${runs} runs in ${Math.round(seconds)} CPU s`);
  }
  process.exit();
}

await (process.send === undefined ? compare() : serve());
