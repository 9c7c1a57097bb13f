import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { SECOND } from '../../sim/time.ts';
import type { TraceRecord } from '../../sim/trace.ts';
import { STEPS_MAX } from '../explanation.ts';
import type { FaultMoment } from './fault-moments.ts';

/** The last of several moments that say the same, with the earlier ones. */
export interface Chosen {
  readonly moment: Moment;
  readonly repeats: readonly Moment[];
  /** How likely it matters, in no unit. */
  readonly score: number;
}

/** With the headline, the violation and the notes, this fills 30 lines. */
const LINES_MAX = 20;
/** A shorter explanation is better than one that is filled up with routine. */
const SCORE_MIN = 1.6;
/** How much less a topic counts each time that it is already shown. */
const AGAIN = 0.55;

function changesData({ event, data }: TraceRecord): boolean {
  if (data !== undefined) return /^(INSERT|UPDATE|DELETE|COMMIT)\b/.test(data.outcome);
  return event?.type === 'file-call' && (event.call === 'appendFile' || event.call === 'writeFile');
}

const DIVIDING: readonly Moment['kind'][] = ['fault', 'command', 'check', 'defect', 'wait'];

/**
 * Picks the moments that most likely explain the failure, in the order of time. This is a heuristic over one run: it
 * prefers what the system weighs highly, what happened shortly before the failure or a known defect, and what concerns
 * the hosts and the names of the finding, and what happened when the odds of the failure jumped.
 * Only shrinking proves that a fault is needed.
 */
export function choose(run: FailedRun, moments: readonly Moment[], jumpsUs: readonly number[] = []): Chosen[] {
  const groups = folded(moments.toSorted((one, other) => one.place - other.place));
  const isAtJump = ({ place }: Moment): boolean => jumpsUs.includes(run.records[place]?.atUs ?? -1);
  const scores = scoresOf(run, groups).map((score, at) => (isAtJump((groups[at] as Group).moment) ? score * 4 : score));
  const picked = new Map<number, number>();
  let lines = 0;
  while (picked.size < STEPS_MAX - 1) {
    const best = scores.reduce((found, score, at) => (score > (scores[found] ?? 0) ? at : found), -1);
    const group = groups[best];
    const score = scores[best] ?? 0;
    if (group === undefined || score < SCORE_MIN) break;
    scores[best] = 0;
    const cost = 1 + (group.moment.details?.length ?? 0);
    // The last place is kept for a fault, if none has been picked.
    const isLast = picked.size === STEPS_MAX - 2 && group.moment.kind !== 'fault';
    if (lines + cost > LINES_MAX || (isLast && lacksFault(groups, scores, picked))) continue;
    lines += cost;
    picked.set(best, score);
    if (group.moment.kind === 'fault') continue;
    const topic = topicOf(group.moment);
    for (const [at, other] of groups.entries()) if (other.topic === topic) scores[at] = (scores[at] as number) * AGAIN;
  }
  return groups.flatMap((group, at) => (picked.has(at) ? [{ ...group, score: picked.get(at) as number }] : []));
}

function lacksFault(groups: readonly Group[], scores: readonly number[], picked: ReadonlyMap<number, number>): boolean {
  const faults = groups.flatMap(({ moment }, at) => (moment.kind === 'fault' ? [at] : []));
  return !faults.some((at) => picked.has(at)) && faults.some((at) => (scores[at] as number) >= SCORE_MIN);
}

interface Group extends Omit<Chosen, 'score'> {
  readonly topic: string;
}

function topicOf({ topic, text }: Moment): string {
  return topic ?? text.replace(/\d+/g, '#');
}

