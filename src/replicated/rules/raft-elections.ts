/** Raft's rules on the votes by which a leader has won. */
import { listText } from '../../report/explain/words.ts';
import { READY } from '../../system/definition/cluster.ts';
import { entryText, type Log, type Run } from './log.ts';
import { type Breach, ByTerm, type Context, hasTerm, isLater, isMajority, ledTerm, type Report } from './report.ts';

interface Election {
  /** The first report of the winner. */
  readonly winner: Report;
  /** The nodes that have shown, after the election, that they have no vote for the winner. */
  readonly against: Set<string>;
  /** By voter: the first report that has its vote in this term. */
  readonly votes: ReadonlyMap<string, Report>;
}

export class RaftElections {
  private readonly elections = new Map<number, Election>();
  private readonly inOrder = new ByTerm<Election>();
  /** By term and voter: the first report that has its vote. */
  private readonly votes = new Map<number, Map<string, Report>>();

  *take(report: Report, { peers, compared }: Context): Generator<Breach> {
    const { term, vote } = report.state;
    if (term === undefined || vote === undefined) return;
    const votes = this.votes.get(term) ?? new Map<string, Report>();
    this.votes.set(term, votes);
    const isNewVote = vote !== null && !votes.has(report.node);
    if (isNewVote) votes.set(report.node, report);
    if (ledTerm(report) !== undefined && !this.elections.has(term)) {
      const election = { winner: report, against: new Set<string>(), votes };
      this.elections.set(term, election);
      this.inOrder.add(term, election);
      for (const peer of peers) yield* checkMajority(election, peer, peer, compared);
      for (const voter of votes.values()) yield* checkNewer(report, voter, voter, compared);
      return;
    }
    for (const election of this.inOrder.after(term - 1))
      if (isLater(report, election.winner)) yield* checkMajority(election, report, election.winner, compared);
    const winner = this.elections.get(term)?.winner;
    if (isNewVote && winner !== undefined) yield* checkNewer(winner, report, winner, compared);
  }
}

/** A node in a later term no longer shows its vote, so it may have been for the winner. */
function* checkMajority(
  { winner, against, votes }: Election,
  voter: Report,
  earlier: Report,
  compared: Context['compared'],
): Generator<Breach> {
  const { node, state } = winner;
  const { term = Infinity, vote } = voter.state;
  const hasNoVote = term < state.term! || (term === state.term && vote !== node);
  if (!hasTerm(voter) || vote === undefined || voter.node === node || against.has(voter.node)) return;
  if (term <= state.term! && state.voters?.includes(voter.node)) compared(READY.elected);
  if (!hasNoVote) return;
  against.add(voter.node);
  const { voters = [], learners = [] } = state;
  const forgetful = voters.filter((each) => against.has(each));
  if (forgetful.length === 0 || isMajority(voters.length - forgetful.length, voters.length)) return;
  const forgot = forgetful.filter((each) => votes.get(each)?.state.vote === node);
  const others = forgetful.filter((each) => !forgot.includes(each));
  const lacks = [
    ...(others.length > 0 ? [`${listText(others)} showed no vote for it`] : []),
    ...(forgot.length > 0 ? [`${listText(forgot)} voted for it and later forgot that vote`] : []),
  ];
  const sentence = `${node} has led term ${state.term} among ${voters.length} voters, but ${lacks.join(', and ')}`;
  // Former voters may have elected it, which its own lists no longer have.
  const known = new Set([node, ...voters, ...learners, ...Object.keys(state.matches ?? {})]);
  const support = [...known].filter((each) => !against.has(each)).length;
  yield { rule: READY.elected, node, sentence, earlier, sinceUs: winner.atUs, forgetful, support };
}

/** The last run before the entries of a term. */
const endBefore = (log: Log | undefined, term: number): Run | undefined => log?.runs.findLast((run) => run.term < term);

/**
 * After its vote a node takes entries only from the winner. So if its log is newer than the one with which the winner has
 * stood, it was so at the vote.
 */
function* checkNewer(winner: Report, voter: Report, earlier: Report, compared: Context['compared']): Generator<Breach> {
  const term = winner.state.term!;
  const [own, elected] = [voter.log?.runs.at(-1), endBefore(winner.log, term)];
  if (voter.state.vote !== winner.node || own === undefined || elected === undefined || own.term >= term) return;
  if (voter.node !== winner.node) compared(READY.newerLog);
  if (own.term < elected.term || (own.term === elected.term && own.to <= elected.to)) return;
  const { node } = voter;
  const sentence = `${node} had ${entryText(own.to, own.term)}, and voted in term ${term} for ${winner.node}, whose log ended with ${entryText(elected.to, elected.term)}`;
  yield {
    rule: READY.newerLog,
    node,
    sentence,
    index: Math.min(own.to, elected.to + 1),
    earlier,
    promisedTo: winner.node,
  };
}
