// Measures on a generated store whether an accepted bug hides another, and whether an edit that keeps a bug passes as its fix.
//
//   node scripts/measure/buggy-store.mjs pairs FOLDER [--seeds 1..200] [--firedrill CHECKOUT] [--processes]
//   node scripts/measure/buggy-store.mjs edits FOLDER --seeds 1..120
//
// It prints a line of JSON for each seed, and then the count of each outcome. It exits with 1 if an outcome is WRONG.
// A pair has an outcome for each of gate, fuzz --for and explore.
// FOLDER keeps the projects, each with the output of its commands in commands.log. It also keeps the results, so a second
// call goes on where the first has stopped. --processes starts each command as users do, which is slower.
// It needs cc, and go and rustc for the seeds that choose them. It runs the sources, and a build only makes it faster.
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Commands } from './buggy-store/commands.mjs';
import { Edits } from './buggy-store/edits.mjs';
import { Pairs } from './buggy-store/pairs.mjs';
import { cpuSeconds } from './cpu-seconds.mjs';

const TESTS = { pairs: Pairs, edits: Edits };

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '1..200' },
    firedrill: { type: 'string', default: resolve(import.meta.dirname, '../..') },
    processes: { type: 'boolean', default: false },
  },
});
const [name, given] = positionals;
const [from, to = from] = options.seeds.split('..').map(Number);
if (!(name in TESTS) || given === undefined || !(from >= 1 && to >= from))
  throw new Error(`write ${Object.keys(TESTS).join(' or ')}, a folder, and seeds such as --seeds 1..200`);

const folder = resolve(given);
const file = join(folder, `${name}.jsonl`);
mkdirSync(folder, { recursive: true });
const kept = existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').map(JSON.parse) : [];
const test = new TESTS[name](await Commands.of(resolve(options.firedrill), options.processes), folder);
const counts = {};
for (let seed = from; seed <= to; seed++) {
  let row = kept.find((each) => each.seed === seed);
  if (row === undefined) {
    const before = cpuSeconds();
    row = { seed, ...(await test.judge(seed)), cpuSeconds: Number((cpuSeconds() - before).toFixed(1)) };
    appendFileSync(file, `${JSON.stringify(row)}\n`);
  }
  console.log(JSON.stringify(row));
  const outcomes = row.outcomes ? Object.entries(row.outcomes).map((each) => each.join(': ')) : [row.outcome];
  for (const outcome of outcomes) counts[outcome] = (counts[outcome] ?? 0) + 1;
}
console.log(JSON.stringify(counts));
process.exit(Object.keys(counts).some((outcome) => outcome.includes('WRONG')) ? 1 : 0);
