/** `run --logs` and `run --keep-logs`: what the nodes have printed, also in runs that have passed. */
import { join } from 'node:path';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { makeFolder, orCannotWrite, writeAskedFor } from '../../plan/input/write-file.ts';
import type { RunResult } from '../../plan/result.ts';
import { runWords } from '../../report/failure.ts';
import { painter } from '../../report/paint.ts';
import type { OutputLine } from '../../report/trace-model.ts';
import { outputOf } from '../../system/explain/output.ts';
import { logLines, logsWithin } from '../terminal/logs.ts';
import type { CommandOutput } from '../terminal/output.ts';

interface LogOptions {
  readonly logs?: boolean;
  readonly keepLogs?: string | undefined;
  readonly json: boolean;
  readonly reports: string;
}

/** Workers hand back only results, so each run is made again here. Returns false if one of them did not repeat. */
export async function showLogs(
  results: readonly RunResult[],
  { logs, keepLogs, json, reports }: LogOptions,
  out: CommandOutput,
  engine: Engine,
): Promise<boolean> {
  const runPlan = await engine.runPlan();
  let areSame = true;
  // A run that has taken its worker down would do the same to this process.
  for (const { plan, traceHash } of results.filter(({ reason }) => reason !== 'crashed' && reason !== 'hung')) {
    const recorded = await runPlan(plan, { recording: true });
    if (recorded.result.traceHash !== traceHash) {
      out.stderr(`firedrill run: ${runWords(plan)} did not repeat, so its logs are those of another run\n`);
      areSame = false;
    }
    const lines = outputOf(systemOf(plan), recorded);
    if (logs) {
      const text = [`The logs of ${runWords(plan)}:`, ...logLines(lines, painter(out.colour && !json)), '', ''].join(
        '\n',
      );
      if (json) out.stderr(text);
      else out.stdout(text, 'painted');
    }
    if (keepLogs === undefined) continue;
    const folder = join(keepLogs, `${plan.scenario}-${plan.variant}-${plan.profile}-${plan.seed}`);
    orCannotWrite(folder, 'name another folder with --keep-logs', () => writeLogs(folder, lines, reports));
    out.stderr(`firedrill run: the logs are in ${folder}\n`);
  }
  return areSame;
}

function writeLogs(folder: string, lines: readonly OutputLine[], reports: string): void {
  makeFolder(folder);
  for (const node of new Set(lines.flatMap(({ node }) => node || []))) {
    const own = logLines(logsWithin(lines, null, null, node), painter(false));
    writeAskedFor(join(folder, `${node}.log`), `${own.join('\n')}\n`, reports);
  }
}
