/** The terms of all entries that any node has called committed. */
import { READY } from '../../system/definition/cluster.ts';
import { entryText, placeOf, type Run, runsWithin } from './log.ts';
import type { Breach, Context, Report } from './report.ts';

export interface Committed extends Run {
  /** Of the process that was the first to call these entries committed, in the term in which it did. */
  readonly report: Report;
}

const isSameSource = (one: Report, other: Report): boolean =>
  one.node === other.node && one.life === other.life && one.state.term === other.state.term;

export class CommittedEntries {
  /** Ascending and without overlaps. Entries whose terms no node has reported leave gaps. */
  readonly all: Committed[] = [];

  /** Returns the entries that are new, and the first one that contradicts an earlier report. */
  take(
    report: Report,
    { before, newFrom, compared }: Context,
  ): { readonly added: Committed[]; readonly breaches: Breach[] } {
    const { node, log, state } = report;
    const added: Committed[] = [];
    const breaches: Breach[] = [];
    // A log that counts from 0 may report 0 while nothing is committed.
    const from = Math.max(1, Math.min(newFrom, before?.state.commit_number ?? 1));
    for (const run of log ? runsWithin(log, from, state.commit_number ?? 0) : []) {
      let next = run.from;
      for (const known of this.within(run.from, run.to)) {
        if (known.from > next) added.push({ from: next, to: known.from - 1, term: run.term, report });
        next = known.to + 1;
        compared(READY.committedAgree);
        if (known.term === run.term || breaches.length > 0) continue;
        const index = Math.max(run.from, known.from);
        const sentence = `${node} has committed ${entryText(index, run.term)}, but ${known.report.node} had committed one of term ${known.term} there`;
        breaches.push({ rule: READY.committedAgree, node, sentence, index, earlier: known.report });
      }
      if (next <= run.to) added.push({ ...run, from: next, report });
    }
    for (const each of added) this.add(each);
    return { added, breaches };
  }

  /** Those that have any entry between two indexes. */
  within(from: number, to: number): Committed[] {
    const found: Committed[] = [];
    for (let at = placeOf(this.all, from); (this.all[at]?.from ?? Infinity) <= to; at++) found.push(this.all[at]!);
    return found;
  }

  private add(entries: Committed): void {
    const at = placeOf(this.all, entries.from);
    const last = this.all[at - 1];
    if (last?.to === entries.from - 1 && last.term === entries.term && isSameSource(last.report, entries.report))
      this.all[at - 1] = { ...entries, from: last.from };
    else this.all.splice(at, 0, entries);
  }
}
