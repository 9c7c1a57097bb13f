/** Raft's rules on the step in which a leader raises its commit number. */
import { READY } from '../../system/definition/cluster.ts';
import { entryText, termAt } from './log.ts';
import { type Breach, type Context, isMajority, ledTerm, type Report } from './report.ts';

export class RaftCommits {
  /** By term and peer: the highest match. A leader may reset a match, or drop it in the step that removes the peer. */
  private readonly matches = new Map<number, Map<string, number>>();
  /** By process, and by node and term. A leader that restarts within its term may read its commit number from its disk. */
  private readonly highestCommits = new Map<string, number>();
  private highestOfAll = 0;

  *take(report: Report, { before, compared }: Context): Generator<Breach> {
    const { node, log, state } = report;
    const { commit_number: index = 0 } = state;
    const keys = [`${node} life ${report.life}`, `${node} term ${state.term}`];
    const highest = Math.max(...keys.map((key) => this.highestCommits.get(key) ?? 0));
    for (const key of keys) this.highestCommits.set(key, Math.max(this.highestCommits.get(key) ?? 0, index));
    const wasCommitted = index <= this.highestOfAll;
    this.highestOfAll = Math.max(this.highestOfAll, index);
    const term = ledTerm(report);
    if (term === undefined) return;
    const matches = this.matches.get(term) ?? new Map<string, number>();
    this.matches.set(term, matches);
    for (const [peer, match] of Object.entries(state.matches ?? {}))
      if (peer !== node) matches.set(peer, Math.max(match, matches.get(peer) ?? 0));
    // A new leader inherits its commit number.
    if (before === undefined || ledTerm(before) !== term || index <= highest) return;
    const ofEntry = log && termAt(log, index);
    if (ofEntry !== undefined) compared(READY.ownTerm);
    // Without the entry's term, only a commit that no other node has reported is surely the leader's own.
    if (ofEntry === undefined && wasCommitted) return;
    if (ofEntry !== undefined && ofEntry !== term) {
      // A leader may also learn of a commit. openraft takes it from a late message of the former leader.
      if (wasCommitted && !mayHaveCounted(report, index, matches)) return;
      const sentence = `${node} has raised its commit number to ${entryText(index, ofEntry)} while it led term ${term}`;
      yield { rule: READY.ownTerm, node, sentence, index };
    } else if (report.askedUs === undefined) yield* checkCopies(report, index, matches, compared);
  }
}

const peersWith = (index: number, matches: ReadonlyMap<string, number>): string[] =>
  [...matches].flatMap(([peer, match]) => (match >= index ? peer : []));

/** Only matches and voters can show that a leader has not counted the copies of an entry. */
function mayHaveCounted({ node, state }: Report, index: number, matches: ReadonlyMap<string, number>): boolean {
  const { voters = [] } = state;
  if (state.matches === undefined || voters.length === 0) return true;
  const copies = [...peersWith(index, matches), node].filter((each) => voters.includes(each));
  return isMajority(copies.length, voters.length);
}

/** A match may rise and be reset between two polls, so this is only for nodes that report each change. */
function* checkCopies(
  { node, state }: Report,
  index: number,
  matches: ReadonlyMap<string, number>,
  compared: Context['compared'],
): Generator<Breach> {
  const { voters = [], synced_number: synced = index } = state;
  if (state.matches === undefined || voters.length === 0) return;
  compared(READY.majority);
  if (state.synced_number !== undefined) compared(READY.syncedMajority);
  const peers = peersWith(index, matches);
  const countOf = (nodes: readonly string[]): number => nodes.filter((each) => voters.includes(each)).length;
  const copies = countOf([...peers, node]);
  const committed = `${node} has committed entry ${index}`;
  if (!isMajority(copies, voters.length)) {
    const sentence = `${committed}, although by its matches only ${copies} of ${voters.length} voters had it`;
    yield { rule: READY.majority, node, sentence, index, support: peers.length + 1 };
  }
  if (synced < index && isMajority(copies, voters.length) && !isMajority(countOf(peers), voters.length)) {
    const sentence = `${committed} by counting its own copy, although it had synced only up to ${synced}`;
    yield { rule: READY.syncedMajority, node, sentence, index, support: peers.length };
  }
}
