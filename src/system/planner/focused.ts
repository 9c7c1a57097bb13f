/**
 * Runs with one aim each. A mixture of random faults almost never meets a rare timer, an expiry, or the reconnect that
 * another fault has caused, and it never repeats a fault often enough to exhaust a pool.
 */

import { IO_MARK } from '../../faults/rare-points.ts';
import { following, next } from '../../faults/script.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { Passage } from '../../programs/servers/faults.ts';
import type { Stream } from '../../sim/random.ts';
import { MINUTE, MS, type Us } from '../../sim/time.ts';
import { markOf } from '../faults/of-servers.ts';
import { endsNode, hasTrait } from '../faults/traits.ts';
import { type Choice, type Ground, on, type RandomFault } from './server-choices.ts';

/** What happens again after so long a silence was started by a timer. */
const SILENCE_US = 250 * MS;
/** The same event comes a little earlier or later under another seed. */
const JITTER_US = 30 * MS;
const REPETITIONS = [12, 64] as const;
/** Faults inside a message find only bugs of drivers. Those are rare, so the first seeds go to the user's own code. */
const FIRST_MID_MESSAGE_SEED = 64;

/** Waiting costs only what the pollers do meanwhile, so a system with timers waits less long for an expiry. */
const [WAIT_US_MAX, WAIT_WITH_TIMERS_US_MAX] = [65 * MINUTE, 16 * MINUTE];

/** The pause in which the clients wait for an expiry. */
const WAIT_LABEL = 'f100';

type Aim = (random: Stream, general: readonly FaultPlan[]) => RandomFault[];

const labelOf = (index: number): string => `f${101 + index}`;

export class Focused {
  private readonly ground: Ground;
  private readonly faultUsMax: Us;
  private readonly choices: readonly Choice[];
  /** Those that wait at a point of a server and end a connection there. The others have a delay, in `ms`. */
  private readonly breaks: readonly Choice[];
  private readonly schedules: readonly (readonly Us[])[];
  /** Points at which something began whose end a fault can outlast. */
  private readonly expiring: readonly Passage[];
  private readonly midMessage: readonly Pick<RandomFault, 'kind' | 'target'>[];

  constructor(ground: Ground, choices: readonly Choice[]) {
    this.ground = ground;
    this.faultUsMax = ground.definition.faultMsMax * MS;
    this.choices = choices;
    this.breaks = choices.filter((choice) => choice.occasions > 0 && !choice.isDelay);
    this.schedules = schedulesOf(ground);
    this.expiring = ground.passages.filter(({ expiries }) => expiries.some(({ inUs }) => this.outlasts(inUs)));
    const isWanted = (kind: string): boolean => ground.definition.given.faults?.some((each) => each === kind) ?? true;
    this.midMessage = ground.hosts
      .filter(({ host }) => ground.passages.some((each) => each.host === host))
      .flatMap(({ host, server }) =>
        server.faults.flatMap(({ kind, isMidMessage }) => (isMidMessage ? { kind, target: on(host) } : [])),
      )
      .filter(({ kind }) => isWanted(kind));
  }

  /** The faults of a run that has an aim, or null for an ordinary run. `general` are the faults that it would have. */
  draw(seed: number, random: Stream, general: readonly FaultPlan[]): FaultPlan[] | null {
    const hasClients = Object.keys(this.ground.definition.clients ?? {}).length > 0;
    // In twentieths of all runs. Without clients, timers are all the work that there is.
    const aims: [share: number, aim: Aim][] = [
      [this.schedules.length === 0 ? 0 : hasClients ? 2 : 6, (...args) => this.atTimers(...args)],
      [this.expiring.length === 0 ? 0 : 1, () => this.acrossExpiry(random)],
      [1, (...args) => this.duringRecovery(...args)],
      [this.breaks.length === 0 ? 0 : 1, () => this.duringHandshake(random)],
      [this.breaks.length === 0 ? 0 : 2, () => this.repeated(random)],
      [this.midMessage.length === 0 || seed < FIRST_MID_MESSAGE_SEED ? 0 : 2, () => this.insideMessages(random)],
      [hasClients ? 3 : 0, () => this.atDistantExpiry(random)],
    ];
    let lot = random.int(0, 19);
    const faults = aims.find(([share]) => (lot -= share) < 0)?.[1](random, general) ?? [];
    const labelled = (fault: RandomFault, index: number): FaultPlan =>
      fault.purpose === 'wait'
        ? { ...fault, label: WAIT_LABEL }
        : { ...fault, label: labelOf(index), purpose: 'random' };
    return faults.length === 0 ? null : faults.map(labelled);
  }

