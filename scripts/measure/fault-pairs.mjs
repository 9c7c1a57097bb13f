// Measures which faults, operator actions and coverage points meet in the default campaign's plans (docs/internals/strategies.md). A
// fault meets an action that takes place within a second of it or while it lasts, and a point that is reached just before
// it or while it lasts. Needs Node 26.
//
//   node scripts/measure/fault-pairs.mjs SYSTEM [PLANS] [CHECKOUT]
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const [id, plans = '1000', root = `${import.meta.dirname}/../..`] = process.argv.slice(2);
if (!['raftkv', 'kimberlite'].includes(id) || !/^[1-9]\d*$/.test(plans)) {
  console.error('usage: node scripts/measure/fault-pairs.mjs raftkv|kimberlite [PLANS] [CHECKOUT]');
  process.exit(64);
}
const load = (file) => import(pathToFileURL(resolve(root, `src/${file}.ts`)).href);
const system = (await load('cluster/registry/registry')).systemOf(id);
const draw = (await load('campaign/strategy')).strategyOf('portfolio', { system });
const { runPlan } = await load('scenarios/run');

const NEAR_US = 1_000_000;
const JUST_BEFORE_US = 50_000;
/** The faults that take a host or its links away. The others are too many for a table. */
const FAULTS = [
  ...['process.crash', 'process.pause', 'host.power-loss', 'host.down', 'host.dead'],
  ...['net.partition', 'disk.stall', 'disk.full'],
];

/** By action or point, then by kind of fault: the plans in which the two have met. */
const met = new Map();

function watch({ world, nemesis }, seen) {
  const { onMark } = world;
  nemesis.fireListeners.push((fault) => {
    const list = fault.kind.startsWith('operator.') ? seen.actions : seen.faults;
    list.push({ name: fault.kind, atUs: world.nowUs, untilUs: world.nowUs + fault.durationUs });
  });
  world.onMark = (mark, host, count) => {
    if (host >= 0 && !mark.startsWith('fault:') && count <= 50) seen.points.push({ name: mark, atUs: world.nowUs });
    onMark(mark, host, count);
  };
}

for (let seed = 1; seed <= Number(plans); seed++) {
  const seen = { faults: [], actions: [], points: [] };
  await runPlan(draw(seed), { recording: false, watcher: { built: (engine) => watch(engine, seen) } });
  for (const { name, atUs } of [...seen.actions, ...seen.points]) {
    const [beforeUs, afterUs] = name.startsWith('operator.') ? [NEAR_US, NEAR_US] : [JUST_BEFORE_US, 0];
    if (!met.has(name)) met.set(name, new Map(FAULTS.map((kind) => [kind, new Set()])));
    const meeting = seen.faults.filter((fault) => atUs >= fault.atUs - beforeUs && atUs <= fault.untilUs + afterUs);
    for (const fault of meeting) met.get(name).get(fault.name)?.add(seed);
  }
}

const names = [...met.keys()].sort();
const actions = names.filter((name) => name.startsWith('operator.'));
const countsOf = (name) => Object.fromEntries([...met.get(name)].map(([kind, seeds]) => [kind, seeds.size]));
const holesOf = (name) => FAULTS.filter((kind) => countsOf(name)[kind] === 0);
console.table(Object.fromEntries(actions.map((name) => [name, countsOf(name)])));
for (const [what, those] of [
  ['an operator action', actions],
  ['a coverage point', names.filter((name) => !actions.includes(name))],
]) {
  console.log(`\n${those.flatMap(holesOf).length} of ${those.length * FAULTS.length} pairs with ${what} never met`);
  for (const name of those.filter((each) => holesOf(each).length > 0))
    console.log(`  ${name}: ${holesOf(name).join(' ')}`);
}
