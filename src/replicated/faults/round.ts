/** The fault `cluster.round`. The rounds of a run take turns, so that shrinking can drop any of them. */

import { choice, type FaultKind, number, type ParamSpec } from '../../faults/kind.ts';
import { type InjectionResult, later, refused } from '../../faults/strike.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { CHANGES, STEPS_MAX, TROUBLES } from '../../plan/member-walk.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { REACTIONS } from '../../plan/rare-steps.ts';
import {
  type Choices,
  DIMENSIONS,
  EXCESSES,
  keysOf,
  levelsOf,
  PLAIN,
  ROUND,
  roundMistake,
  SLEPT_EVENTS,
  storyOf,
} from '../../plan/rounds.ts';
import { assumed } from '../../sim/invariant.ts';
import { MS, type Us } from '../../sim/time.ts';
import { POINTS_FROM } from '../../system/faults/call-kinds.ts';
import { MARK } from '../incidents/terms.ts';
import { hasSockets } from '../message-points/watched.ts';
import { play } from '../rounds/course.ts';
import { possibleLevels } from '../rounds/levels.ts';
import { endMessageFaults } from '../rounds/messages.ts';
import { withholdsWrites } from '../rounds/returning.ts';
import { Round, type Waiting } from '../rounds/round.ts';
import { Timings } from '../rounds/timings.ts';
import type { Cluster } from '../run/cluster.ts';
import { isSmall } from '../run/small-clusters.ts';
import { IF_BUSY } from './further-lanes.ts';
import { clusterKind } from './kind.ts';

const LOOK_US: Us = 5 * MS;

class Rounds {
  private readonly cluster: Cluster;
  private readonly timings: Timings;
  private readonly voters: number;
  private waiting: FaultPlan[] = [];
  /** It stays until the check after it is over. */
  private round: Round | undefined;
  private course: Waiting | undefined;

  constructor(cluster: Cluster) {
    const { engine, definition } = cluster.run;
    this.cluster = cluster;
    this.timings = new Timings(definition);
    this.voters = cluster.members.voters.length;
    if (isSmall(definition))
      checksIn(engine.world).leftOut(
        'other',
        'the steps of rounds in which the others go on without a node',
        'one or two voters then have no quorum',
      );
    engine.world.network.taps.push({
      onSend: (from, to, message) => this.round?.onPacket?.('sent', from, to, message),
      onDeliver: (from, to, message) => this.round?.onPacket?.('delivered', from, to, message),
    });
    // A round that injects nothing has not taken effect.
    engine.nemesis.fireListeners.push(({ label }) => {
      if (this.round?.labels.includes(label)) engine.nemesis.onFired(this.round.label);
    });
    engine.lastChecks.push(() => this.round?.isOver === false && this.count(this.round));
  }

  add(fault: FaultPlan): InjectionResult {
    const { engine } = this.cluster.run;
    this.waiting.push(fault);
    engine.appoint(engine.world.nowUs + 1, () => this.beginNext());
    return { kind: 'armed', end: () => this.end(fault) };
  }

  private beginNext(): void {
    const { engine } = this.cluster.run;
    const placeOf = ({ label }: FaultPlan): number => engine.plan.faults.findIndex((each) => each.label === label);
    if (this.round !== undefined) return;
    const fault = this.waiting.sort((one, other) => placeOf(one) - placeOf(other)).shift();
    if (fault === undefined) return;
    const round = new Round(this.cluster, fault, this.timings, () => engine.appoint(0, () => this.goOn(round)));
    this.round = round;
    this.course = play(round, this.voters);
    factsIn(engine.world).note('openRounds', { levels: keysOf(round.params) });
    const look = (): void => {
      this.goOn(round);
      if (!round.isOver) engine.appoint(engine.world.nowUs + LOOK_US, look);
    };
    look();
  }

