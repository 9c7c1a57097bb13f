/** A failed run without faults may have met a limit of the real machine. So it is kept only when it has come twice. */
import type { System } from '../../engine/system.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunResult } from '../../plan/result.ts';

const waiting = new Map<string, () => void>();

export function whenRepeated(traceHash: string, keep: () => void): void {
  waiting.set(traceHash, keep);
}

/** For a command that has made that run again. */
export function noteRepeated({ traceHash, verdict }: RunResult): void {
  if (verdict === 'failed') waiting.get(traceHash)?.();
  waiting.delete(traceHash);
}

/** Makes a failed run without faults again, unless it has come twice already or the time is over. `run` ends at the time that it gets. */
export async function repeatedFirstRun(
  { firstRun }: System,
  lastMs: number,
  run: (lastMs: number) => Promise<{ readonly result: RunResult }>,
): Promise<RunResult> {
  const again = firstRun?.isRepeated ? undefined : await run(lastMs).catch(ignoreOutOfTime);
  if (again !== undefined) noteRepeated(again.result);
  return again?.result ?? firstRun?.failure ?? (await run(Infinity)).result;
}