  private outlasts(lifeUs: Us): boolean {
    return lifeUs + JITTER_US < this.faultUsMax;
  }

  /** Only the last fault may be a general one, because the restart of a service moves all its later timers. */
  private atTimers(random: Stream, general: readonly FaultPlan[]): RandomFault[] {
    const moments = Array.from({ length: random.int(1, 3) }, () => random.pick(random.pick(this.schedules)));
    const ordered = [...new Set(moments)].sort((left, right) => left - right);
    return ordered.flatMap((momentUs, index): RandomFault[] => {
      const mayBeGeneral = general.length > 0 && index === ordered.length - 1;
      const isGeneral = mayBeGeneral && (this.choices.length === 0 || random.chance(1, 3));
      if (!isGeneral && this.choices.length === 0) return [];
      const choice = isGeneral ? null : random.pick(this.choices);
      const fault = choice?.draw(random) ?? random.pick(general);
      const trigger = { kind: 'at', atUs: Math.max(0, momentUs - random.int(0, 2 * JITTER_US)) } as const;
      if (choice?.occasions) return [{ ...soonAfter(fault, random), trigger }];
      const durationUs = fault.durationUs && Math.min(this.faultUsMax, Math.max(fault.durationUs, 4 * JITTER_US));
      return [{ ...fault, trigger, durationUs }];
    });
  }

  /** Whoever has just taken a lock or a lease is held up until it has expired. */
  private acrossExpiry(random: Stream): RandomFault[] {
    const passage = random.pick(this.expiring);
    const { nth, inUs } = random.pick(passage.expiries.filter((each) => this.outlasts(each.inUs)));
    const durationUs = random.int(inUs + MS, Math.min(this.faultUsMax, inUs + JITTER_US + Math.floor(inUs / 2)));
    const trigger = { kind: 'on', mark: markOf(passage), host: passage.host, nth, delayUs: 0 } as const;
    const { faults, services } = this.ground.definition;
    const ofPeer = { trigger, target: on(passage.peer), durationUs };
    const isService = passage.peer < Object.keys(services).length;
    const delays: RandomFault[] = this.choices
      .filter(({ isDelay }) => isDelay)
      .map((choice) => soonAfter(choice.draw(random), random))
      .map((fault) => ({ ...fault, trigger, params: { ...fault.params, ms: Math.ceil(durationUs / MS) } }));
    if (isService && faults.includes('process.pause'))
      delays.push({ ...ofPeer, kind: 'process.pause', params: { jump: 1 } });
    if (faults.includes('net.degrade'))
      delays.push({ ...ofPeer, kind: 'net.hold', params: { kind: 'data', until: 'timer', direction: 'out' } });
    return delays.length === 0 ? [] : [random.pick(delays)];
  }

  /**
   * No fault may last until an expiry that is minutes away. So the clients stand still until just before it, with their
   * timers, and then the sender of one of the next statements is held up across it.
   */
  private atDistantExpiry(random: Stream): RandomFault[] {
    const { definition, passages } = this.ground;
    const { faults, services, clients = {} } = definition;
    const hosts = Object.keys(clients).map((_, index) => Object.keys(services).length + index);
    const waitUsMax = this.schedules.length === 0 ? WAIT_US_MAX : WAIT_WITH_TIMERS_US_MAX;
    // A client that has taken a lock would stand still while it holds that. Scripts mostly take the locks of a queue.
    const releases = passages.some(({ what }) => /^(DEL|UNLINK|EVAL|UPDATE)/.test(what));
    const distant = passages
      .filter(({ what, peer }) => !what.startsWith('EVAL') && !(releases && hosts.includes(peer)))
      .flatMap((passage) => passage.expiries.map((expiry) => ({ passage, ...expiry })))
      .filter(({ inUs }) => !this.outlasts(inUs) && inUs <= waitUsMax);
    if (distant.length === 0 || !faults.includes('process.pause')) return [];
    const { passage, nth, inUs } = random.pick(distant);
    const leadUs = Math.floor(this.faultUsMax / random.pick([2, 8, 32]));
    const pause = { kind: 'process.pause', target: { kind: 'hosts', hosts }, params: { jump: 0 } } as const;
    const durationUs = Math.max(MS, inUs - leadUs);
    const step = random.pick([passage, ...passages.filter(({ host, count }) => host === passage.host && count > 1)]);
    return [
      {
        ...pause,
        purpose: 'wait',
        trigger: { kind: 'on', mark: markOf(passage), host: passage.host, nth, delayUs: 0 },
        durationUs,
      },
      // A trigger can follow only the start of a fault, so this one marks the end of the wait.
      { ...pause, trigger: following(WAIT_LABEL, durationUs + 1), durationUs: 1 },
      {
        kind: 'process.pause',
        trigger: next(markOf(step), labelOf(1)),
        target: on(step.peer),
        durationUs: leadUs + JITTER_US,
        params: { jump: 1 },
      },
    ];
  }

