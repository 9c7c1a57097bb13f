import type { KnownMark } from '../../engine/marks.ts';

/** Share of the runs below which a mark counts as rare. */
const RARE_SHARE = 0.001;

/** A mark that a campaign of random plans never or rarely reached. */
export interface RareMark {
  readonly mark: string;
  readonly runs: number;
  /** Scenarios that must reach it. */
  readonly scenarios: readonly string[];
  /** Why random plans cannot; '' where they could. */
  readonly onlyElsewhere: string;
}

/** Marks below `RARE_SHARE` of the runs, the rarest first. `reached`: marks with the number of runs that had them. */
export function rareMarks(
  known: readonly KnownMark[],
  runs: number,
  reached: readonly (readonly [mark: string, runs: number])[],
  scenarios: readonly { readonly id: string; readonly mustReach: readonly string[] }[],
): RareMark[] {
  const counts = new Map(reached);
  const rare = known
    .map(({ mark, onlyElsewhere }): RareMark => {
      const reaching = scenarios.filter(({ mustReach }) => mustReach.includes(mark)).map(({ id }) => id);
      return { mark, runs: counts.get(mark) ?? 0, scenarios: reaching, onlyElsewhere };
    })
    .filter((each) => each.runs === 0 || each.runs < RARE_SHARE * runs);
  return rare.sort((one, other) => one.runs - other.runs || (one.mark < other.mark ? -1 : 1));
}
