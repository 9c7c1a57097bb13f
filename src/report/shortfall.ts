import type { ReportModel } from './model.ts';

/** A report's problem that begins with one of these words decides its heading. */
export const PARTIAL = 'PARTIAL';
export const STOPPED = 'STOPPED BY AN ERROR';
export const NOTHING_TESTED = 'NOTHING TESTED';

/** Why a campaign's report must not read as a pass, whatever its runs say; undefined where nothing is missing. */
export function shortfallOf(model: ReportModel): { heading: string; text: string } | undefined {
  const { kind, totals, problems, races } = model;
  if (kind !== 'campaign') return undefined;
  const stopped = problems.find((problem) => problem.startsWith(STOPPED));
  if (stopped !== undefined) return { heading: 'Stopped by an error', text: stopped };
  const untested = problems.find((problem) => problem.startsWith(NOTHING_TESTED));
  if (untested !== undefined || (totals.runs === 0 && races === undefined))
    return { heading: 'Nothing was tested', text: untested ?? 'the campaign has no run' };
  const partial = problems.find((problem) => problem.startsWith(PARTIAL));
  return partial === undefined ? undefined : { heading: 'Partial', text: partial };
}
