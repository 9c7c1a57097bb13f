/**
 * The level `back: brief-leaders`. Two leaders in a row are lost as soon as they have decided something that the others
 * must stand by: the first when it has won its term, and the second when it has committed an entry. Each time the others
 * restart, and go on with the node that was away before. So only what they have stored protects that decision.
 */
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { beginAction } from './actions.ts';
import { DELAY, POWER_LOSS } from './levels.ts';
import { readKeys, write } from './requests.ts';
import type { Round, Waiting } from './round.ts';

const HASTE = 8;
const SLOW_LINKS = { links: 'peers', direction: 'in', latencyUsMin: 60 * MS, latencyUsMean: 62 * MS };

interface BriefLeader {
  readonly node: Machine;
  readonly cut: string;
  /** The others have restarted, and no fault that was to keep its decision from them has ended too early. */
  readonly isUnheard: boolean;
}

/** A tail can be committed later only if no successor has replaced it, so the others get no time to work. */
export const keepsTail = ({ params }: Round): boolean =>
  params.back === 'brief-leaders' && params.who.endsWith('tail') && params.away !== 'deaf';

/** The winner of an election among the present nodes. `apart` has the label of the fault that keeps the round's node away. */
export function* loseFirstLeader(round: Round, apart: readonly string[]): Waiting<BriefLeader | undefined> {
  const { states } = round.cluster;
  if (states === undefined || !round.hasQuorum) return undefined;
  const old = round.leader;
  // Without terms, only the number of elections shows that the old leader has won again.
  const termOf = ({ name }: Machine): number | undefined =>
    states.current.get(name)?.term ?? round.engine.world.marks.get(MOMENTS.election);
  const term = old && termOf(old);
  const slow = slowDown(round);
  if (old !== undefined) {
    // The next reading of each state is still due at the usual time.
    yield* round.sleep(round.timings.writesUs(1));
    if (!(yield* beginAction(round, round.params.transfer, round.pick(round.followers)))) round.kill(old);
  }
  const first = yield* loseLeaderWhen(round, (leader) => leader !== old || termOf(leader) !== term, [slow, ...apart]);
  speedUp(round, slow);
  return first;
}

/** To be called when the round's node is back. Returns whether both leaders were lost as planned. */
export function* loseSecondLeader(round: Round, first: BriefLeader): Waiting<boolean> {
  const { committed, current } = round.cluster.states!;
  let electedUs = Infinity;
  const hasCommitted = ({ name }: Machine): boolean => {
    electedUs = Math.min(electedUs, round.nowUs);
    // Some leaders commit nothing until the next write.
    const isOverdue = round.nowUs > electedUs + round.timings.electionUs / 3;
    return isOverdue || (current.get(name)?.commit_number ?? Infinity) > committed;
  };
  round.absent.add(first.node);
  // Only a tail is committed in several steps, and elections over slow links take long.
  const slow = keepsTail(round) ? [slowDown(round)] : [];
  const second = yield* loseLeaderWhen(round, hasCommitted, [first.cut, ...slow]);
  speedUp(round, ...slow);
  bringBack(round, first);
  if (second === undefined) return false;
  yield* round.awaitLeader();
  yield* readKeys(round, round.leader);
  yield* write(round, 1);
  bringBack(round, second);
  return first.isUnheard && second.isUnheard;
}

/** Lets a state be read while the messages that go with it are still on their way. Returns the label of the delay. */
function slowDown(round: Round): string {
  round.cluster.states!.haste = HASTE;
  return round.inject(DELAY, round.present, SLOW_LINKS);
}

function speedUp(round: Round, ...delays: readonly string[]): void {
  round.cluster.states!.haste = 1;
  round.end(...delays);
}

function* loseLeaderWhen(
  round: Round,
  isDue: (leader: Machine) => boolean,
  needed: readonly string[],
): Waiting<BriefLeader | undefined> {
  const hasCome = (): boolean => round.leader !== undefined && isDue(round.leader);
  if (!(yield* round.until(hasCome, round.timings.recoveryUs))) return undefined;
  const node = round.leader!;
  const isInTime = needed.every((label) => round.isInForce(label));
  const cut = round.cut(node);
  if (!round.hasHit(cut)) return undefined;
  round.absent.add(node);
  // What the leader has sent is lost with their connections.
  const restarts = round.kinds.includes(POWER_LOSS)
    ? [round.losePower(round.present)]
    : round.present.map((other) => round.kill(other));
  return { node, cut, isUnheard: isInTime && restarts.every((label) => round.hasHit(label)) };
}

function bringBack(round: Round, { node, cut }: BriefLeader): void {
  round.end(cut);
  round.absent.delete(node);
}
