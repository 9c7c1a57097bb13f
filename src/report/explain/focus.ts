/** Narrows the steps of a long run to the time in which its failure began. A moment without weight is not shown. */
import { type FailedRun, lastRestartIn, type Moment } from '../../engine/narrator.ts';
import { isAtSite } from '../../plan/crash-points.ts';
import { SECOND } from '../../sim/time.ts';
import type { FaultMoment } from './fault-moments.ts';
import { CAUSE_WEIGHT, isFault, KEY_WEIGHT } from './workload-faults.ts';

/** Writes that are under way may still be acknowledged so long after the fault that ends them. */
const LEAD_US = SECOND;
const FIRST_FAULTS = 2;
const HITS_MAX = 3;
/** Elections and the like have this weight. A step with more was chosen for this failure. */
const SURE_WEIGHT = 7;

const hidden = (moment: Moment): Moment => ({ ...moment, weight: 0 });

/** The faults that have hit a host last before its telling moments, and those that have stopped a node that cannot start. */
export function faultsBehind({ records }: FailedRun, moments: readonly Moment[]): Set<Moment> {
  const faults = moments.filter(isFault).filter(({ traits }) => !traits.ordinary);
  const lastRestart = lastRestartIn({ records });
  const behind = moments.flatMap(({ host, place, followsFault, symptom }) => {
    if (!followsFault || (lastRestart >= 0 && place > lastRestart)) return [];
    // A fault is recorded after its effects.
    const own = faults.filter(
      (fault) => records[fault.place]!.atUs <= records[place]!.atUs && fault.hosts.includes(host),
    );
    const stops = own.filter(({ traits, endUs }) => traits.stops && symptom?.isLocal && endUs >= symptom.sinceUs);
    return stops.length > 0 ? [stops[0]!, stops.at(-1)!] : own.slice(-1);
  });
  return new Set(behind);
}

/** Of the time after the first symptom, and of the time long before it, only what is known to matter is kept. */
export function backFromSymptom({ records, plan }: FailedRun, moments: readonly Moment[]): readonly Moment[] {
  const first = moments.find(({ symptom }) => symptom);
  if (first === undefined) return moments;
  const { sinceUs, isLocal } = first.symptom!;
  const isKept = (moment: Moment): boolean => {
    const { place, host, kind, weight } = moment;
    if (!isFault(moment)) {
      if (weight > SURE_WEIGHT || kind === 'command' || kind === 'alert') return true;
      return (
        records[place]!.atUs >= sinceUs &&
        (kind === 'check' || (place <= first.place && (!isLocal || host === first.host)))
      );
    }
    const { traits, hosts, fault, endUs } = moment;
    if (weight >= CAUSE_WEIGHT || place > first.place) return weight >= CAUSE_WEIGHT;
    // The few faults of a scenario are its incident, and an action may change files in ways that show much later.
    if (traits.ordinary === 'action' || moment.during || plan.alerts !== null) return true;
    return endUs >= sinceUs && (!isLocal || (hosts.includes(first.host) && !fault.kind.startsWith('net.')));
  };
  return moments.map((moment) => (isKept(moment) ? moment : hidden(moment)));
}

/**
 * An outage is told from the last acknowledged write on. Of the time before, only the faults that were still in effect
 * are kept, with the last action of each name and whatever is known to belong to the cause.
 */
export function fromOnset({ records }: FailedRun, moments: readonly Moment[]): readonly Moment[] {
  const onset = moments.find(({ isOnset }) => isOnset);
  if (onset === undefined) return moments;
  const fromUs = records[onset.place]!.atUs - LEAD_US;
  const faults = moments.filter(isFault);
  const first = faults.filter(({ place }) => place > onset.place).slice(0, FIRST_FAULTS);
  const actions = faults.filter(({ place, traits }) => place <= onset.place && traits.ordinary === 'action');
  const lastActions = [...new Map(actions.map((each) => [each.fault.kind, each])).values()];
  return moments.map((moment) => {
    if (!isFault(moment)) return moment.place >= onset.place || moment.weight > 10 ? moment : hidden(moment);
    const { place, traits, endUs, weight } = moment;
    if (weight >= CAUSE_WEIGHT) return moment;
    if (lastActions.includes(moment)) return { ...moment, weight: KEY_WEIGHT };
    if (traits.ordinary) return moment === first[0] && traits.ordinary === 'action' ? moment : hidden(moment);
    if (first.includes(moment)) return { ...moment, weight: KEY_WEIGHT };
    return place > onset.place || endUs >= fromUs || weight >= KEY_WEIGHT ? moment : hidden(moment);
  });
}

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
  const writtenUs = records.flatMap(({ event }) => (event?.type === 'operation' && event.isWrite ? event.callUs : []));
  const after = hits.filter(({ place }) => place >= fromPlace && records[place]!.atUs >= (writtenUs.at(-1) ?? 0));
  const causes = hits.filter(({ weight }) => weight >= CAUSE_WEIGHT);
  const likely = after.length > 0 ? [...after.slice(0, HITS_MAX - 1), after.at(-1)!] : latestHits(records, hits);
  const kept = causes.length > 0 ? causes : likely;
  const instantOf = ({ host, place }: Moment): string => `${host} ${records[place]!.atUs}`;
  const others = new Set(hits.filter((hit) => !kept.includes(hit)).map(instantOf));
  return moments.map((moment) =>
    others.has(instantOf(moment)) && moment.weight <= KEY_WEIGHT ? hidden(moment) : moment,
  );
}
