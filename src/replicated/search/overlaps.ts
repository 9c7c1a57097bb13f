/** Counts which faults of a run have met which activities of its cluster. */

import type { Engine } from '../../engine/engine.ts';
import type { FactLog } from '../../plan/facts/fact-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { ACTION } from '../../system/definition/hosts.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { keepsAway } from '../../system/faults/traits.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Membership } from '../members/membership.ts';
import type { NodeStates } from '../states/states.ts';

export const BURST = 'load.burst';
export const ELECTION = 'election';
export const CATCH_UP = 'catch-up';

/** States are read too seldom to show the end of a catch-up, so a node counts as lagging for this long. */
const CATCH_UP_US: Us = SECOND;

export interface Overlap {
  /** The kind of an action, which may change the members, or one of the three above. */
  readonly activity: string;
  readonly kind: string;
  /** The role of the node when the fault hit it. Without states, no node is known to lead. */
  readonly role: 'leader' | 'follower' | 'lagging';
}

interface Lasting extends Omit<Overlap, 'activity'> {
  readonly hosts: readonly number[];
}

export class Overlaps {
  private readonly engine: Engine;
  private readonly facts: FactLog;
  private readonly clients: WorkloadClients;
  private readonly states: NodeStates | undefined;
  private readonly members: Membership;
  private readonly lasting = new Map<string, Lasting>();
  private readonly lagsUntilUs: Us[] = [];
  private action = { kind: '', hasMet: false };
  /** A host that stops loses its state before the listeners hear of its fault. */
  private lastElected: number | undefined;

  constructor(engine: Engine, clients: WorkloadClients, states: NodeStates | undefined, members: Membership) {
    this.members = members;
    this.engine = engine;
    this.facts = factsIn(engine.world);
    this.clients = clients;
    this.states = states;
    // Summaries say what their runs have left out, beside what they have tried.
    for (const { words, failure } of engine.plan.avoids ?? []) this.facts.add('avoided', { failure, what: words });
    engine.nemesis.fireListeners.push((fault, hosts) => this.onFault(fault, hosts));
    engine.nemesis.endListeners.push((fault) => this.onEnd(fault));
  }

  onMark(mark: string, host: number): void {
    if (mark === MOMENTS.election) this.begin(ELECTION);
    this.lastElected = mark === MOMENTS.election ? host : (this.lastElected ?? this.states?.leader);
  }

  private onFault(fault: FaultPlan, hosts: readonly number[]): void {
    const { kind, label } = fault;
    const { ordinary, lasts } = this.engine.nemesis.kindOf(fault);
    const node = this.engine.world.machines[hosts[0]!]!;
    if (ordinary === 'action' && this.members.changesNothing(kind.slice(ACTION.length), node)) {
      this.action = { kind: '', hasMet: false };
      this.facts.add('futileActions', { kind });
      return;
    }
    if (ordinary === 'action') {
      this.action = { kind, hasMet: false };
      this.facts.totals.actions++;
    }
    if (ordinary === 'action' || kind === BURST) this.begin(kind);
    if (ordinary !== undefined) return;
    const role = this.roleOf(hosts);
    for (const activity of this.activities(role)) this.meet({ activity, kind, role });
    if (lasts === 'lasting') this.lasting.set(label, { kind, role, hosts });
  }

  private onEnd({ label, kind }: FaultPlan): void {
    const { world, nemesis } = this.engine;
    const hosts = this.lasting.get(label)?.hosts;
    this.lasting.delete(label);
    if (hosts === undefined || !keepsAway(nemesis.kindOf({ kind }))) return;
    for (const host of hosts) this.lagsUntilUs[host] = world.nowUs + CATCH_UP_US;
    if (!nemesis.hasStopped) this.begin(CATCH_UP);
  }

  private roleOf(hosts: readonly number[]): Overlap['role'] {
    if (hosts.includes(this.lastElected ?? -1)) return 'leader';
    return hosts.some((host) => (this.lagsUntilUs[host] ?? 0) > this.engine.world.nowUs) ? 'lagging' : 'follower';
  }

  private activities(role: Overlap['role']): string[] {
    const { clients, states, engine } = this;
    const isElecting = states?.hasElected && states.leader < 0 && role !== 'leader';
    return [
      ...(clients.isActing && this.action.kind !== '' ? [this.action.kind] : []),
      ...(clients.pace.isBursting ? [BURST] : []),
      ...(isElecting ? [ELECTION] : []),
      ...(this.lagsUntilUs.some((untilUs) => untilUs > engine.world.nowUs) ? [CATCH_UP] : []),
    ];
  }

  private begin(activity: string): void {
    for (const { kind, role } of this.lasting.values()) this.meet({ activity, kind, role });
  }

  private meet(overlap: Overlap): void {
    this.facts.add('overlaps', overlap);
    if (overlap.activity !== this.action.kind || this.action.hasMet) return;
    this.action.hasMet = true;
    this.facts.totals.disturbedActions++;
  }
}
