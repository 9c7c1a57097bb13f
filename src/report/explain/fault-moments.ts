import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { type FaultKind, type FaultTraits, partOf } from '../../faults/kind.ts';
import { faultKind } from '../../faults/kinds.ts';
import { labelKey } from '../../faults/strike.ts';
import { isOnlyCheck } from '../../plan/cluster-episodes.ts';
import { isAtSend } from '../../plan/message-points.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { ROUND } from '../../plan/rounds.ts';
import type { FaultEvent } from '../../sim/events.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { durationText } from '../duration.ts';
import { secondsText } from '../explanation.ts';
import { shownLines } from './commands.ts';
import { eventsOf } from './events-of.ts';
import { hitWords } from './hit-words.ts';
import { paramWords } from './param-words.ts';
import { countText, cut, listText } from './words.ts';

/** A fault that took effect before the failure. */
export interface FaultMoment extends Moment {
  readonly fault: FaultPlan;
  /** Its own label, or that of the fault of the plan that has injected it. */
  readonly plannedAs: string;
  /** What it does, without its kind and its duration. */
  readonly words: string;
  readonly traits: FaultTraits;
  readonly hosts: readonly number[];
  /** When each of them next starts. */
  readonly backUs: readonly number[];
  /** Infinity while it lasts at the failure. */
  readonly endUs: number;
  /** The action of a workload's adapter that was under way, or just answered, on a host that it hit. */
  readonly during?: string;
}

/** A fault that lasts no longer than this is over before anything but one event can meet it. */
const BRIEF_US = MS;

/** Hosts that return further apart than this may do something in between. */
const STAGGER_US = 200 * MS;

const ABOUT_TIME = /TIME|TTL|AVAIL|ALERT|RECOVERS|LATENCY|NEEDLESS/;

/** The faults of the plan, which a further run can leave out. */
export function faultMoments(run: FailedRun, ownKinds: readonly FaultKind[] = []): FaultMoment[] {
  return allFaultMoments(run, ownKinds).filter(({ fault }) => run.plan.faults.includes(fault));
}

/** With the faults that other faults have injected. */
export function allFaultMoments(run: FailedRun, ownKinds: readonly FaultKind[] = []): FaultMoment[] {
  const { plan, records, finding } = run;
  // The label in an event may be masked, because it can have a word in it that is also a password.
  const planned = new Map(plan.faults.map((fault) => [labelKey(fault) | 0, fault]));
  const ends = eventsOf(run, 'fault-end');
  const healed = records.findLastIndex(({ event }) => event?.type === 'healing');
  return eventsOf(run, 'fault').flatMap(({ place, host, atUs, event }): FaultMoment[] => {
    const { hosts } = event;
    const { label } = event.fault;
    const key = records[place]!.c | 0;
    const fault = planned.get(key) ?? (event.fault as FaultPlan);
    const kind = faultKind(fault.kind, ownKinds);
    const endedUs = ends.find((end) => end.event.fault.label === label)?.atUs;
    // A fault that has no end although firedrill has since ended all faults had nothing left to end.
    const isOver = endedUs === undefined && healed > place;
    // The duration of an orderly restart is only its grace period.
    const lasts =
      !isOver && !kind?.restarts && (kind?.lasts === 'lasting' || (fault.durationUs > 0 && kind?.lasts !== 'armed'));
    const traits: FaultTraits = kind ?? {};
    const { stops } = traits;
    const isMild = traits.isMild || traits.disturbs === 'clock' || traits.ordinary === 'load';
    const backUs = hosts.map((each) => restartUs(run, place, each));
    const endUs = stops ? Math.max(atUs, ...backUs) : lasts ? (endedUs ?? Infinity) : atUs;
    const words = described(
      isAtSend(fault) ? (event.fault as FaultPlan) : fault,
      kind,
      listText(hosts.map(run.nameOf)),
    );
    const moment: FaultMoment = {
      place,
      host,
      kind: 'fault',
      text: `fault ${fault.kind}: ${words}${stops ? downText(atUs, backUs) : lasts ? lastingText(run, atUs, endUs) : ''}`,
      weight: !isMild ? 7 : plan.alerts !== null || ABOUT_TIME.test(finding.property) ? 6 : 3.5,
      topic: `fault ${fault.kind}`,
      details: shownLines(String(fault.params['script'] ?? ''), 3).map((line) => `$ ${line}`),
      cause: `the ${fault.kind} fault${hosts.length === 0 ? '' : ` on ${listText(hosts.map(run.nameOf))}`}`,
      fault,
      plannedAs: (fault.purpose === 'inner' && fault.round) || fault.label,
      words,
      backUs,
      traits,
      hosts,
      endUs,
    };
    // The search uses an idle stretch without a length only to time the next fault.
    if (fault.kind === 'load.idle' && fault.params['forUs'] === 1) return [{ ...moment, weight: 0 }];
    return [inWorkload(run, moment)];
  });
}

