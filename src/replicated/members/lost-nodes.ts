/** The nodes whose machines were replaced. In a search, the steps under `rejoin` bring each of them back. */
import { leaveNote } from '../../engine/narrator.ts';
import { type InjectionResult, later, refused } from '../../faults/strike.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { MS, type Us } from '../../sim/time.ts';
import { START } from '../../system/definition/hosts.ts';
import { actionMarks } from '../../system/definition/roles.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Membership } from './membership.ts';

export const REPLACED = 'host.replaced';

const LOOK_US: Us = 50 * MS;
const RETRY_US: Us = 500 * MS;

interface Losing {
  readonly members: Membership;
  readonly clients: { readonly isActing: boolean } | undefined;
  readonly hasDamage: boolean;
  act(name: string, node: Machine): boolean;
}

/** Yields the times for which it waits. */
type Procedure = Generator<Us, void>;

export class LostNodes {
  /** All that this run has lost, and of those the ones that voted. */
  readonly all = new Set<Machine>();
  readonly voters = new Set<Machine>();
  /** The nodes whose steps are not over, each with the step that is due. */
  readonly pending = new Map<Machine, string>();
  /** Nothing has shown yet that these hold the data again. */
  readonly blank = new Set<Machine>();
  private readonly run: ClusterRun;
  private readonly cluster: Losing;
  private readonly reconfigured = new Set<Machine>();

  constructor(run: ClusterRun, cluster: Losing) {
    this.run = run;
    this.cluster = cluster;
  }

  /** The voters that have kept their disks. */
  get survivors(): Machine[] {
    return this.cluster.members.voters.filter((node) => !this.all.has(node));
  }

  /** Why the cluster cannot spare these nodes now. A scenario may lose what its file declares. */
  objectionTo(nodes: readonly Machine[]): InjectionResult | undefined {
    const { engine, definition } = this.run;
    const { members, clients, hasDamage } = this.cluster;
    if (engine.plan.budget === 'declared-loss') return undefined;
    if (!engine.plan.cluster.operated) {
      if (definition.rejoin === undefined) return refused('the config has no `rejoin`');
      if (this.pending.size > 0 || clients?.isActing) return later('an action or another rejoin is under way');
      if (members.electorates.length > 1 || nodes.some((node) => members.absenceOf(node) !== undefined))
        return refused('it is not certain who the members are');
    }
    const isGone = (node: Machine): boolean => nodes.includes(node) || this.blank.has(node);
    const keepsQuorum = (group: readonly Machine[]): boolean => 2 * group.filter(isGone).length < group.length;
    if (!hasDamage && members.activeGroups.every(keepsQuorum)) return undefined;
    return refused(`the quorum cannot spare it${engine.plan.cluster.operated ? ' without `loses_data`' : ''}`);
  }

  replace(nodes: readonly Machine[], label: string): void {
    const { voters } = this.cluster.members;
    for (const node of nodes) {
      if (voters.includes(node)) this.voters.add(node);
      this.all.add(node);
      this.blank.add(node);
      node.resume(true);
      node.powerLoss(label, 'mix');
      this.run.resetDisk(node);
      Object.assign(node, { enabled: false, stoppedByHand: false });
      node.supervisor.heldAfter = node.incarnation;
      node.powerOn(0);
    }
  }

  /** Begins the steps after a wait. They go on beside the faults, and after their end. */
  rejoin(node: Machine, waitUs: Us): void {
    const { engine } = this.run;
    const procedure = this.stepsFor(node, waitUs);
    const goOn = (): void => {
      const next = procedure.next();
      if (!next.done) engine.appoint(engine.world.nowUs + next.value, goOn);
    };
    goOn();
  }

  private *stepsFor(node: Machine, waitUs: Us): Procedure {
    const { steps } = this.run.definition.rejoin ?? broken('a node rejoins without steps');
    for (const [at, step] of steps.entries()) {
      this.pending.set(node, step);
      if (at === 0) yield waitUs;
      if (step === START) this.start(node);
      else yield* this.insistOn(step, node);
    }
    this.pending.delete(node);
  }

  /** An action may fail for as long as the faults last. */
  private *insistOn(name: string, node: Machine): Procedure {
    const { cluster } = this;
    const successes = (): number => this.run.engine.world.marks.get(actionMarks(name).succeeds) ?? 0;
    for (;;) {
      while (!cluster.act(name, node)) yield LOOK_US;
      const before = successes();
      while (cluster.clients?.isActing) yield LOOK_US;
      if (successes() > before) return;
      yield RETRY_US;
    }
  }

  private start(node: Machine): void {
    const { args = [], env = {} } = this.run.definition.rejoin ?? {};
    if (!this.reconfigured.has(node)) this.run.extendCommand(node, args, env);
    this.reconfigured.add(node);
    leaveNote(this.run.engine.world, 'node', 'is started on its blank disk', node.id);
    node.enabled = true;
    node.supervisor.heldAfter = undefined;
    node.scheduleStart(0);
  }
}