  /** Each further fault comes when a connection is made again, or at one of the first messages on it. */
  private duringRecovery(random: Stream, general: readonly FaultPlan[]): RandomFault[] {
    const breaking = general.filter(
      ({ kind }) => kind === 'net.reset' || hasTrait(kind, (traits) => endsNode(traits) || traits.restarts),
    );
    const own = this.choices.filter(({ isDelay }) => !isDelay);
    const connects = this.ground.baseline.marks.filter(
      ({ mark }) => mark.startsWith(IO_MARK) && mark.includes(' accepts host '),
    );
    if (own.length + breaking.length === 0 || connects.length === 0) return [];
    const any = (): RandomFault =>
      own.length > 0 && (breaking.length === 0 || random.chance(3, 4))
        ? random.pick(own).draw(random)
        : random.pick(breaking);
    const faults = [any()];
    for (let more = random.int(1, 2); more > 0; more--) {
      const before = labelOf(faults.length - 1);
      const fault = any();
      const atTarget = connects.filter(
        ({ host }) => fault.target.kind === 'hosts' && fault.target.hosts.includes(host),
      );
      const { mark } = random.pick(atTarget.length > 0 ? atTarget : connects);
      faults.push(
        'nth' in fault.params
          ? { ...soonAfter(fault, random), trigger: following(before) }
          : { ...fault, trigger: next(mark, before, random.int(0, 3 * MS)) },
      );
    }
    return faults;
  }

  /** A connection breaks while any request is under way, and the next one breaks at one of its first messages. */
  private duringHandshake(random: Stream): RandomFault[] {
    const choice = random.pick(this.breaks);
    const first = choice.draw(random);
    const second = random.pick(this.breaks.filter(({ host }) => host === choice.host)).draw(random);
    return [
      { ...first, params: { ...first.params, what: '', nth: random.int(1, choice.occasions) } },
      { ...soonAfter(second, random), trigger: following(labelOf(0)) },
    ];
  }

  /** It begins early and lasts as long as it may, so that it meets many messages. */
  private insideMessages(random: Stream): RandomFault[] {
    const { fromUs, untilUs } = this.ground.baseline;
    const atUs = random.int(0, Math.max(fromUs, untilUs - this.faultUsMax));
    return [
      { ...random.pick(this.midMessage), trigger: { kind: 'at', atUs }, durationUs: this.faultUsMax, params: {} },
    ];
  }

  /** A fault that leaks one slot of a pool shows only when it has come as often as the pool has slots. */
  private repeated(random: Stream): RandomFault[] {
    const fault = random.pick(this.breaks).draw(random);
    return [{ ...fault, params: { ...fault.params, nth: random.int(1, 2), times: random.int(...REPETITIONS) } }];
  }
}

/** An armed fault that hits one of the first occasions of any class. */
function soonAfter(fault: RandomFault, random: Stream): RandomFault {
  return { ...fault, params: { ...fault.params, what: '', nth: random.pick([1, 1, 1, 2, 3]) } };
}

/**
 * The times at which timers fired and keys expired in the run without faults, in one list for each timer. So a timer that
 * fires once is aimed at as often as one that fires all the time.
 */
function schedulesOf({ baseline, passages }: Ground): Us[][] {
  const afterSilence = (timesUs: readonly Us[]): Us[] =>
    timesUs.filter((atUs, index) => atUs - Math.max(baseline.fromUs, timesUs[index - 1] ?? 0) >= SILENCE_US);
  const lists = [
    ...[...baseline.marks, ...passages].map(({ timesUs }) => afterSilence(timesUs)),
    ...passages.map(({ expiries }) => expiries.map(({ atUs, inUs }) => atUs + inUs)),
  ].map((timesUs) => timesUs.filter((atUs) => atUs <= baseline.untilUs));
  // One timer passes many points.
  const keyOf = (timesUs: readonly Us[]): string => timesUs.map((atUs) => Math.round(atUs / SILENCE_US)).join();
  const distinct = Map.groupBy(
    lists.filter(({ length }) => length > 0),
    keyOf,
  );
  return [...distinct.values()].map((same) => same.reduce((first, each) => (each[0]! < first[0]! ? each : first)));
}
