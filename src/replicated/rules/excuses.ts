/** The evidence by which a broken rule is no bug: a node may have lost its data, or the voters may have been others. */

import type { Engine } from '../../engine/engine.ts';
import { plantedIn } from '../../plan/planted.ts';
import { EXCUSES } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import { REMOVE } from '../../system/definition/hosts.ts';
import type { Cover } from '../../system/run/excuses.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Change } from '../members/absences.ts';
import type { Membership } from '../members/membership.ts';
import { type Breach, isMajority, type Report } from './report.ts';
import { VoterLists } from './voter-lists.ts';

export interface RuleCover extends Cover {
  /** What the nodes have reported so far no longer counts. */
  readonly endsHistory?: true;
}

/** One process breaks these by itself, so no loss between two processes explains that. */
const OF_ONE_PROCESS: readonly string[] = [READY.onlyAppends, READY.keepsCommitted, READY.oneVote];

/** What a node's reports say about the data that it may have lost without any damage. */
interface Past {
  life: number;
  /** The highest entry that any log had at its latest restart. It cannot have promised a later one before. */
  restartedAt?: number;
  /** The same for the latest moment at which a change of members may have emptied its disk. */
  emptiedAt?: number;
  /** Its latest change of members when its process began. */
  change: unknown;
}

const wasAskedToLeave = (change: Change | undefined): boolean =>
  change !== undefined && (change.name === REMOVE || wasAskedToLeave(change.before));

export class RuleExcuses {
  private readonly run: ClusterRun;
  private readonly engine: Engine;
  private readonly members: Membership;
  /** By host: since when a fault has let it lose data that it had synced. */
  private readonly damagedUs = new Map<number, Us>();
  private readonly restoresUs: Us[] = [];
  private readonly pasts = new Map<string, Past>();
  private readonly lists: VoterLists;
  private highestEntry = 0;

  constructor(run: ClusterRun, members: Membership) {
    const { engine } = run;
    this.run = run;
    this.engine = engine;
    this.members = members;
    this.lists = new VoterLists((run.definition.faultMsMax ?? Infinity) * MS);
    engine.nemesis.fireListeners.push((fault, hosts) => {
      if (!engine.nemesis.kindOf(fault).excuses.includes('damage')) return;
      for (const host of hosts.length > 0 ? hosts : this.hosts)
        if (!this.damagedUs.has(host)) this.damagedUs.set(host, engine.world.nowUs);
    });
  }

  onRestore(): void {
    this.restoresUs.push(this.engine.world.nowUs);
  }

  onReport(report: Report): void {
    const { node: name, life, askedUs, state } = report;
    this.lists.take(report);
    const isPolled = askedUs !== undefined;
    const change = this.members.latestChangeOf(this.nodeOf(name));
    const known = this.pasts.get(name);
    const past = known ?? { life, change };
    this.pasts.set(name, past);
    // Polls miss entries, and whole processes.
    const highest = isPolled ? Infinity : this.highestEntry;
    const hasRestarted = known === undefined ? isPolled && this.engine.nemesis.firstFiredUs >= 0 : past.life !== life;
    const looksEmpty = state.role === 'spare' || state.role === 'removed' || state.op_number === 0;
    if (hasRestarted) past.restartedAt = highest;
    if (isPolled || looksEmpty || (hasRestarted && change !== past.change)) past.emptiedAt = highest;
    if (hasRestarted) Object.assign(past, { life, change });
    this.highestEntry = Math.max(this.highestEntry, state.op_number ?? 0);
  }

  /** All that may apply. src/system/run/excuses.ts decides by their times. */
  coversOf(breach: Breach): RuleCover[] {
    const { forgetful = [] } = breach;
    const { hosts } = this;
    const from = (fromUs: Us, evidence: string): RuleCover => ({ evidence, hosts, fromUs, untilUs: Infinity });
    const nodes = this.members.quorumGroup.filter(({ name }) => forgetful.includes(name));
    const evidence = 'the cluster may have been restored from a backup';
    return [
      ...this.restoresUs.map((atUs): RuleCover => ({ ...from(atUs, evidence), untilUs: atUs, endsHistory: true })),
      ...(plantedIn(this.engine.plan) === '' ? [] : [from(0, 'the planted bug is there for the checks of the data')]),
      ...nodes.flatMap((node) => this.lossesOf(node, breach)).map(([fromUs, words]) => from(fromUs, words)),
      ...(this.mayBeMajority(breach) ? [from(0, 'the voters have changed')] : []),
    ];
  }

  private get hosts(): number[] {
    return this.members.quorumGroup.map(({ id }) => id);
  }

  private nodeOf(name: string): Machine {
    return this.members.quorumGroup.find((node) => node.name === name)!;
  }

  private lossesOf(node: Machine, { rule, index = 0 }: Breach): [fromUs: Us, evidence: string][] {
    const { name, id } = node;
    const { restartedAt = -1, emptiedAt = -1 } = this.pasts.get(name) ?? {};
    if (this.damagedUs.has(id)) return [[this.damagedUs.get(id)!, `${name} ${EXCUSES.damaged}`]];
    // A node that is removed may empty its log while it runs.
    if (this.members.mayBeRenewed(node) && index <= emptiedAt && rule !== READY.onlyAppends)
      return [[0, `${name} was removed or added, which may have emptied its disk`]];
    if (index > restartedAt || OF_ONE_PROCESS.includes(rule)) return [];
    if (this.members.hasOperator) return [[0, `an operator may have replaced the data of ${name}`]];
    return this.run.definition.finalRestart === false ? [[0, 'the nodes need not keep their data (finalRestart)']] : [];
  }

  /** A list of voters may be ahead of the one that counts, lag behind it, or unite two. */
  private mayBeMajority({ node, support, sinceUs }: Breach): boolean {
    const { members, lists } = this;
    if (support === undefined) return false;
    const changed = members.quorumGroup.filter((each) => members.mayBeRenewed(each));
    const settled = members.hasOperator ? undefined : lists.settledOf(node, sinceUs);
    if (settled === undefined) {
      const mayDiffer = members.hasOperator || changed.length > 0 || lists.haveChanged;
      return mayDiffer && isMajority(support, Math.min(lists.fewest, members.voters.length));
    }
    // Of a list that has long been committed, only a node that was asked to leave may no longer count.
    const leaving = changed.filter(
      (each) => settled.includes(each.name) && wasAskedToLeave(members.latestChangeOf(each)),
    );
    return leaving.length > 0 && isMajority(support, settled.length - leaving.length);
  }
}
