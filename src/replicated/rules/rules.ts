/**
 * Checks the rules of a log on each state that a node reports. They see a faulty step itself, also in the many runs in
 * which no client comes to harm by it.
 *
 * The difficulty is that most rules are false as a textbook has them. A deposed leader lacks committed entries, a new one
 * inherits its commit number, and logs move between two polls. So each rule has the form that holds for any correct
 * system, and test/replicated/rules.test.ts has a case for each form that does not.
 *
 * These rules always hold:
 *   - A rule is on only if the nodes report its fields. `consensus` turns those of Raft on or off, and without it
 *     a field that only Raft has turns them on.
 *   - Each rule counts the comparisons by which it could have been broken. The work for a state does not grow with the
 *     terms that came before, apart from reading its log.
 *   - A polled state is compared only with reports that had arrived before it was asked for.
 *   - The rules know nothing of faults. They return every breach, and watch.ts asks excuses.ts whether it is allowed.
 *
 * committed.ts and votes.ts hold for every log, and the files raft-*.ts for Raft. The names, fields and meanings of all
 * rules are in src/system/definition/state-rules.ts.
 */
import type { Definition } from '../../system/definition/definition.ts';
import { isRaft } from '../../system/definition/state-rules.ts';
import { CommittedEntries } from './committed.ts';
import { firstDropped, firstNew } from './log.ts';
import { RaftCommits } from './raft-commits.ts';
import { RaftElections } from './raft-elections.ts';
import { RaftLogs } from './raft-logs.ts';
import { RaftMatches } from './raft-matches.ts';
import type { Breach, Context, Report, Start } from './report.ts';
import { unsyncedElectionIn } from './unsynced-elections.ts';
import { Votes } from './votes.ts';

export class LogRules {
  readonly latest = new Map<string, Report>();
  private readonly consensus: Definition<unknown>['consensus'];
  private readonly onCompared: (node: string, rule: string) => void;
  private readonly onNoticed: (text: string) => void;
  private isRaft = false;
  private readonly starts = new Map<string, Start>();
  private readonly committed = new CommittedEntries();
  private readonly votes = new Votes();
  private readonly logs = new RaftLogs(this.committed);
  private readonly commits = new RaftCommits();
  private readonly matches = new RaftMatches();
  private readonly elections = new RaftElections();

  constructor(
    consensus: LogRules['consensus'],
    onCompared: LogRules['onCompared'] = () => {},
    onNoticed: LogRules['onNoticed'] = () => {},
  ) {
    this.consensus = consensus;
    this.onCompared = onCompared;
    this.onNoticed = onNoticed;
  }

  /** `isRunning` says whether the process of a node's latest report is still there. One that has died may have done more. */
  take(report: Report, isRunning: (node: string) => boolean): Breach[] {
    const { node, life } = report;
    const last = this.latest.get(node);
    const before = last?.life === life ? last : undefined;
    this.latest.set(node, report);
    if (before === undefined) this.starts.set(node, { ...report, isRestart: last !== undefined });
    // A spare's entries and terms are not those of the cluster.
    if (report.state.role === 'spare') return [];
    const isPresent = (each: Report): boolean =>
      each !== report && each.askedUs === undefined && each.state.role !== 'spare' && isRunning(each.node);
    const earlier = before?.state.role === 'spare' ? undefined : before;
    const dropped = earlier?.log && report.log && firstDropped(earlier.log, report.log);
    const context: Context = {
      before: earlier,
      dropped,
      newFrom: firstNew(earlier?.log, report.log, dropped),
      compared: (rule) => this.onCompared(node, rule),
      peers: [...this.latest.values()].filter(isPresent),
      startOf: (name) => this.starts.get(name)!,
    };
    const { added, breaches } = this.committed.take(report, context);
    breaches.push(...this.votes.take(report, context));
    this.isRaft ||= isRaft(this.consensus, (field) => report.state[field] !== undefined);
    if (!this.isRaft) return breaches;
    const noticed = unsyncedElectionIn(report, earlier, context.peers);
    if (noticed !== undefined) this.onNoticed(noticed);
    return [
      ...breaches,
      ...this.commits.take(report, context),
      ...this.logs.take(report, context, added),
      ...this.matches.take(report, context),
      ...this.elections.take(report, context),
    ];
  }
}
