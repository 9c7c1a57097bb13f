/** Raft's rules on the entries of logs. None of them compares the times of two nodes, so they all hold for polled states. */
import { READY } from '../../system/definition/cluster.ts';
import type { Committed, CommittedEntries } from './committed.ts';
import { entryText, firstDropped, firstLacking, type Log, runsWithin, termAt } from './log.ts';
import { type Breach, type Context, ledTerm, type Report } from './report.ts';

/** Where the entries of a term begin, and the term of the entry before them. */
interface Beginning {
  readonly index: number;
  readonly after: number;
  readonly report: Report;
}

export class RaftLogs {
  private readonly committed: CommittedEntries;
  private readonly beginnings = new Map<number, Beginning>();
  /** By term: the first report of its leader. */
  private readonly leaders = new Map<number, Report>();

  constructor(committed: CommittedEntries) {
    this.committed = committed;
  }

  /** `added` has the entries that this report is the first to call committed. */
  *take(report: Report, { before }: Context, added: readonly Committed[]): Generator<Breach> {
    const { log } = report;
    if (log === undefined) return;
    const term = ledTerm(report);
    if (term !== undefined && !this.leaders.has(term)) {
      this.leaders.set(term, report);
      yield* this.checkComplete(report, this.committed.all, report);
    }
    for (const leader of added.length > 0 ? this.leaders.values() : [])
      yield* this.checkComplete(leader, added, report);
    yield* this.checkMatching(report, log);
    const dropped = before?.log && firstDropped(before.log, log);
    if (dropped === undefined) return;
    yield* this.checkKept(report, before!, dropped);
    if (term === undefined || ledTerm(before!) !== term) return;
    const sentence = `${report.node} has dropped ${entryText(dropped, termAt(before!.log!, dropped))} while it led term ${term}`;
    const { node } = report;
    yield { rule: READY.onlyAppends, node, sentence, index: dropped, earlier: before, forgetful: [node] };
  }

  /** One leader makes all entries of a term, so in each log they begin at the same index and follow the same term. */
  private *checkMatching(report: Report, { runs }: Log): Generator<Breach> {
    const { node } = report;
    for (const [at, { from: index, term }] of runs.entries()) {
      const after = runs[at - 1]?.term;
      if (after === undefined) continue;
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

  /** A deposed leader may lack what its own term or a later one has committed. */
  private *checkComplete(leader: Report, entries: readonly Committed[], newest: Report): Generator<Breach> {
    const { node, log, state } = leader;
    for (const each of entries) {
      const { node: other, state: committing } = each.report;
      const index = (committing.term ?? Infinity) < state.term! ? firstLacking(log!, each) : undefined;
      if (index === undefined) continue;
      const sentence = `${node} leads term ${state.term} without ${entryText(index, each.term)}, which ${other} has committed in term ${committing.term}`;
      yield { rule: READY.leaderComplete, node, sentence, index, earlier: leader === newest ? each.report : leader };
      return;
    }
  }

  /**
   * A node in an older term may still obey a leader that lacks the entry. A restart may lose an entry that the node has
   * not acknowledged, so only `a restart keeps acknowledged entries` looks across it.
   */
  private *checkKept({ node, log }: Report, before: Report, from: number): Generator<Breach> {
    for (const each of this.committed.within(from, before.log!.last)) {
      if ((each.report.state.term ?? Infinity) > (before.state.term ?? 0)) continue;
      const held = runsWithin(before.log!, each.from, each.to).find(({ term }) => term === each.term);
      const index = held && firstLacking(log!, held);
      if (index === undefined) continue;
      const sentence = `${node} has dropped ${entryText(index, each.term)}, which ${each.report.node} has committed`;
      const sinceUs = Math.min(each.report.atUs, before.atUs);
      yield { rule: READY.keepsCommitted, node, sentence, index, earlier: before, sinceUs, forgetful: [node] };
      return;
    }
  }
}
