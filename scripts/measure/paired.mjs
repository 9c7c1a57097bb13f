// Measures this checkout against another one, turn by turn, so that a machine whose speed drifts slows both alike. Both
// must be built. Prints a row for each figure: both medians, and median, least and greatest ratio of the pairs.
//
//   node scripts/measure/paired.mjs OTHER [--pairs 7] [healthy] [raft] [swarm] [clients] [replicas] [fuzz] [start]
import { fork, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

/** As `bench`: after so many events V8 has nothing left to optimise. */
const WARM_UP_EVENTS = 2_500_000;

/** In a child: runs the plans that it is sent on the build in `root`. */
async function serve(root) {
  const { runPlan } = await import(pathToFileURL(join(root, 'dist/scenarios/run.js')));
  process.on('message', async (plans) => {
    const before = process.cpuUsage();
    let events = 0;
    for (const plan of plans) events += (await runPlan(plan, { recording: false })).result.events;
    const { user, system } = process.cpuUsage(before);
    process.send({ events, perSecond: (events * 1e6) / (user + system) });
  });
}

/** A warm process; each call of the result gives the events a CPU second of one more pass. */
async function warm(root, plans) {
  // Each build with the flags that it gives its own workers.
  const { workerFlags } = await import(pathToFileURL(join(root, 'dist/campaign/workers/worker-flags.js')));
  const child = fork(fileURLToPath(import.meta.url), [root], { execArgv: workerFlags() });
  child.on('exit', () => process.exit(70));
  const pass = async () => {
    child.send(plans);
    return (await once(child, 'message'))[0];
  };
  for (let events = 0; events < WARM_UP_EVENTS; ) events += (await pass()).events;
  return async () => (await pass()).perSecond;
}

function startSeconds(root) {
  const reports = mkdtempSync(join(tmpdir(), 'firedrill-paired-'));
  const startedMs = performance.now();
  const { status } = spawnSync(
    process.execPath,
    ['dist/cli/main.js', 'run', '--system', 'kimberlite', '--reports', reports],
    { cwd: root },
  );
  rmSync(reports, { recursive: true });
  if (status !== 0) throw new Error(`the rehearsals of ${root} ended with ${status}`);
  return (performance.now() - startedMs) / 1_000;
}

async function figuresOf(here, other) {
  const { campaignCost } = await import('../../src/cli/bench/campaign.ts');
  const { WORKLOADS } = await import('../../src/cluster/kimberlite/workloads.ts');
  const { goldenPlans } = await import('../../test/support/pinned-plans.ts');
  const { systemOf } = await import('../../src/cluster/registry/registry.ts');
  const plans = (name) => [...WORKLOADS, ...systemOf('raftkv').workloads].find((each) => each.name === name).plans();
  // Seeds expand differently from build to build; the golden plans are the same for both.
  const golden = goldenPlans();
  const fuzzSeconds = async (root) =>
    (await campaignCost([process.execPath, join(root, 'dist/cli/main.js')])).cpuSeconds;
  const both = (side) => () => [side(here), side(other)];
  return {
    healthy: both((root) => warm(root, plans('vsr-healthy'))),
    raft: both((root) => warm(root, plans('raft-healthy'))),
    swarm: both((root) => warm(root, golden)),
    clients: () => [warm(here, plans('vsr-healthy')), warm(here, plans('vsr-512-clients'))],
    replicas: () => [warm(here, plans('vsr-healthy')), warm(here, plans('vsr-7-replicas'))],
    fuzz: both((root) => () => fuzzSeconds(root)),
    start: both((root) => () => startSeconds(root)),
  };
}

async function compare() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { pairs: { type: 'string', default: '7' } },
  });
  const [other, ...names] = positionals;
  const figures = await figuresOf(fileURLToPath(new URL('../..', import.meta.url)), resolve(other ?? '.'));
  if (other === undefined || names.some((name) => !(name in figures)) || !(Number(values.pairs) >= 1)) {
    console.error(`usage: node scripts/measure/paired.mjs OTHER [--pairs N] [${Object.keys(figures).join('] [')}]`);
    return 64;
  }
  const median = (list) => list.toSorted((left, right) => left - right)[list.length >> 1];
  for (const name of names.length === 0 ? Object.keys(figures) : names) {
    const sides = await Promise.all(figures[name]());
    const taken = [[], []];
    for (let pair = 0; pair < Number(values.pairs); pair++) {
      for (const side of pair % 2 === 0 ? [0, 1] : [1, 0]) taken[side].push(await sides[side]());
    }
    const ratios = taken[0].map((value, pair) => value / taken[1][pair]);
    const [middle, least, most] = [median(ratios), Math.min(...ratios), Math.max(...ratios)].map((each) =>
      each.toFixed(2),
    );
    console.log(
      `| ${name} | ${taken.map((list) => Math.round(median(list))).join(' | ')} | ${middle} (${least} to ${most}) |`,
    );
  }
  return 0;
}

if (process.send === undefined) process.exit(await compare());
await serve(process.argv[2]);
