// Measures what a simulated second of a user's system costs in several built checkouts, plan by plan and in changing order.
//
//   node scripts/measure/paired-runs.mjs CONFIG STRATEGY:SEED,... CHECKOUT[,SETTING...]...
//
// Each checkout gets a worker with its own flags of V8. A setting is NAME=VALUE for a variable, or a further flag of Node.
// The first checkout makes the plans and is the measure of the others. The first plan only warms the workers up.
// Times are CPU seconds of Node and its programs, so other load disturbs them little. Linux only.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const PARTS = ['Node', 'kernel for Node', 'programs', 'kernel for programs'];
const built = (root, path) => import(pathToFileURL(resolve(root, `dist/${path}.js`)));
const sum = (numbers) => numbers.reduce((all, each) => all + each, 0);

/** By {@link PARTS}. The programs count once they have ended. */
function cpuSeconds() {
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1).split(' ').slice(11, 15);
  return ticks.map((each) => each / 100);
}

/** In a child: makes the plan that a name stands for, or runs a plan. */
async function serve(config, root) {
  const parentURL = pathToFileURL(resolve(root, 'package.json')).href;
  // The config gets the library of this checkout.
  registerHooks({
    resolve: (name, context, next) => next(name, /^firedrill($|\/)/.test(name) ? { ...context, parentURL } : context),
  });
  const { readConfig, addSystems } = await built(root, 'campaign/config');
  const [defined] = await readConfig(resolve(config));
  await addSystems([defined]);
  const system = (await built(root, 'engine/systems/known')).systemOf(defined.name);
  const { strategyOf } = await built(root, 'campaign/strategy');
  const { runPlan } = await built(root, 'scenarios/run');
  process.on('message', async ({ strategy, seed, plan }) => {
    if (plan === undefined) return process.send(strategyOf(strategy, { system })(Number(seed)));
    const before = cpuSeconds();
    const { verdict, traceHash, virtualUs } = (await runPlan(plan, { recording: false })).result;
    const parts = cpuSeconds().map((seconds, index) => seconds - before[index]);
    return process.send({ parts, simulated: virtualUs / 1e6, ending: `${verdict} ${traceHash}` });
  });
  process.on('disconnect', () => process.exit(0));
  process.send('ready');
}

async function started(config, name) {
  const [root, ...settings] = name.split(',');
  const { '-': flags = [], '=': variables = [] } = Object.groupBy(settings, (each) => (each[0] === '-' ? '-' : '='));
  const execArgv = [...(await built(root, 'campaign/workers/worker-flags')).workerFlags(), ...flags];
  const env = { ...process.env, ...Object.fromEntries(variables.map((each) => each.split('='))) };
  const child = fork(import.meta.filename, [config, root], { env, execArgv });
  child.on('exit', (code) => code === 0 || process.exit(70));
  await once(child, 'message');
  const ask = async (request) => {
    child.send(request);
    return (await once(child, 'message'))[0];
  };
  return { name, child, ask, runs: [] };
}

function totalOf(runs) {
  const parts = PARTS.map((_, index) => sum(runs.map((run) => run.parts[index])));
  const [seconds, simulated] = [sum(parts), sum(runs.map((run) => run.simulated))];
  const shares = PARTS.map((name, index) => `${name} ${Math.round((100 * parts[index]) / seconds)} %`).join(', ');
  const text = `${seconds.toFixed(2)} CPU s for ${simulated.toFixed(1)} simulated s (${shares})`;
  return { cost: seconds / simulated, text };
}

async function compare(config, plans, names) {
  const sides = [];
  for (const name of names) sides.push(await started(config, name));
  for (const [index, name] of plans.split(',').entries()) {
    const [strategy, seed] = name.split(':');
    const plan = await sides[0].ask({ strategy, seed });
    for (const side of index % 2 === 0 ? sides : sides.toReversed()) {
      const run = await side.ask({ plan });
      if (index > 0) side.runs.push(run);
      console.log(`  ${name} in ${side.name}: ${totalOf([run]).text}, ${run.ending}`);
    }
  }
  for (const { name, child, runs } of sides) {
    const { cost, text } = totalOf(runs);
    console.log(
      `${name}: a simulated second costs ${(cost / totalOf(sides[0].runs).cost).toFixed(2)} times as much; ${text}`,
    );
    child.disconnect();
  }
}

const [config, second, ...checkouts] = process.argv.slice(2);
if (process.send !== undefined) await serve(config, second);
else if (checkouts.length > 0 && second.includes(',')) await compare(config, second, checkouts);
else {
  console.error('usage: node scripts/measure/paired-runs.mjs CONFIG STRATEGY:SEED,STRATEGY:SEED... CHECKOUT...');
  process.exitCode = 64;
}