  private goOn(round: Round): void {
    if (round.isOver || !assumed(round.engine.world, this.course, 'the course of a round').next().done) return;
    const { engine, label, reached } = round;
    const { stretches } = this.cluster;
    if (DIMENSIONS.every((name) => name in reached)) engine.world.mark(MARK.wholeRound, -1);
    this.close(round);
    engine.mend(label);
    // A scenario has its own demands on the recovery.
    if (stretches === undefined) this.release(round);
    else stretches.afterRound(label, withholdsWrites(round), () => this.release(round));
  }

  /** The fault may also end early, by its duration or with all others. */
  private end(fault: FaultPlan): void {
    const { round } = this;
    this.waiting = this.waiting.filter((each) => each !== fault);
    if (round?.label !== fault.label || round.isOver) return;
    this.close(round);
    this.release(round);
  }

  private close(round: Round): void {
    const { states } = this.cluster;
    round.isOver = true;
    round.onPacket = undefined;
    for (const closer of round.closers) closer();
    round.outlasting.clear();
    round.end(...round.labels);
    endMessageFaults(round);
    round.clients.pace.calm();
    round.clients.isWorking = false;
    if (states !== undefined) states.haste = 1;
    this.count(round);
  }

  private release({ engine, params, clients }: Round): void {
    factsIn(engine.world).remove('openRounds', { levels: keysOf(params) });
    factsIn(engine.world).remove('stepFaults', { outcome: 'open', reaction: params.reaction, place: params.step });
    clients.isWorking = true;
    clients.script.chooseKeys?.('usual');
    this.round = undefined;
    engine.appoint(0, () => this.beginNext());
  }

  private count(round: Round): void {
    const facts = factsIn(round.engine.world);
    const levels = keysOf(round.reached);
    facts.note('possibleLevels', { levels: keysOf(this.levelsFor(round)) });
    if (round.hasHit(round.label) && Object.keys(round.reached).length > 0) facts.add('rounds', { levels });
  }

  private levelsFor({ definition, engine, params }: Round): Choices {
    return possibleLevels(definition, engine.nemesis.own, {
      hasLeader: this.cluster.states?.hasElected === true,
      hasCrashPoints: Number(engine.plan.settings?.[POINTS_FROM] ?? -1) >= 0,
      hasSockets: hasSockets(engine.world),
      hasTransfer: params.transfer !== '',
    });
  }
}

const roundsOf = new WeakMap<Cluster, Rounds>();

export const ROUND_KIND: FaultKind = clusterKind({
  kind: ROUND,
  words: 'a node goes away, misses something, comes back and must prove itself',
  // The faults that it injects have their own traits.
  ordinary: 'load',
  ways: [],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: true,
  lasts: 'lasting',
  params: [
    ...DIMENSIONS.map((name) => choice(name, levelsOf(name), PLAIN[name])),
    ...['awayFault', 'actionName', 'transfer', 'step'].map((name): ParamSpec => ({ kind: 'text', name, default: '' })),
    choice('sleepsThrough', ['nothing', ...Object.keys(SLEPT_EVENTS)], 'nothing'),
    choice('excess', ['none', ...Object.keys(EXCESSES)], 'none'),
    number('nth', 1, 1e9, 1),
    choice('reaction', ['none', ...Object.keys(REACTIONS)], 'none'),
    choice('survey', ['no', 'yes'], 'no'),
    choice('change', ['none', ...CHANGES], 'none'),
    number('fromVoters', 0, 1e3, 0),
    choice('meets', Object.keys(TROUBLES), 'nothing'),
    number('steps', 1, STEPS_MAX, 1),
    choice(IF_BUSY, ['wait', 'overlap'], 'wait'),
  ],
  mistake: roundMistake,
  describe: storyOf,
  strike({ fault }, cluster) {
    if (cluster.clients === undefined) return refused('there are no clients');
    if (cluster.clients.writes.length === 0) return later('no write has been acknowledged yet');
    const rounds = roundsOf.get(cluster) ?? new Rounds(cluster);
    roundsOf.set(cluster, rounds);
    return rounds.add(fault);
  },
});
