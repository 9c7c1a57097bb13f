// Times `firedrill check-history` on correct histories of 5,000 operations on one key, by 30 clients that never rest, with
// 1 % unknown outcomes. Build first. Exits 1 when one is not found linearizable within ten seconds of search.
//
//   node scripts/busy-history.mjs [seeds]
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { busyHistory, kvWorkload, registerWorkload } from '../test/histories/busy-histories.ts';

const WORKLOADS = [
  ['register', '5 values', registerWorkload(5)],
  ['register', '20 values', registerWorkload(20)],
  ['register', '100 values', registerWorkload(100)],
  ['register', 'each value once', registerWorkload(0)],
  ['kv', 'appends', kvWorkload(0)],
  ['kv', 'puts and appends', kvWorkload(2)],
];
const main = join(import.meta.dirname, '../dist/cli/main.js');
const folder = mkdtempSync(join(tmpdir(), 'firedrill-busy-'));
const file = join(folder, 'history.ndjson');
for (const [model, name, workload] of WORKLOADS) {
  const answers = [];
  for (let seed = 1; seed <= Number(process.argv[2] ?? 1); seed += 1) {
    const operations = busyHistory(workload, { seed }).map(({ client, callSeq, returnSeq, input, output }) => {
      return {
        client,
        call: callSeq,
        return: returnSeq,
        op: input.kind,
        ...input,
        result: output?.swapped ?? output?.value,
      };
    });
    const lines = [{ format: 'firedrill-history', version: 1, model }, ...operations];
    writeFileSync(file, lines.map((line) => JSON.stringify(line)).join('\n'));
    const startMs = performance.now();
    const { status } = spawnSync(process.execPath, [main, 'check-history', file, '--seconds', '10']);
    answers.push(
      `${((performance.now() - startMs) / 1_000).toFixed(1)} s${status === 0 ? '' : ` (exit code ${status})`}`,
    );
    if (status !== 0) process.exitCode = 1;
  }
  console.log(`${model}, ${name}: ${answers.join(', ')}`);
}
rmSync(folder, { recursive: true });
