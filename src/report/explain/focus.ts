/** Keeps the crash points of a long run from crowding out the other steps. A moment without weight is not shown. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isAtSite } from '../../plan/crash-points.ts';
import type { FaultMoment } from './fault-moments.ts';
import { CAUSE_WEIGHT, isFault, KEY_WEIGHT } from './workload-faults.ts';

const HITS_MAX = 3;

/** The last hit, and the latest before it. Among those, a power loss that has undone nothing gives way to any other hit. */
function latestHits(records: FailedRun['records'], hits: readonly FaultMoment[]): FaultMoment[] {
  const losses = records.filter(({ event }) => event?.type === 'loss');
  const isHarmless = (hit: FaultMoment): boolean =>
    hit !== hits.at(-1) &&
    hit.fault.kind === 'host.power-loss-in-call' &&
    !losses.some(({ atUs }) => atUs === records[hit.place]!.atUs);
  return [...hits.filter(isHarmless), ...hits.filter((hit) => !isHarmless(hit))].slice(-HITS_MAX);
}

/** A run may hit dozens of crash points. Those are kept that come first after the evidence begins, and the last one. */
export function withFewHits({ records }: FailedRun, moments: readonly Moment[]): readonly Moment[] {
  const hits = moments.filter(isFault).filter(({ fault }) => isAtSite(fault));
  if (hits.length <= HITS_MAX) return moments;
  const fromPlace = Math.min(...moments.flatMap(({ place, weight }) => (weight > KEY_WEIGHT ? place : [])));
  const after = hits.filter(({ place }) => place >= fromPlace);
  const causes = hits.filter(({ weight }) => weight >= CAUSE_WEIGHT);
  const likely = after.length > 0 ? [...after.slice(0, HITS_MAX - 1), after.at(-1)!] : latestHits(records, hits);
  const kept = causes.length > 0 ? causes : likely;
  const instantOf = ({ host, place }: Moment): string => `${host} ${records[place]!.atUs}`;
  const others = new Set(hits.filter((hit) => !kept.includes(hit)).map(instantOf));
  return moments.map((moment) =>
    others.has(instantOf(moment)) && moment.weight <= KEY_WEIGHT ? { ...moment, weight: 0 } : moment,
  );
}
