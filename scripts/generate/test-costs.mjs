// Writes what the last `.ci/run` has cost, in CPU seconds. .ci/costs.json has each part. test/costs.json decides what
// `npm test` runs, and has two figures for each file: that of its own process, and that of the programs that it starts.
// With arguments, it takes only the costs of test files, from those results.
//   node scripts/generate/test-costs.mjs [RESULTS.jsonl ...]
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { readResults, testFiles } from '../../test/support/tiers.ts';

const FILE_COSTS = 'test/costs.json';
const PART_COSTS = '.ci/costs.json';
/** Cheaper files are left out, because their figures are mostly noise. */
const LISTED_SECONDS_MIN = 1;

const readCosts = (path) => JSON.parse(readFileSync(path, 'utf8'));

function writeCosts(path, entries) {
  const lines = entries.map(([name, cost]) => `  "${name}": ${JSON.stringify(cost).replace(',', ', ')}`);
  writeFileSync(path, `{\n${lines.join(',\n')}\n}\n`);
}

function writeFileCosts(results) {
  const costs = readCosts(FILE_COSTS);
  // A later result replaces an earlier one, so a file counts with its optional programs.
  for (const { file, cpuSeconds, failed } of results) {
    if (cpuSeconds && failed.length === 0) costs[file] = cpuSeconds.map((each) => +each.toFixed(1));
  }
  const isListed = (path) => path in costs && costs[path][0] + costs[path][1] >= LISTED_SECONDS_MIN;
  const listed = testFiles().filter(({ path }) => isListed(path));
  writeCosts(
    FILE_COSTS,
    listed.map(({ path }) => [path, costs[path]]),
  );
  for (const [tier, files] of Map.groupBy(testFiles(), (file) => file.tier))
    console.log(`${tier}: ${files.length} files`);
}

/** A part that has failed or was skipped may have ended early, so it keeps its former figure. */
function writePartCosts() {
  const costs = readCosts(PART_COSTS);
  for (const path of globSync('reports/ci/*.result')) {
    const [passed, failed, , cpuSeconds] = readFileSync(path, 'utf8').split(' ').map(Number);
    if (passed > 0 && failed === 0) costs[basename(path, '.result')] = cpuSeconds;
  }
  const entries = Object.entries(costs).sort(([one], [other]) => (one < other ? -1 : 1));
  writeCosts(PART_COSTS, entries);
  const seconds = entries.reduce((sum, [, each]) => sum + each, 0);
  console.log(`${entries.length} parts: ${(seconds / 60).toFixed(1)} CPU minutes`);
}

const named = process.argv.slice(2);
const lastRun = ['reports/ci/bare.jsonl', ...globSync('reports/ci/tests:*.jsonl')];
writeFileCosts((named.length > 0 ? named : lastRun).flatMap(readResults));
if (named.length === 0) writePartCosts();
