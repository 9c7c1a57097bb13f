/**
 * Notices a node that takes part in an election while it has unsynced entries. Raft allows that, so it breaks no rule. But
 * the node's log and its disk then differ, and so may its log and its list of voters, which programs often get wrong.
 *
 * A correct node may change its state first, and sync before it sends anything. So a state counts only when that of another
 * node shows that the message has left.
 */
import { isMajority, ledTerm, type Report } from './report.ts';

export const STOOD = 'a candidate that got a vote while it had unsynced entries';
export const VOTED = 'a leader that needed the vote of a node with unsynced entries';

const hasUnsynced = ({ state: { op_number = 0, synced_number = Infinity } }: Report): boolean =>
  synced_number < op_number;

/** `before` is the node's previous report, and `peers` are the present states of the other nodes. */
export function unsyncedElectionIn(
  report: Report,
  before: Report | undefined,
  peers: readonly Report[],
): string | undefined {
  const { node, state } = report;
  if (before === undefined || report.askedUs !== undefined || state.term === undefined) return undefined;
  const inTerm = peers.filter((peer) => peer.state.term === state.term);
  if (state.vote !== before.state.vote || state.term !== before.state.term) {
    const candidate = inTerm.find((peer) => peer.node === state.vote && peer.state.role === 'candidate');
    if (candidate !== undefined && hasUnsynced(candidate)) return STOOD;
  }
  if (ledTerm(report) === undefined || ledTerm(before) === state.term) return undefined;
  const { voters = [] } = state;
  const ofVoters = (keeps: (peer: Report) => boolean): number =>
    inTerm.filter((peer) => voters.includes(peer.node) && keeps(peer)).length;
  const unsynced = ofVoters((peer) => peer.state.vote === node && hasUnsynced(peer));
  // A node that has died or is in a later term may have voted too.
  const earlier = peers.filter((peer) => voters.includes(peer.node) && (peer.state.term ?? Infinity) < state.term!);
  const against = earlier.length + ofVoters(({ state: { vote = node } }) => vote !== node);
  return unsynced > 0 && !isMajority(voters.length - against - unsynced, voters.length) ? VOTED : undefined;
}
