/** Raft's rules on the entries of logs. None of them compares the times of two nodes, so they all hold for polled states. */
import { READY } from '../../system/definition/cluster.ts';
import type { Committed, CommittedEntries } from './committed.ts';
import { entryText, firstLacking, holds, type Log, placeOf, runsWithin, termAt } from './log.ts';
import { type Breach, ByTerm, type Context, ledTerm, type Report } from './report.ts';

/** Where the entries of a term begin, and the term of the entry before them. */
interface Beginning {
  readonly index: number;
  readonly after: number;
  readonly report: Report;
}

export class RaftLogs {
  private readonly committed: CommittedEntries;
  private readonly beginnings = new Map<number, Beginning>();
  /** The first report of each term's leader. */
  private readonly leaders = new ByTerm<Report>();
  private readonly ledTerms = new Set<number>();

  constructor(committed: CommittedEntries) {
    this.committed = committed;
  }

  /** `added` has the entries that this report is the first to call committed. */
  *take(report: Report, context: Context, added: readonly Committed[]): Generator<Breach> {
    const { before, dropped, compared } = context;
    const { log } = report;
    if (log === undefined) return;
    const term = ledTerm(report);
    if (term !== undefined && !this.ledTerms.has(term)) {
      this.ledTerms.add(term);
      this.leaders.add(term, report);
      yield* checkComplete(report, this.committed.all, report, context);
    }
    for (const leader of added.length > 0 ? this.leaders.after(report.state.term ?? Infinity) : [])
      yield* checkComplete(leader, added, report, context);
    yield* this.checkMatching(report, log, context);
    if (before?.log === undefined) return;
    const isStillLeading = term !== undefined && ledTerm(before) === term;
    if (isStillLeading && before.log.last > 0) compared(READY.onlyAppends);
    if (
      before.state.term !== undefined &&
      (before.log.runs[0]?.from ?? Infinity) <= (this.committed.all.at(-1)?.to ?? 0)
    )
      compared(READY.keepsCommitted);
    if (dropped === undefined) return;
    yield* this.checkKept(report, before, dropped, context);
    if (!isStillLeading) return;
    const sentence = `${report.node} has dropped ${entryText(dropped, termAt(before.log, dropped))} while it led term ${term}`;
    const { node } = report;
    yield { rule: READY.onlyAppends, node, sentence, index: dropped, earlier: before, forgetful: [node] };
  }

  /** One leader makes all entries of a term, so in each log they begin at the same index and follow the same term. */
  private *checkMatching(report: Report, { runs }: Log, { newFrom, compared }: Context): Generator<Breach> {
    const { node } = report;
    for (let at = Math.max(1, placeOf(runs, newFrom)); at < runs.length; at++) {
      const [{ from: index, term }, after] = [runs[at]!, runs[at - 1]!.term];
      compared(READY.logsMatch);
      const known = this.beginnings.get(term) ?? { index, after, report };
      this.beginnings.set(term, known);
      const has = `${node} has ${entryText(index, term)} after one of term ${after}`;
      if (after > term) yield { rule: READY.logsMatch, node, sentence: has, index };
      else if (known.index !== index || known.after !== after) {
        const sentence = `${has}, but in the log of ${known.report.node} that term began at ${known.index}, after term ${known.after}`;
        yield { rule: READY.logsMatch, node, sentence, index: Math.min(index, known.index), earlier: known.report };
      }
    }
  }

  /**
   * A node in an older term may still obey a leader that lacks the entry. A restart may lose an entry that the node has
   * not acknowledged, so only `a restart keeps acknowledged entries` looks across it. So may a failed write, and
   * `a peer has its match` then demands what the leader has counted.
   */
  private *checkKept({ node, log }: Report, before: Report, from: number, context: Context): Generator<Breach> {
    const { synced_number: synced = Infinity, commit_number: committed = 0 } = before.state;
    const start = context.startOf(node);
    // What a process finds at its start is on its disk, whether or not it says so.
    const isFound = start.isRestart && start.askedUs === undefined && start.log !== undefined;
    const found = isFound && holds(start.log!, from, termAt(before.log!, from)) ? start.log!.last : 0;
    const last = Math.min(before.log!.last, Math.max(synced, committed, found));
    for (const each of this.committed.within(from, last)) {
      if ((each.report.state.term ?? Infinity) > (before.state.term ?? 0)) continue;
      const held = runsWithin(before.log!, each.from, Math.min(each.to, last)).find(({ term }) => term === each.term);
      const index = held && firstLacking(log!, held);
      if (index === undefined) continue;
      const sentence = `${node} has dropped ${entryText(index, each.term)}, which ${each.report.node} has committed`;
      const sinceUs = Math.min(each.report.atUs, before.atUs);
      yield { rule: READY.keepsCommitted, node, sentence, index, earlier: before, sinceUs, forgetful: [node] };
      return;
    }
  }
}

/** A deposed leader may lack what its own term or a later one has committed. */
function* checkComplete(
  leader: Report,
  entries: readonly Committed[],
  newest: Report,
  { compared }: Context,
): Generator<Breach> {
  const { node, log, state } = leader;
  for (const each of entries) {
    const { node: other, state: committing } = each.report;
    if ((committing.term ?? Infinity) >= state.term!) continue;
    compared(READY.leaderComplete);
    const index = firstLacking(log!, each);
    if (index === undefined) continue;
    const sentence = `${node} leads term ${state.term} without ${entryText(index, each.term)}, which ${other} has committed in term ${committing.term}`;
    yield { rule: READY.leaderComplete, node, sentence, index, earlier: leader === newest ? each.report : leader };
    return;
  }
}
