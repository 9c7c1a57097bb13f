/** A target is something that a search wants its runs to get to: a crash point, an overlap or a coverage point. */
import { pointsOf } from '../../plan/crash-points.ts';
import { countsAsTried, type MarkedRun } from '../../plan/tried.ts';
import { workMark } from '../../plan/work-marks.ts';
import { FAULT_EPISODE, isCoveragePoint } from '../rare-points.ts';

const OVERLAP = workMark('overlap', '');

/** The crash points that a run has tried, the overlaps that it has had, and the coverage points that it has met. */
export function targetsOf(run: MarkedRun): string[] {
  const { passed, tried } = pointsOf(run);
  const marks = [...run.reached].map(([mark]) => mark);
  return [
    ...[...tried.keys()].filter((key) => passed.has(key)),
    ...(countsAsTried(run) ? marks.filter((mark) => mark.startsWith(OVERLAP)) : []),
    ...marks.filter((mark) => isCoveragePoint(mark) && mark !== FAULT_EPISODE),
  ];
}