/** A fault's hosts are named where its kind and its time do not tell it from another. */
export function faultList(faults: readonly FaultMoment[], { records, nameOf }: FailedRun): string {
  const beginnings = eventsOf({ records }, 'fault');
  const wordsFor = ({ fault, place, hosts }: FaultMoment): string => {
    const time = secondsText(records[place]?.atUs ?? 0);
    const alike = beginnings.filter(({ atUs, event }) => event.fault.kind === fault.kind && secondsText(atUs) === time);
    return `${fault.kind}${alike.length > 1 && hosts.length > 0 ? ` on ${listText(hosts.map(nameOf))}` : ''} at ${time}`;
  };
  return faults.map(wordsFor).join(', ');
}

/** The beginning or the end of a fault, in words. */
export function faultTurn(
  { type, fault, hosts }: FaultEvent,
  ownKinds: readonly FaultKind[] | undefined,
  nameOf: FailedRun['nameOf'],
): string {
  const kind = faultKind(fault.kind, ownKinds);
  const names = kind?.ordinary === 'load' ? '' : listText(hosts.map(nameOf));
  const what = `fault ${fault.kind}${names && ` on ${names}`}`;
  return type === 'fault-end' ? `${what} ends` : `${what}: ${described(fault as FaultPlan, kind, names)}`;
}

function described(fault: FaultPlan, kind: FaultKind | null, names: string): string {
  // Plans give an injected kill this cause, although no memory is short.
  if (fault.params['cause'] === 'oom-kill') return 'the server process is killed';
  if (kind?.describe) return kind.describe(fault.params);
  const words = wordsOf(fault, kind, names);
  return hitWords(fault, words) ?? (words === kind?.words ? words + paramsText(fault, kind) : words);
}

function inWorkload({ records, nameOf }: FailedRun, moment: FaultMoment): FaultMoment {
  const { kind, label, params } = moment.fault;
  // A round counts as load and has a parameter `writes`, but it is no burst.
  if (kind === ROUND) return moment;
  if (moment.traits.ordinary === 'action') {
    const action = `the action ${kind.slice('action.'.length)}`;
    return { ...moment, text: `${action} is requested`, cause: `${action} on ${listText(moment.hosts.map(nameOf))}` };
  }
  if (kind === 'load.remove')
    return {
      ...moment,
      host: -1,
      hosts: [],
      actor: 'workload',
      text: 'the clients are told to delete data',
      cause: 'a deletion',
      weight: 1,
    };
  // The steps have the check that a quiet stretch makes.
  if (isOnlyCheck(kind)) return { ...moment, host: -1, hosts: [], weight: 0, cause: 'a quiet stretch' };
  if (moment.traits.ordinary && ('writes' in params || 'forUs' in params)) {
    const cause =
      'writes' in params
        ? `a burst of ${countText(Number(params['writes']), 'write')}`
        : `an idle stretch of ${durationText(Number(params['forUs']))}`;
    return { ...moment, host: -1, hosts: [], actor: 'workload', text: `the clients begin ${cause}`, cause };
  }
  const event = eventsOf({ records }, 'interruption').find(({ event }) => event.label === label)?.event;
  if (event === undefined) return moment;
  // A fault that lasts into later actions may have done its harm in any of them.
  const next = eventsOf({ records }, 'fault', 'fault-end').find(
    (each) => each.place > moment.place && partOf(each.event.fault.kind) === 'action',
  );
  if (!moment.traits.stops && next !== undefined && next.atUs < moment.endUs) return moment;
  const during = ` ${event.when} the action ${event.action}`;
  return {
    ...moment,
    during: event.action,
    text: moment.text.replace(':', `${during}:`),
    cause: moment.cause + during,
  };
}

