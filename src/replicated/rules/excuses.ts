/** The evidence by which a broken rule is no bug: a node may have lost its data, or the voters may have been others. */
import type { Engine } from '../../engine/engine.ts';
import { plantedIn } from '../../plan/planted.ts';
import { EXCUSES } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import { isStorageFault } from '../../system/definition/storage-faults.ts';
import type { Cover } from '../../system/run/excuses.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Membership } from '../membership.ts';
import { type Breach, isMajority } from './report.ts';

export interface RuleCover extends Cover {
  /** What the nodes have reported so far no longer counts. */
  readonly endsHistory?: true;
}

export class RuleExcuses {
  private readonly run: ClusterRun;
  private readonly engine: Engine;
  private readonly members: Membership;
  /** By host: since when a fault has let it lose data that it had synced. */
  private readonly damagedUs = new Map<number, Us>();
  private readonly restoresUs: Us[] = [];
  private firstVoters: string | undefined;
  private haveVotersChanged = false;
  private fewestVoters = Infinity;

  constructor(run: ClusterRun, members: Membership) {
    const { engine } = run;
    this.run = run;
    this.engine = engine;
    this.members = members;
    engine.nemesis.fireListeners.push((fault, hosts) => {
      const damagesDisk = fault.kind.startsWith('disk.') && engine.nemesis.kindOf(fault).faultClass !== 'A';
      if (!damagesDisk && !isStorageFault(fault.kind)) return;
      for (const host of hosts.length > 0 ? hosts : this.hosts)
        if (!this.damagedUs.has(host)) this.damagedUs.set(host, engine.world.nowUs);
    });
  }

  onRestore(): void {
    this.restoresUs.push(this.engine.world.nowUs);
  }

  onState({ voters = [] }: NodeState): void {
    if (voters.length === 0) return;
    const listed = voters.toSorted().join();
    this.firstVoters ??= listed;
    this.haveVotersChanged ||= listed !== this.firstVoters;
    this.fewestVoters = Math.min(this.fewestVoters, voters.length);
  }

  /** All that may apply. src/system/run/excuses.ts decides by their times. */
  coversOf({ forgetful = [], support }: Breach): RuleCover[] {
    const { hosts } = this;
    const from = (fromUs: Us, evidence: string): RuleCover => ({ evidence, hosts, fromUs, untilUs: Infinity });
    const nodes = this.members.quorumGroup.filter(({ name }) => forgetful.includes(name));
    const evidence = 'the cluster may have been restored from a backup';
    return [
      ...this.restoresUs.map((atUs): RuleCover => ({ ...from(atUs, evidence), untilUs: atUs, endsHistory: true })),
      ...(plantedIn(this.engine.plan) === '' ? [] : [from(0, 'the planted bug is there for the checks of the data')]),
      ...nodes.flatMap((node) => this.lossesOf(node)).map(([fromUs, words]) => from(fromUs, words)),
      ...(support !== undefined && this.mayBeMajority(support) ? [from(0, 'the voters have changed')] : []),
    ];
  }

  private get hosts(): number[] {
    return this.members.quorumGroup.map(({ id }) => id);
  }

  private lossesOf(node: Machine): [fromUs: Us, evidence: string][] {
    const { name, id } = node;
    if (this.damagedUs.has(id)) return [[this.damagedUs.get(id)!, `${name} ${EXCUSES.damaged}`]];
    if (this.members.mayBeRenewed(node)) return [[0, `${name} was removed or added, which may have emptied its disk`]];
    if (this.members.hasOperator) return [[0, `an operator may have replaced the data of ${name}`]];
    return this.run.definition.finalRestart === false ? [[0, 'the nodes need not keep their data (finalRestart)']] : [];
  }

  /** A list of voters may be ahead of the one that counts, or unite two. No quorum is smaller than that of the fewest voters. */
  private mayBeMajority(support: number): boolean {
    const { members } = this;
    const hasActed = members.hasOperator || members.quorumGroup.some((node) => members.mayBeRenewed(node));
    return (
      (hasActed || this.haveVotersChanged) && isMajority(support, Math.min(this.fewestVoters, members.voters.length))
    );
  }
}
