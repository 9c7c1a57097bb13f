import type { FuzzProgress } from '../../commands/fuzz/meter.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { displayOf } from '../terminal/progress.ts';
import { progressLine, progressLines } from './progress-text.ts';

const DRAW_MS = 500;
/** A log takes few of these lines. Its first one should already have some runs. */
const LINE_MS = 3_000;

export function fuzzProgressOn(out: CommandOutput, json: boolean): FuzzProgress {
  const display = displayOf(out, json);
  return {
    show: (state) => display.show(progressLines(state), progressLine(state)),
    end: () => display.end(),
    everyMs: out.panel && !json ? DRAW_MS : LINE_MS,
  };
}