/** Folds repeats, such as pings and retries, as long as no fault, command or defect lies between them. */
function folded(moments: readonly Moment[]): Group[] {
  const groups: { moment: Moment; repeats: Moment[]; topic: string }[] = [];
  const open = new Map<string, (typeof groups)[number]>();
  for (const moment of moments) {
    const topic = topicOf(moment);
    const same = moment.kind === 'fault' ? undefined : open.get(topic);
    if (same !== undefined) {
      same.repeats.push(same.moment);
      same.moment = moment;
      continue;
    }
    if (DIVIDING.includes(moment.kind)) open.clear();
    const group = { moment, repeats: [], topic };
    open.set(topic, group);
    groups.push(group);
  }
  return groups.sort((one, other) => one.moment.place - other.moment.place);
}

function scoresOf({ records, finding }: FailedRun, groups: readonly Group[]): number[] {
  const timeOf = ({ place }: Moment): number => records[place]?.atUs ?? 0;
  const pivot = groups.findLastIndex(({ moment }) => moment.kind === 'defect' || moment.kind === 'wait');
  const pivotMoment = groups[pivot]?.moment;
  // Without a defect or a wait, the cause is where the system's weightiest events are. They may lie long before the check.
  const weighty = groups.flatMap(({ moment }) =>
    moment.kind === 'event' && moment.weight >= 8 ? [timeOf(moment)] : [],
  );
  const isLate = finding.property === 'INV-AT-END' && pivotMoment === undefined && weighty.length > 0;
  const pivotUs =
    pivotMoment === undefined ? (isLate ? (weighty.at(-1) as number) : finding.atUs) : timeOf(pivotMoment);
  // A wait is made endless by what happens after it has begun.
  const [fromUs, toUs] =
    pivotMoment?.kind === 'wait' ? [pivotUs, pivotUs + SECOND] : [isLate ? (weighty[0] as number) : pivotUs, pivotUs];
  // A network fault that begins after the last of those events that writes can only delay the answers.
  const written = groups.findLastIndex(({ moment }) => moment.weight >= 8 && changesData(records[moment.place]!));
  const centre = isLate ? groups.findLastIndex(({ moment }) => timeOf(moment) <= pivotUs) : pivot;
  const named = readFacts(finding.args);
  const involved = [named.replica, named.host, pivotMoment?.host];
  const faultsUs = groups.flatMap(({ moment }) =>
    moment.kind === 'fault' && moment.weight > 0 ? [timeOf(moment)] : [],
  );
  let divider = -Infinity;
  return groups.map(({ moment }, at) => {
    if (DIVIDING.includes(moment.kind)) divider = at;
    const nearness = involved.includes(moment.host) ? 1.25 : 1;
    if (moment.kind === 'fault') {
      if (moment.weight >= 10) return moment.weight;
      if (isLate && written >= 0 && at > written && (moment as FaultMoment).fault.kind.startsWith('net.'))
        return moment.weight * 0.3;
      const atUs = timeOf(moment);
      const isActive = atUs <= toUs && (moment as FaultMoment).endUs >= fromUs;
      const later = faultsUs.filter((us) => us > atUs && (atUs > pivotUs || us <= pivotUs)).length;
      return (
        moment.weight *
        nearness *
        (isActive
          ? atUs >= fromUs && fromUs < toUs
            ? 1.2
            : 1
          : 0.82 ** later * (isLate ? 0.3 : atUs > toUs ? 0.6 : 1))
      );
    }
    // The lines about the very data that the check found wrong come before any fault, of which a run may have dozens.
    if (isLate && moment.kind === 'event' && moment.weight >= 8) return moment.weight + 4;
    if (moment.weight >= 10) return moment.weight * (1 + at / groups.length / 10);
    const isFar = isLate || pivotMoment?.kind === 'wait';
    const distance = Math.min(isFar ? Infinity : groups.length - 1 - at, centre < 0 ? Infinity : Math.abs(centre - at));
    if (moment.kind !== 'event') return moment.weight * (0.7 + 0.3 * 0.9 ** distance);
    // What follows a fault or a command directly is probably its effect, and what precedes them all is the start-up.
    const floor = divider < 0 || isFar ? 0.2 : at - divider <= 3 ? 0.55 : 0.35;
    return moment.weight * nearness * Math.max(floor, 0.9 ** distance, moment.weight >= 7 ? 0.8 : 0);
  });
}
