/**
 * The steps of an election, as marks for triggers. States are read far too seldom for those, so they are guessed from the
 * messages and file writes of a cluster whose clients are idle. A wrong guess only moves a fault.
 */

import type { Engine } from '../../engine/engine.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { ROUND } from '../../plan/rounds.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken, valueAt } from '../../sim/invariant.ts';
import { MS, type Us } from '../../sim/time.ts';
import { hasData } from '../clients/wire.ts';

export const ELECTION_STEPS = {
  /** A node that does not lead has broken a silence, and an answer is on its way to it. */
  getsAnswer: 'rare:gets-answer',
  /** It writes to a file, without a candidate having asked it. */
  stands: 'rare:stands',
  /** It has written to a file at a candidate's request, and has answered. The last mark is that candidate's. */
  votes: 'rare:votes',
  getsVote: 'rare:gets-vote',
} as const;

const SILENCE_US: Us = 150 * MS;
/** A vote is expected within this time after its candidate has stood. */
const BALLOT_US: Us = 300 * MS;
/** A node that has only asked counts as a candidate for so long. */
const REQUEST_US: Us = 20 * MS;

export function awaitsElection({ faults }: RunPlan): boolean {
  const marks: readonly string[] = Object.values(ELECTION_STEPS);
  return faults.some(
    ({ kind, params, trigger, endsOn }) =>
      (kind === ROUND && params['messages'] === 'late-votes') ||
      [trigger, endsOn].some((on) => on?.kind === 'on' && marks.includes(on.mark)),
  );
}

interface Node {
  readonly machine: Machine;
  talkedUs: Us;
  wroteUs: Us;
  askedUs: Us;
  stoodUs: Us;
  request?: { readonly from: Node; isStored: boolean; isAnswered: boolean } | undefined;
}

export class ElectionSteps {
  private readonly engine: Engine;
  private readonly nodes: ReadonlyMap<number, Node>;

  constructor(engine: Engine, machines: readonly Machine[]) {
    const nodes = new Map(
      machines.map((machine) => [
        machine.id,
        { machine, talkedUs: 0, wroteUs: 0, askedUs: -Infinity, stoodUs: -Infinity },
      ]),
    );
    const arePeers = (from: number, to: number): boolean => from !== to && nodes.has(from) && nodes.has(to);
    this.engine = engine;
    this.nodes = nodes;
    engine.world.network.taps.push({
      onSend: (from, to, message) => {
        if (arePeers(from, to) && hasData(message)) this.onSend(valueAt(nodes, from), valueAt(nodes, to));
      },
      onDeliver: (from, to, message) => {
        if (arePeers(from, to) && hasData(message)) this.onDeliver(valueAt(nodes, from), valueAt(nodes, to));
      },
    });
  }

  onWrite(host: number): void {
    const node = this.nodes.get(host);
    if (node === undefined) return;
    const { nowUs } = this.engine.world;
    const isFirst = this.breaksSilence(node, node.wroteUs);
    node.wroteUs = nowUs;
    if (!isFirst) return;
    if (node.request !== undefined && this.mayVoteFor(node, node.request.from)) {
      node.request.isStored = true;
      this.countVote(node);
    } else {
      node.stoodUs = nowUs;
      this.engine.nemesis.onMark(ELECTION_STEPS.stands, host);
    }
  }

  private onSend(from: Node, to: Node): void {
    const { world, nemesis } = this.engine;
    if (this.breaksSilence(from, from.talkedUs)) from.askedUs = world.nowUs;
    from.talkedUs = world.nowUs;
    if (from.request?.from !== to) return;
    if (this.isRecent(to.askedUs)) nemesis.onMark(ELECTION_STEPS.getsAnswer, to.machine.id);
    from.request.isAnswered = true;
    this.countVote(from);
  }

  private onDeliver(from: Node, to: Node): void {
    to.talkedUs = this.engine.world.nowUs;
    const isVoting = to.request?.isStored === true && this.mayVoteFor(to, to.request.from);
    if (this.mayVoteFor(to, from) && !isVoting) to.request = { from, isStored: false, isAnswered: false };
  }

  private countVote(voter: Node): void {
    const { from, isStored, isAnswered } = voter.request ?? broken('a vote has no request');
    if (!isStored || !isAnswered) return;
    voter.request = undefined;
    this.engine.nemesis.onMark(ELECTION_STEPS.getsVote, from.machine.id);
    this.engine.nemesis.onMark(ELECTION_STEPS.votes, voter.machine.id);
  }

  /** A candidate may send its requests before it writes. */
  private mayVoteFor(voter: Node, { stoodUs, askedUs }: Node): boolean {
    return this.isRecent(stoodUs) || (this.isRecent(askedUs, REQUEST_US) && voter.askedUs < askedUs);
  }

  private isRecent(atUs: Us, withinUs = BALLOT_US): boolean {
    return this.engine.world.nowUs - atUs < withinUs;
  }

  private breaksSilence({ machine }: Node, lastUs: Us): boolean {
    const { world, subject } = this.engine;
    return (
      world.nowUs - Math.max(lastUs, machine.startedUs) > SILENCE_US && machine.id !== subject.surface.primaryHost()
    );
  }
}
