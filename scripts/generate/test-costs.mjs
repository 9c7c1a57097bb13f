// Writes test/costs.json, which decides what `npm test` runs. Each file has the CPU seconds of its own process, and
// those of the programs that it starts. Without arguments it takes the results of the last `.ci/run`.
//   node scripts/generate/test-costs.mjs [RESULTS.jsonl ...]
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { readResults, testFiles } from '../../test/support/tiers.ts';

const COSTS = 'test/costs.json';
/** Cheaper files are left out, because their figures are mostly noise. */
const LISTED_SECONDS_MIN = 1;

const named = process.argv.slice(2);
const lastRun = ['reports/ci/bare.jsonl', ...globSync('reports/ci/tests:*.jsonl')];
const results = (named.length > 0 ? named : lastRun).flatMap(readResults);
const costs = JSON.parse(readFileSync(COSTS, 'utf8'));
// A later result replaces an earlier one, so a file counts with its optional programs.
for (const { file, cpuSeconds, failed } of results) {
  if (cpuSeconds && failed.length === 0) costs[file] = cpuSeconds.map((each) => +each.toFixed(1));
}
const listed = testFiles().filter(({ path }) => path in costs && costs[path][0] + costs[path][1] >= LISTED_SECONDS_MIN);
writeFileSync(COSTS, `{\n${listed.map(({ path }) => `  "${path}": [${costs[path].join(', ')}]`).join(',\n')}\n}\n`);
for (const [tier, files] of Map.groupBy(testFiles(), (file) => file.tier))
  console.log(`${tier}: ${files.length} files`);
