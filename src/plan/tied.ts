/** A run of Linux programs is the same on every machine, unless it has one of these marks. */
import type { RunResult } from './result.ts';

/** The reason follows. */
export const TIED_MARK = 'tied:';

export const tieNotice = (reason: string): string => `This run is tied to its machine, because ${reason}.`;

/** The reasons for which another machine may give another run. */
export function tiesOf({ reached }: Pick<RunResult, 'reached'>): string[] {
  return reached.flatMap(([mark]) => (mark.startsWith(TIED_MARK) ? [mark.slice(TIED_MARK.length)] : []));
}
