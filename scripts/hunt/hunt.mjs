// node hunt.mjs [PATTERN] [--seeds 20] [--first 1] [--shrink RUNS] [--minutes 0] [--http node]
// Explores the systems whose names match, round after round until the minutes are over. --shrink tells the stories.
import { parseArgs } from 'node:util';
import { systems } from './systems.mjs';

const built = new URL('../../dist/', import.meta.url);
const { defineSystem, explore, RunFailure } = await import(`${built}library/node.js`);

/** A system that fails this often has shown what it has. */
const FAILURES_MAX = 4;

const options = Object.fromEntries(
  ['seeds', 'first', 'shrink', 'minutes', 'http'].map((name) => [name, { type: 'string' }]),
);
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const { seeds = 20, first = 1, shrink = 0, minutes = 0, http } = values;
const hunts = Object.entries(systems)
  .filter(([name]) => name.match(positionals[0]))
  .map(([name, definition]) => ({
    name,
    system: defineSystem({ ...definition, ...(http && { http }) }),
    next: Number(first),
    failures: [],
  }));
if (hunts.length === 0) throw new Error(`no system matches; there are ${Object.keys(systems).join(', ')}`);

async function round(hunt) {
  try {
    const explored = await explore(hunt.system, {
      seeds: Number(seeds),
      firstSeed: hunt.next,
      shrinkRuns: Number(shrink),
    });
    if (!minutes) console.log(hunt.name, JSON.stringify(explored));
    hunt.next += Number(seeds);
  } catch (error) {
    if (!hunt.failures.some(({ failure }) => failure === error.failure))
      console.log(hunt.name, shrink ? error.message : error.message.split('\n')[0]);
    hunt.failures.push(error);
    if (error instanceof RunFailure) hunt.next = error.seed + 1;
    process.exitCode = 1;
  }
}

const open = () => hunts.filter(({ failures }) => failures.length < FAILURES_MAX);
do for (const hunt of open()) await round(hunt);
while (process.uptime() < 60 * minutes && open().length > 0);

if (minutes) {
  for (const { name, next, failures } of hunts)
    console.log(`${name}: ${next - first} seeds, failed: ${failures.map(({ seed }) => seed).join(' ') || 'none'}`);
  console.log(`${Math.round(process.uptime())} s, ${Math.round(process.cpuUsage().user / 1e6)} s of CPU`);
}
