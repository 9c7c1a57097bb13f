// What does it cost to read the nodes' states from memory? It runs seeds without faults, with and without `state`, in alternating order.
//
//   STATE=memory node scripts/measure/state-cost.mjs CONFIG [PAIRS]
//
// The config must import this build of firedrill. Only pairs with equal hashes count, because a known leader can change a run.
// Seed 0 does not count either, because it pays for the warm-up of the process.
import { resolve } from 'node:path';
import { cpuSeconds } from './cpu-seconds.mjs';
import { built } from './reported-bugs/built.mjs';

const { runSeed, systemOf } = await built('commands/explore/seeds');
const { register } = await built('engine/systems/known');
const { defineSystem } = await built('library/node');
const { runPlan } = await built('scenarios/run');
const { definitionOf } = await built('system/definition/defined');

const [config, pairs = 6] = process.argv.slice(2);
const { state, promises: _, ...given } = definitionOf((await import(resolve(config))).default);
if (state?.memory === undefined) throw new Error(`${config} does not have state: { memory }`);
// Without a state, the last reads would wait longer for followers that serve no clients.
const common = { ...given, faults: [], episodes: 1, passive: Object.keys(given.services) };
const plain = await systemOf(defineSystem({ ...common, name: 'plain' }));
const properties = { 'nodes converge': false };
register(plain);
register(await systemOf(defineSystem({ ...common, name: 'read', state, properties })));

const { plan } = (await runSeed(plain, 1, false)).result;
const sums = { plain: 0, read: 0 };
for (let seed = 0; seed <= Number(pairs); seed++) {
  const runs = {};
  for (const system of seed % 2 === 0 ? ['plain', 'read'] : ['read', 'plain']) {
    const before = cpuSeconds();
    const { result } = await runPlan({ ...plan, system, seed }, { recording: false });
    runs[system] = { seconds: cpuSeconds() - before, hash: result.traceHash };
  }
  const isEqual = runs.plain.hash === runs.read.hash;
  if (isEqual && seed > 0) for (const system of Object.keys(sums)) sums[system] += runs[system].seconds;
  const times = `${runs.plain.seconds.toFixed(2)} CPU s without, ${runs.read.seconds.toFixed(2)} with`;
  console.log(`seed ${seed}: ${times}, ${isEqual ? 'equal' : 'different'} hashes`);
}
console.log(`Reading costs ${(100 * (sums.read / sums.plain - 1)).toFixed(1)} % of a run.`);
process.exit(0);
