/** A fault may defeat any action. So the checks of actions judge only what happens when they repeat one in a healthy cluster. */
import { leaveNote } from '../../engine/narrator.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { itemAt } from '../../sim/invariant.ts';
import { MS } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';
import { ACTION_TIMEOUTS, type Call, type Operator } from '../run/operator.ts';
import type { Failure } from './check.ts';
import { type CheckedCluster, isUnattended } from './context.ts';
import { NO_PROGRESS } from './progress.ts';
import { hintOf } from './switches.ts';

/** One try may take most of the system's `timeoutMs`, and a single one shows little. */
const TRIES_MIN = 3;

export interface Demand {
  readonly failure: Failure;
  readonly name: string;
  /** They get the action in turn. */
  readonly nodes: readonly Machine[];
  /** Whether the demand is met or has become void, after this try. It may let time pass. */
  isOver(call: Call): boolean;
}

export class ActionTries {
  readonly operator: Operator;
  readonly transfers: readonly string[];
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;
  private readonly clients: WorkloadClients;

  /** Undefined in a scenario, which says itself what is done to the cluster. */
  static of(run: ClusterRun, cluster: CheckedCluster): ActionTries | undefined {
    const { plan } = run.engine;
    const { operator, clients } = cluster;
    const isOfSearch = isUnattended(plan) && plan.alerts === null;
    return isOfSearch && operator && clients ? new ActionTries(run, cluster, operator, clients) : undefined;
  }

  private constructor(run: ClusterRun, cluster: CheckedCluster, operator: Operator, clients: WorkloadClients) {
    this.run = run;
    this.cluster = cluster;
    this.operator = operator;
    this.clients = clients;
    this.transfers = run.engine.plan.transfers ?? [];
  }

  /** Whether the cluster is fit to show what an action does. */
  get isPossible(): boolean {
    const { hasDamage, lost } = this.cluster;
    return !hasDamage && lost.pending.size === 0 && !this.clients.isActing;
  }

  /** The members that an action may concern, beginning with this node. */
  membersFrom(first: Machine): Machine[] {
    const members = this.cluster.nodes.filter((node) => this.cluster.excuseOf(node) === undefined);
    return members.toSorted((one, other) => Number(other === first) - Number(one === first));
  }

  /** Tries until the system's time is over, and then fails the run. The clients write between the tries, because many actions need new entries. */
  demand(demand: Demand, isHit: () => boolean): void {
    const { engine } = this.run;
    const { demands } = this.cluster;
    const { failure, name, nodes } = demand;
    const [first] = nodes;
    if (first === undefined || !this.isPossible) return;
    leaveNote(engine.world, 'phase', `repeats the action ${name}, now that no fault is in force`);
    const fromUs = engine.world.nowUs;
    const isOpen = (): boolean => engine.running && !isHit();
    for (let tries = 1; isOpen(); tries++) {
      const call = this.call(name, itemAt(nodes, (tries - 1) % nodes.length), isHit);
      if (call === undefined || !isOpen()) break;
      if (tries === 1) checksIn(engine.world).compared('recovery', failure.site, { operation: name });
      if (demand.isOver(call) || !isOpen()) break;
      const waitedUs = engine.world.nowUs - fromUs;
      if (waitedUs >= engine.patienceUs && tries >= Math.max(TRIES_MIN, nodes.length)) {
        const last = call.hasSucceeded ? undefined : this.clients.errorOf('action');
        demands.stall(failure.site, { on: first.name, action: name, waitedUs, last, ...hintOf(failure) });
        return;
      }
      demands.write(NO_PROGRESS.site, isHit);
      demands.wait(isHit, tries * AFTERMATH_US);
      demands.rest();
    }
    if (isOpen()) this.cluster.catchUp(isHit);
    demands.rest();
  }

  /** Undefined if the operator has left the action out, or if it is still under way. */
  call(name: string, node: Machine, isHit: () => boolean): Call | undefined {
    const { operator, clients } = this;
    const before = operator.calls.length;
    if (!operator.begin({ name, node })) return undefined;
    this.cluster.demands.wait(() => isHit() || !clients.isActing, ACTION_TIMEOUTS * clients.actionMs * MS);
    const call = operator.calls.slice(before).find((each) => each.name === name);
    return call?.hasSucceeded === undefined ? undefined : call;
  }
}
