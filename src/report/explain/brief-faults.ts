/** The faults that belong to the chain of a failure, in a few words each. */

import { type Chain, type Link, linkTo, RANK } from '../../engine/chain.ts';
import type { FailedRun } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { partOf } from '../../faults/kind.ts';
import { ROUND } from '../../plan/rounds.ts';
import { durationText } from '../duration.ts';
import { secondsText } from '../explanation.ts';
import type { FaultMoment } from './fault-moments.ts';
import { listText } from './words.ts';

export interface FaultLink extends Link {
  readonly fault: FaultMoment;
}

/** So many faults are shown only because they were in effect on the nodes concerned. */
const NEARBY_MAX = 2;
/** Longer words lose their parameters. */
const WORDS_MAX = 56;
/** A fault that was over for longer than this is not what a step follows from. */
const AFTERMATH_US = 3_000_000;

/** These shapes of a partition also cut links between hosts that are not its targets. */
const SPLITS_ALL: readonly unknown[] = ['majority-minority', 'bridge', 'ring', 'star'];

export function withAllHosts({ plan }: FailedRun, moment: FaultMoment): FaultMoment {
  const hosts = [...Array(plan.cluster.replicaCount).keys()];
  return SPLITS_ALL.includes(moment.fault.params['shape']) ? { ...moment, hosts } : moment;
}

/** Load breaks nothing, and a round acts through other faults. */
export const isHarmful = ({ fault, traits }: FaultMoment): boolean =>
  traits.ordinary !== 'load' && fault.kind !== ROUND;

function wordsOf({ fault: { kind, params }, traits, words, during }: FaultMoment): string {
  const asked = params['via'] === 'cut-off' ? ' of a node that is cut off' : '';
  if (traits.ordinary === 'action') return `the action ${kind.slice('action.'.length)} is requested${asked}`;
  const { shape, direction = 'both' } = params;
  if (shape === 'one-way' || (shape === 'isolate-one' && direction !== 'both'))
    return `cannot ${direction === 'in' ? 'hear' : 'reach'} the other servers`;
  if (SPLITS_ALL.includes(shape)) return `the network is partitioned (${shape})`;
  if (partOf(kind) === 'outside' && params['what']) return `${params['what']}: ${words.replace(/ \(.*\)$/, '')}`;
  if (!traits.stops) return words.length > WORDS_MAX ? words.replace(/ \(.*\)$/, '') : words;
  if (traits.blanksDisk) return 'machine lost, and replaced with a blank disk';
  const call = params['site'] ? ` at its ${params['call'] ?? 'write'}` : '';
  return `${traits.stops === 'host' ? 'power loss' : 'killed'}${call}${during ? ` around the action ${during}` : ''}`;
}

function textOf(nameOf: FailedRun['nameOf'], fault: FaultMoment, atUs: number, symptomUs: number): string {
  const { endUs, traits, hosts, backUs } = fault;
  const words = wordsOf(fault);
  if (traits.ordinary || secondsText(endUs) === secondsText(atUs)) return words;
  if (!traits.stops) return `${words}, ${endUs > symptomUs ? 'from now on' : `for ${durationText(endUs - atUs)}`}`;
  if (endUs <= symptomUs) return `${words}; back ${hosts.length > 1 ? 'by' : 'at'} ${secondsText(endUs)}`;
  const down = hosts.filter((_, at) => backUs[at]! > symptomUs).map(nameOf);
  return `${words}; ${listText(down)} ${down.length > 1 ? 'stay' : 'stays'} down`;
}

/** The faults that a round has injected before the symptom, a line each. */
export function roundLines(
  { records, nameOf }: FailedRun,
  round: FaultMoment | undefined,
  faults: readonly FaultMoment[],
  symptomUs: number,
): string[] {
  const own = faults.filter(
    ({ plannedAs, place }) => plannedAs === round?.plannedAs && records[place]!.atUs <= symptomUs,
  );
  return own.map((fault) => {
    const { atUs } = records[fault.place]!;
    const hosts = fault.hosts.map(nameOf).join(' ');
    return `${secondsText(atUs)} ${hosts && `${hosts}: `}${textOf(nameOf, fault, atUs, symptomUs)}`;
  });
}

/** The effects of disk errors are steps of their own, and slow disks seldom matter. No event shows that a node has used its clock, so that is a step only after a further run, or on a deposed leader. */
function isStrong({ traits }: FaultMoment, { isLocal }: Chain): boolean {
  if (traits.stops || traits.restarts) return true;
  return !isLocal && !traits.isMild && traits.disturbs !== undefined && traits.disturbs !== 'clock';
}

