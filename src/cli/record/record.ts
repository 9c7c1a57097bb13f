import { createInterface } from 'node:readline/promises';
import { EXIT } from '../../plan/exit-codes.ts';
import { type Dialogue, type RecordOptions, record as recordCommand } from '../../web/record/record.ts';
import { summaryOf } from '../../web/record/summary.ts';
import type { CommandOutput } from '../terminal/output.ts';

/** Progress is a line at most this often. */
const PROGRESS_MS = 10_000;

export async function record(options: RecordOptions, out: CommandOutput): Promise<number> {
  const report = await recordCommand(options, dialogueFor(options, out));
  out.stdout(options.json ? `${JSON.stringify({ version: 1, ...report }, null, 2)}\n` : `\n${summaryOf(report)}`);
  if (report.commandFailure !== null && options.from === undefined) return EXIT.unexpected;
  return report.outcome === 'written' ? EXIT.expected : EXIT.inconclusive;
}

function dialogueFor({ yes, json }: RecordOptions, out: CommandOutput): Dialogue {
  let lastMs = Number.NEGATIVE_INFINITY;
  return {
    tell: (text) => out.stderr(`\n${text}\n`),
    progress(text) {
      if (performance.now() - lastMs < PROGRESS_MS) return;
      lastMs = performance.now();
      out.stderr(`${text} ...\n`);
    },
    async confirm(patch) {
      out[json ? 'stderr' : 'stdout'](`\n${patch}`);
      if (yes || json || !process.stdin.isTTY || !process.stderr.isTTY) return true;
      const lines = createInterface({ input: process.stdin, output: process.stderr });
      const answer = await lines.question('Make these changes (Y/n)? ').catch(() => 'no');
      lines.close();
      return /^(y|yes|)$/i.test(answer.trim());
    },
  };
}
