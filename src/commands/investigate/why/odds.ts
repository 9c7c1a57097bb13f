import type { OddsPoint } from '../../../report/explanation.ts';

/** The smallest rise of the share that is reported. */
export const RISE_MIN = 0.3;
/** How unlikely a rise must be by luck alone. It is strict, because the search looks at many pairs. */
const LUCK_MAX = 0.005;

export function shareOf({ runs, failures }: OddsPoint): number {
  return runs === 0 ? 0 : failures / runs;
}

function riseOf(from: OddsPoint, to: OddsPoint): number {
  return shareOf(to) - shareOf(from);
}

export function isJump(from: OddsPoint, to: OddsPoint): boolean {
  return riseOf(from, to) >= RISE_MIN && luckOf(from, to) <= LUCK_MAX;
}

/** The significant jumps between two neighbours among the candidate times. More runs would not place them more exactly. */
export function locatedJumps(points: readonly OddsPoint[], times: readonly number[]): OddsPoint[] {
  return points.slice(1).filter((to, index) => {
    const from = points[index] as OddsPoint;
    return isJump(from, to) && !times.some((atUs) => atUs > from.atUs && atUs < to.atUs);
  });
}

/** The two closest points between which the odds rise significantly, whatever lies between them. */
export function narrowestRise(points: readonly OddsPoint[]): readonly [from: OddsPoint, to: OddsPoint] | undefined {
  const rises = points.flatMap((from, at) =>
    points.slice(at + 1).flatMap((to) => (isJump(from, to) ? [[from, to] as const] : [])),
  );
  return rises.sort(([from, to], [otherFrom, otherTo]) => to.atUs - from.atUs - (otherTo.atUs - otherFrom.atUs))[0];
}

/** Fisher's exact test, one-sided: the probability of at least so many failures at `to` if both points had the same odds. */
export function luckOf(from: OddsPoint, to: OddsPoint): number {
  const failures = from.failures + to.failures;
  let ways = 0;
  for (let atTo = to.failures; atTo <= Math.min(failures, to.runs); atTo++) {
    ways += choose(to.runs, atTo) * choose(from.runs, failures - atTo);
  }
  return ways / choose(from.runs + to.runs, failures);
}

function choose(count: number, picked: number): number {
  let ways = 1;
  for (let index = 1; index <= picked; index++) ways *= (count - picked + index) / index;
  return ways;
}

/** Runs at a new point, and the most that a point gets. */
const BATCH = 8;
const RUNS_MAX = 48;
/** A smaller rise between two points is not looked into. */
const RISE_NOTICED = 0.2;

/** Gives the runs from `first` on at one of the candidate times, and counts the failures. Null when the budget is spent. */
export type Sample = (
  atUs: number,
  first: number,
  count: number,
  hasResult: boolean,
) => Promise<Omit<OddsPoint, 'atUs'> | null>;

export interface Searched {
  readonly points: readonly OddsPoint[];
  /** False when the budget ended the search. */
  readonly isDone: boolean;
}

/**
 * A bisection that allows for noise. It measures the first and the last of the ascending `times`, and then always works on
 * the steepest rise between two measured points. It splits that rise while there are times in between, and otherwise
 * measures both ends again until the rise is significant or has gone.
 */
export async function searchOdds(times: readonly number[], sample: Sample): Promise<Searched> {
  const measured = new Map<number, OddsPoint & { readonly tried: number }>();
  const points = (): OddsPoint[] =>
    [...measured.values()].sort((one, other) => one.atUs - other.atUs).map(({ tried: _, ...point }) => point);
  const triedAt = ({ atUs }: OddsPoint): number => measured.get(atUs)?.tried ?? 0;
  const measure = async (atUs: number): Promise<boolean> => {
    const { runs, failures, tried } = measured.get(atUs) ?? { runs: 0, failures: 0, tried: 0 };
    const more = await sample(atUs, tried, BATCH, locatedJumps(points(), times).length > 0);
    if (more === null) return false;
    measured.set(atUs, { atUs, runs: runs + more.runs, failures: failures + more.failures, tried: tried + BATCH });
    return true;
  };
  const next = (): number | undefined => {
    const all = points();
    // One batch settles a point only where all its runs agree. A wrong turn of the bisection would cost far more.
    const mixed = all.find((point) => point.failures > 0 && point.failures < point.runs && triedAt(point) < 3 * BATCH);
    if (mixed !== undefined) return mixed.atUs;
    const pairs = all.slice(1).map((to, index) => [all[index] as OddsPoint, to] as const);
    for (const [from, to] of pairs.sort((one, other) => riseOf(...other) - riseOf(...one))) {
      if (riseOf(from, to) < RISE_NOTICED) break;
      const between = times.filter((atUs) => atUs > from.atUs && atUs < to.atUs);
      if (between.length > 0) return between[between.length >> 1];
      const fewer = triedAt(from) <= triedAt(to) ? from : to;
      if (triedAt(fewer) < (isJump(from, to) ? 2 * BATCH : RUNS_MAX)) return fewer.atUs;
    }
    // Where nothing rises, the claim is about the start, and deserves more than one batch.
    const [start] = all;
    return start !== undefined && triedAt(start) < 2 * BATCH ? start.atUs : undefined;
  };
  const ends = [...new Set([times[0], times.at(-1)])];
  for (let atUs = ends.shift(); atUs !== undefined; atUs = ends.shift() ?? next()) {
    if (!(await measure(atUs))) return { points: points(), isDone: false };
  }
  return { points: points(), isDone: true };
}