/** For each request that has gone wrong, the last fault that was in effect on its client or its node before its outcome. */
function metByRequests(
  chain: Chain,
  faults: readonly FaultMoment[],
  timeOf: (fault: FaultMoment) => number,
): FaultMoment[] {
  // A reset or a stalled disk is too mild for most stories, but it may be all that has happened to a request.
  const mild = faults.filter(({ fault }) => fault.kind === 'net.reset' || fault.kind.startsWith('disk.stall'));
  const all = [...mild, ...faults.filter((each) => isStrong(each, chain) && each.fault.kind !== 'net.degrade')];
  return [chain.end, ...chain.links].flatMap(({ request, atUs, rank }) => {
    if (request === undefined || rank > RANK.evidence) return [];
    const during = all.filter((each) => timeOf(each) <= atUs && each.endUs >= request.sentUs);
    return during.findLast(({ hosts }) => hosts.some((host) => request.hosts.includes(host))) ?? [];
  });
}

export function faultLinks(
  { records, nameOf, needed }: FailedRun,
  chain: Chain,
  all: readonly FaultMoment[],
): FaultLink[] {
  const timeOf = ({ place }: FaultMoment): number => records[place]!.atUs;
  // A thread has a step of its own, with its line of code.
  const faults = all.filter(({ fault }) => partOf(fault.kind) !== 'thread');
  const strong = faults.filter((each) => isStrong(each, chain));
  const ranks = new Map<FaultMoment, number>();
  const add = (fault: FaultMoment | undefined, rank: number): void => {
    if (fault !== undefined) ranks.set(fault, Math.min(rank, ranks.get(fault) ?? rank));
  };
  for (const { atUs, host, place, rank, afterFaultOn = -1, beforeStop } of [chain.end, ...chain.links]) {
    if (rank === RANK.aside) continue;
    const ofDisk = faults.filter((each) => partOf(each.fault.kind) === 'disk' && each.hosts.includes(host));
    const isError = isOfType(records[place]?.event, 'failure', 'short-write');
    if (isError) add(ofDisk.filter((each) => timeOf(each) <= atUs).at(-1), RANK.aside);
    const earlier = strong.filter((each) => each.hosts.includes(afterFaultOn) && timeOf(each) <= atUs);
    const recent = earlier.filter(({ endUs }) => endUs >= Math.min(chain.sinceUs, atUs - AFTERMATH_US));
    add(recent.findLast(({ endUs }) => endUs >= atUs) ?? recent.at(-1), Math.max(rank, RANK.evidence));
    const stops = strong.filter(
      (each) => beforeStop && each.traits.stops && each.hosts.includes(host) && timeOf(each) >= atUs,
    );
    add(stops.find(({ traits }) => traits.stops === 'host') ?? stops[0], rank);
  }
  // A lost disk bears on all that follows, however long ago it was.
  for (const each of faults) if (each.traits.blanksDisk && timeOf(each) <= chain.end.atUs) add(each, RANK.evidence);
  for (const each of metByRequests(chain, faults, timeOf)) add(each, RANK.evidence);
  for (const each of faults.toReversed()) if (needed?.has(each.fault.label)) add(each, RANK.evidence);
  // No step shows what a node has made of a failed request, so such faults are shown in any case: those in the
  // history of the objects, or else the last ones.
  const ofRequests = faults.filter((each) => partOf(each.fault.kind) === 'outside' && timeOf(each) <= chain.end.atUs);
  const ofObjects = chain.hitRequests?.map(({ kind, atUs }) =>
    ofRequests.findLast((each) => each.fault.kind === kind && timeOf(each) <= atUs),
  );
  for (const each of ofObjects ?? ofRequests.slice(-NEARBY_MAX)) add(each, RANK.context);
  const isNear = (each: FaultMoment): boolean =>
    each.endUs >= chain.sinceUs && each.hosts.some((host) => chain.hosts.includes(host));
  // Slow or lossy links are in effect for much of a run, so that alone says little.
  const near = strong.filter((each) => isNear(each) && each.fault.kind !== 'net.degrade');
  for (const each of near.slice(0, NEARBY_MAX)) add(each, each === near[0] ? RANK.context : RANK.detail);
  add(
    faults.findLast(({ traits, endUs }) => traits.ordinary === 'action' && endUs >= chain.sinceUs - AFTERMATH_US),
    RANK.detail,
  );
  for (const each of faults) if (chain.actions?.includes(each.place)) add(each, RANK.evidence);
  const clocks = faults.filter(
    ({ traits, hosts }) => traits.disturbs === 'clock' && hosts.includes(chain.deposed ?? -1),
  );
  add(clocks.findLast(isNear), RANK.context);
  if ([...ranks.values()].every((rank) => rank === RANK.aside))
    add(faults.filter((each) => isNear(each) && each.traits.disturbs !== 'clock').at(-1), RANK.detail);
  return [...ranks].map(([fault, rank]) => {
    const [{ place, host }, atUs] = [fault, timeOf(fault)];
    const mark = needed?.has(fault.fault.label) ? 'needed' : undefined;
    const text = textOf(nameOf, fault, atUs, chain.end.atUs);
    return { ...linkTo({ atUs, place, host, event: records[place]! }, text, rank), mark, fault };
  });
}
