/** How the leader of a new view chooses its log from the votes (R8). These bounds leave the protocol room between them. */
import type { Header } from '../../../storage/prepare.ts';
import type { LogSuffix, VsrMessage } from '../../message.ts';
import { equalSums } from '../durability/disk-image.ts';
import { headerOf } from '../steps/inside.ts';
import type { Step } from './step.ts';
import { isMajority, opsOf, type Voters, votersOfAnswers } from './terms.ts';

const suffixOf = (vote: VsrMessage): LogSuffix => vote.suffix as LogSuffix;
const headerIn = (vote: VsrMessage, op: number): Header | null =>
  suffixOf(vote).headers[op - suffixOf(vote).first] ?? null;

/** The votes for one view, by voter. */
class Ballot {
  readonly votes: ReadonlyMap<number, VsrMessage>;
  readonly all: readonly VsrMessage[];
  readonly voters: Voters;
  readonly logView: number;
  readonly commit: number;

  constructor({ r, before }: Step) {
    this.votes = r.viewChange.votes;
    this.all = [...this.votes.values()];
    this.voters = votersOfAnswers(this.all, before);
    this.logView = Math.max(...this.all.map((vote) => vote.logView));
    this.commit = Math.max(...this.all.map((vote) => Math.max(vote.commit, vote.checkpointOp)));
  }

  get isQuorum(): boolean {
    return isMajority(this.voters, (host) => this.votes.has(host));
  }

  /** What the logs of the newest view show. */
  headerAt(op: number): Header | null {
    const showing = this.all.find((vote) => vote.logView === this.logView && headerIn(vote, op) !== null);
    return showing === undefined ? null : headerIn(showing, op);
  }

  hasCopy({ op, sum }: Header): boolean {
    return this.all.some((vote) => {
      const { present, first } = suffixOf(vote);
      return present[op - first] === 1 && equalSums((headerIn(vote, op) as Header).sum, sum);
    });
  }

  /** The vote says outright that its replica has not acknowledged the newest log up to `last`. */
  denies(vote: VsrMessage, last: number): boolean {
    const { first, headers, nack } = suffixOf(vote);
    return opsOf(Math.max(first, this.commit + 1), last).some((op) => {
      const [own, newest] = [headerIn(vote, op), this.headerAt(op)];
      const differs = own !== null && newest !== null && !equalSums(own.sum, newest.sum);
      return op >= first + headers.length || nack[op - first] === 1 || differs;
    });
  }

  /** Whether the others are too few to have committed an entry. */
  areEnough(isDenying: (vote: VsrMessage) => boolean): boolean {
    const denies = (host: number): boolean => this.votes.has(host) && isDenying(this.votes.get(host) as VsrMessage);
    return this.voters.every((voters) => voters.filter(denies).length * 2 >= voters.length);
  }

  /** Each entry up to the first that is denied has an intact copy. */
  get isDecidable(): boolean {
    const isCovered = this.all.some((vote) => vote.checkpointOp === this.commit);
    if (!this.isQuorum || (!isCovered && this.headerAt(this.commit) === null)) return false;
    for (let op = this.commit + 1; ; op++) {
      const header = this.headerAt(op);
      const isPastAll = ({ logView, op: head, suffix }: VsrMessage): boolean =>
        logView < this.logView ||
        (op > head && op >= (suffix as LogSuffix).first + (suffix as LogSuffix).headers.length);
      if (this.all.every(isPastAll) || this.areEnough((vote) => this.denies(vote, op))) return true;
      if (header === null || !this.hasCopy(header)) return false;
    }
  }

  /** Whether `op` may have been committed, on the most generous reading of what denies it. */
  mayBeCommitted(op: number): boolean {
    const ops = opsOf(this.commit + 1, op);
    const isUnsure = (vote: VsrMessage): boolean =>
      vote.logView < this.logView && ops.some((each) => headerIn(vote, each) === null || this.headerAt(each) === null);
    const lacks = (vote: VsrMessage): boolean => this.denies(vote, op) || isUnsure(vote);
    if (this.all.every((vote) => vote.logView < this.logView || lacks(vote))) return false;
    const views = ops.map((each) => this.headerAt(each)?.view ?? this.logView);
    const leastView = Math.max(...views, ...this.all.filter(lacks).map((vote) => vote.logView));
    return !this.areEnough((vote) => lacks(vote) || vote.logView < leastView);
  }
}

/** After a step of the replica that is to lead, in which it has chosen or has counted a vote. */
export function checkBallot(s: Step): void {
  const { r } = s;
  const ballot = new Ballot(s);
  if (!r.viewChange.chosen) return void s.demand('log-not-chosen', !ballot.isDecidable);
  s.demand('chosen-without-quorum', ballot.isQuorum && ballot.votes.has(r.replica));
  s.demand('commit-of-votes-not-taken', r.commitMax >= ballot.commit && r.logView === r.view);
  s.demand('dropped-what-may-be-committed', !ballot.mayBeCommitted(r.op + 1));
  for (const op of opsOf(ballot.commit + 1, r.op)) {
    const header = ballot.headerAt(op);
    s.demand('kept-without-copy', header === null || ballot.hasCopy(header));
    s.demand('kept-although-denied', !ballot.areEnough((vote) => ballot.denies(vote, op)));
  }
  // Where a voter's checkpoint ends with the head, only that vote can tell which entry to ask for.
  const covering = ballot.all.find(({ checkpointOp, op }) => checkpointOp === r.op && op === r.op);
  const named = r.journal.sumNamedAfter(r.op, r.op);
  if (covering !== undefined && r.op > r.checkpointOp)
    s.demand('head-not-named', named !== null && equalSums(named, covering.sum));
  const own = headerOf(r, r.op);
  s.demand('head-named-wrongly', named === null || own === null || equalSums(named, own.sum));
  const newest = Math.max(...ballot.all.map((vote) => vote.checkpointOp));
  const source = ballot.votes.get(r.repair.transferFrom);
  s.demand('newest-checkpoint-overlooked', newest <= r.checkpointOp || source?.checkpointOp === newest);
}
