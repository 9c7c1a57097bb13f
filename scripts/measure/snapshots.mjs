// Runs each seed of a config's first system twice, in a copy of a snapshot and from its start, and compares the whole
// results with their hashes. Prints one line of JSON, and exits with 1 if a seed differs.
//
//   node --single-threaded scripts/measure/snapshots.mjs CONFIG [--seeds 1..1000] [--sources]
//
// The config must import this checkout: its build, or with --sources its sources.
import { isDeepStrictEqual, parseArgs } from 'node:util';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '1..1000' }, sources: { type: 'boolean' } },
});
const load = (path) => import(values.sources ? `../../src/${path}.ts` : `../../dist/${path}.js`);
const { readConfig } = await load('campaign/config');
const { resultOfSeed, runSeed, systemOf } = await load('services/run/seeds');
const { copies } = await load('services/snapshots/copy');

const system = await systemOf((await readConfig(positionals[0]))[0]);
const [from, to] = values.seeds.split('..').map(Number);
const report = { seeds: to - from + 1, differing: [], failures: {}, copies };
for (let seed = from; seed <= to; seed++) {
  const copied = await resultOfSeed(system, seed);
  const { result } = await runSeed(system, seed, false);
  if (!isDeepStrictEqual(copied, result)) report.differing.push(seed);
  if (copied.verdict === 'failed') (report.failures[copied.findings[0].site] ??= []).push(seed);
}
console.log(JSON.stringify(report));
process.exitCode = report.differing.length === 0 ? 0 : 1;
