import { crashPointLines } from './crash-points.ts';
import { type Exercised, exercisedLines, NAMED_MAX } from './exercised.ts';

const EXCUSED_MAX = 5;

/**
 * What the runs have exercised, for a summary that begins with failures. The details say how much a pass is worth, and
 * here they would only push the failures off the screen. `report` has them all.
 */
export function briefWorkLines(exercised: Exercised): string[] {
  const { overlaps: _overlaps, crashPoints, ...rest } = exercised;
  // The errors that nodes have logged follow the lines that the counts give.
  const logged = exercised.lines.slice(exercisedLines(exercised, NAMED_MAX).length);
  const { excusedLines = [] } = exercised;
  const lines = exercisedLines({ ...rest, fileWrites: 0, excusedLines: excusedLines.slice(0, EXCUSED_MAX) }, NAMED_MAX);
  const more =
    excusedLines.length > EXCUSED_MAX
      ? [`  and ${excusedLines.length - EXCUSED_MAX} more, which the report lists`]
      : [];
  return [...crashPointLines(crashPoints, 0).slice(0, 1), ...lines, ...more, ...logged];
}
