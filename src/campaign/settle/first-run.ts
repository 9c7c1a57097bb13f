/** A failed run without faults may have met a limit of the real machine. So it is kept only when it has come twice. */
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
