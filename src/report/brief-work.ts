import { crashPointLines } from './crash-points.ts';
import { type Exercised, exercisedLines, NAMED_MAX } from './exercised.ts';

/**
 * What the runs have exercised, for a summary that begins with failures. The details say how much a pass is worth, and
 * here they would only push the failures off the screen. `report` has them all.
 */
export function briefWorkLines(exercised: Exercised): string[] {
  const { overlaps: _overlaps, crashPoints, ...rest } = exercised;
  // The errors that nodes have logged follow the lines that the counts give.
  const logged = exercised.lines.slice(exercisedLines(exercised, NAMED_MAX).length);
  const lines = exercisedLines({ ...rest, fileWrites: 0 }, NAMED_MAX);
  return [...crashPointLines(crashPoints, 0).slice(0, 1), ...lines, ...logged];
}
