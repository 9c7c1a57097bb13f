/**
 * The level `back: brief-leaders`. Two leaders in a row are lost as soon as they have decided something that the others
 * must stand by: the first when it has won its term, and the second when it has committed an entry. Each time the others
 * restart, and go on with the node that was away before. So only what they have stored protects that decision.
 */
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import { beginAction } from './actions.ts';
import { DELAY, POWER_LOSS } from './levels.ts';
import { readKeys, write } from './requests.ts';
import type { Round, Waiting } from './round.ts';

const HASTE = 8;
const SLOW_LINKS = { links: 'peers', direction: 'in', latencyUsMin: 60 * MS, latencyUsMean: 62 * MS };

interface BriefLeader {
  readonly node: Machine;
  readonly cut: string;
}

/** A tail can be committed later only if no successor has replaced it, so the others get no time to work. */
export const keepsTail = ({ params }: Round): boolean =>
  params.back === 'brief-leaders' && params.who.endsWith('tail') && params.away !== 'deaf';

/** The winner of an election among the present nodes. */
export function* loseFirstLeader(round: Round): Waiting<BriefLeader | undefined> {
  const { states } = round.cluster;
  if (states === undefined || !round.hasQuorum) return undefined;
  const old = round.leader;
  const termOf = ({ name }: Machine): number | undefined => states.current.get(name)?.term;
  const term = old && termOf(old);
  const speedUp = slowDown(round);
  if (old !== undefined) {
    // The next reading of each state is still due at the usual time.
    yield* round.sleep(round.timings.writesUs(1));
    if (!(yield* beginAction(round, round.params.transfer, round.pick(round.followers)))) round.kill(old);
  }
  const first = yield* loseLeaderWhen(round, (leader) => leader !== old || termOf(leader) !== term);
  speedUp();
  return first;
}

/** To be called when the round's node is back. Returns whether there was a second leader to lose. */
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
  const speedUp = keepsTail(round) ? slowDown(round) : undefined;
  const second = yield* loseLeaderWhen(round, hasCommitted);
  speedUp?.();
  bringBack(round, first);
  if (second === undefined) return false;
  yield* round.awaitLeader();
  yield* readKeys(round, round.leader);
  yield* write(round, 1);
  bringBack(round, second);
  return true;
}

/** Lets a state be read while the messages that go with it are still on their way. The result ends that. */
function slowDown(round: Round): () => void {
  const states = round.cluster.states!;
  const slow = round.inject(DELAY, round.present, SLOW_LINKS);
  states.haste = HASTE;
  return () => {
    states.haste = 1;
    round.end(slow);
  };
}

function* loseLeaderWhen(round: Round, isDue: (leader: Machine) => boolean): Waiting<BriefLeader | undefined> {
  const hasCome = (): boolean => round.leader !== undefined && isDue(round.leader);
  if (!(yield* round.until(hasCome, round.timings.recoveryUs))) return undefined;
  const node = round.leader!;
  const cut = round.cut(node);
  if (!round.hasHit(cut)) return undefined;
  round.absent.add(node);
  // What the leader has sent is lost with their connections.
  if (round.kinds.includes(POWER_LOSS)) round.losePower(round.present);
  else for (const other of round.present) round.kill(other);
  return { node, cut };
}

function bringBack(round: Round, { node, cut }: BriefLeader): void {
  round.end(cut);
  round.absent.delete(node);
}
