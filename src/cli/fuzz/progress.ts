import type { FuzzProgress, FuzzProgressState } from '../../commands/fuzz/meter.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { progressLine, progressLines } from './progress-text.ts';

/** A log gets a line so often; a terminal is drawn more often. */
const LINE_MS = 5_000;
/** While no run ends, a log gets only one in so many of these lines. A slow run reports its own progress. */
const UNCHANGED_ONE_IN = 12;
const DRAW_MS = 500;

/** Progress on stderr: drawn with ink on a terminal, otherwise a plain line every few seconds. */
export async function fuzzProgressOn(out: CommandOutput, json: boolean): Promise<FuzzProgress> {
  if (out.terminal && !json) {
    const { inkProgress } = await import('../terminal/progress-ink.ts');
    return { ...inkProgress(process.stderr, progressLines), everyMs: DRAW_MS };
  }
  let [shownRuns, skipped] = [-1, 0];
  const show = (state: FuzzProgressState): void => {
    if (state.runs === shownRuns && ++skipped < UNCHANGED_ONE_IN) return;
    [shownRuns, skipped] = [state.runs, 0];
    out.stderr(`${progressLine(state)}\n`);
  };
  return { show, end: () => {}, everyMs: LINE_MS };
}