function holdWords({
  kind = 'any',
  until = 'delay',
  delayUs = SECOND,
  direction = 'both',
}: FaultPlan['params']): string {
  const what = kind === 'any' ? 'some kinds of packet' : `the ${kind} packets`;
  const way = direction === 'both' ? 'sends or receives' : direction === 'in' ? 'receives' : 'sends';
  const late = until === 'timer' ? 'arrive just when a timer is due' : `arrive ${durationText(Number(delayUs))} late`;
  return `${what} that it ${way} ${until === 'lost' ? 'are lost' : late}`;
}

function wordsOf({ kind, params }: FaultPlan, known: FaultKind | null, names: string): string {
  if (kind === 'net.hold') return holdWords(params);
  const shape = params['shape'] ?? 'symmetric';
  if (kind !== 'net.partition' || names === '') return known?.words ?? kind;
  if (shape === 'symmetric' || shape === 'region') return 'cut off from the other servers';
  if (shape === 'isolate-one' && (params['direction'] ?? 'both') === 'both') return 'cut off from the other servers';
  return shape === 'clients' ? `the clients are cut off from ${names}` : (known?.words ?? kind);
}

/** The parameters that differ from their defaults, and the part of the disk that is hit. */
function paramsText({ params }: FaultPlan, kind: FaultKind | null): string {
  const isUsual = (name: string): boolean =>
    name !== 'zone' && kind?.params.find((spec) => spec.name === name)?.default === params[name];
  const hidden = ['script', 'bootUs', 'outageUs', 'site', 'time', 'ifFutile', ...(kind?.stops ? ['withinUs'] : [])];
  const parts = Object.entries(params)
    .filter(([name]) => !hidden.includes(name) && !isUsual(name))
    .map(([name, value]) => paramWords(name, value));
  return parts.length === 0 ? '' : ` (${cut(parts.join(', '), 90)})`;
}

function restartUs({ records }: FailedRun, place: number, host: number): number {
  for (let at = place + 1; at < records.length; at++)
    if (records[at]!.kind === RECORD.start && records[at]!.host === host) return records[at]!.atUs;
  return Infinity;
}

function downText(atUs: number, backUs: readonly number[]): string {
  const back = backUs.filter((us) => us < Infinity);
  const lastUs = Math.max(...back);
  if (back.length === 0) return '; still down at the failure';
  if (back.length < backUs.length) return `; only ${back.length} running again, at ${secondsText(lastUs)}`;
  const firstUs = Math.min(...back);
  if (lastUs - firstUs > STAGGER_US)
    return `; running again from ${secondsText(firstUs)} on, the last at ${secondsText(lastUs)}`;
  return lastUs - atUs > BRIEF_US ? `; running again at ${secondsText(lastUs)}` : '; it restarts at once';
}

function lastingText(run: FailedRun, atUs: number, endUs: number): string {
  if (endUs === Infinity) return '; still in effect at the failure';
  if (endUs - atUs > BRIEF_US) return `; for ${durationText(endUs - atUs)}, until ${secondsText(endUs)}`;
  const isWithin = (us: number): boolean => us >= atUs && us <= endUs;
  const dropped = run.records.filter((record) => record.kind === RECORD.drop && isWithin(record.atUs));
  const [first] = dropped;
  if (first === undefined) return '; only for an instant, which affects what is in progress just then';
  const packet = first.text.replace(
    /^.*?->(\d+) /,
    (_, to) => `${run.nameOf(first.host)} to ${run.nameOf(Number(to))}: `,
  );
  return `; just long enough to drop ${countText(dropped.length, 'packet')} (${cut(packet, 80)})`;
}
