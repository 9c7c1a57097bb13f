/**
 * Divides a run into calm windows. In one of them no fault is in force, no action is under way, no process starts or
 * ends, and no node changes its role or term. So nothing that firedrill has done explains a change in who serves.
 */
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { ROUND } from '../../plan/rounds.ts';
import type { Packet } from '../../programs/kernel/packet.ts';
import { processNumberOf } from '../../programs/supervisor/server-starts.ts';
import type { Message } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import { isSameTerm } from '../../system/definition/terms.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Nodes } from '../checks/context.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';
import { hasExited } from '../members/membership.ts';
import { LostSegments } from './lost-segments.ts';

/** A program may read the end of a dead connection first, and get the reset for its last write a round trip later. */
const RESET_US = 100 * MS;

export interface Watched extends Nodes {
  readonly clients: { readonly isActing: boolean; readonly writes: readonly Attempt[] } | undefined;
  readonly hasDamage: boolean;
}

interface Reading {
  readonly state: NodeState;
  readonly life: number;
  readonly askedUs: Us;
}

export class CalmWindows {
  private readonly run: ClusterRun;
  private readonly cluster: Watched;
  private readonly servers: readonly Machine[];
  /** The start of the present window. It is in the future while a disturbance is known to last. */
  private sinceUs: Us = 0;
  /** The last time at which a fault, an action or a restart may have broken connections. */
  private harmedUs: Us = -1;
  private processes: string | undefined;
  /** What was committed at that time. A node with less is still catching up. */
  private committed = -1;
  private readonly readings = new Map<Machine, Reading>();
  /** The times that have turned out only later not to have been calm. */
  private readonly withdrawn: (readonly [fromUs: Us, untilUs: Us])[] = [];
  /** The processes that have got an injected error or a signal, and may react to it at any later time. */
  private readonly ailing = new Map<Machine, number | undefined>();
  private readonly openedUs = new Map<string, Us>();
  private readonly losses = new LostSegments();

  constructor(run: ClusterRun, cluster: Watched) {
    const { nemesis, world, subject } = run.engine;
    this.run = run;
    this.cluster = cluster;
    this.servers = subject.servers.flatMap((host) => (subject.isSpare?.(host) ? [] : world.machines[host]!));
    nemesis.fireListeners.push((fault, hosts) => this.onFault(fault, hosts));
    nemesis.endListeners.push((fault) => {
      if (this.disturbs(fault)) this.harm();
    });
    if (cluster.states) cluster.states.onShown = (node, life, state) => this.onState(node, life, state);
    world.network.taps.push({
      onSend: (from, to, message) => this.onPacket(from, to, message),
      onDeliver: (from, to, message) => this.losses.onArrival(from, to, message as Packet),
    });
  }

  /** Whether a new leader shows in the states. Those of a cluster do not tell who leads a partition or another group. */
  get seesElections(): boolean {
    const { workload, groups } = this.run.definition;
    const { nodes, states } = this.cluster;
    const isOneLog = groups === undefined && !(workload?.kind === 'log' && (workload.partitions ?? 1) > 1);
    return nodes.length === 1 || (isOneLog && states?.hasHad('term') === true);
  }

  /** Whether the present window may have a late effect of a fault, or an election, that nothing shows. */
  get mayHideCause(): boolean {
    if ([...this.ailing].some(([machine, process]) => processNumberOf(machine) === process)) return true;
    return !this.seesElections && !this.isUntouched;
  }

  /** Whether this is the run without faults, before its actions and its last restart. */
  get isUntouched(): boolean {
    return this.run.engine.plan.isBaseline === true && this.harmedUs <= this.firstWriteUs;
  }

  /** To be called when an operation has ended. Returns the start of the window that it lies in, if there is one. */
  windowOf({ input, callUs }: Attempt, node: Machine): Us | undefined {
    const { members, states } = this.cluster;
    if (input.op === 'action') this.harm(AFTERMATH_US);
    if (this.hasNewProcess() || this.isDisturbed) this.harm();
    const isBehind = (states?.current.get(node.name)?.commit_number ?? Infinity) < this.committed;
    return callUs > this.sinceUs && !isBehind && members.absenceOf(node) === undefined ? this.sinceUs : undefined;
  }

  /** A new role or term may have come at any time since the last reading. */
  private onState(node: Machine, life: number, state: NodeState): void {
    const before = this.readings.get(node);
    this.readings.set(node, { state, life, askedUs: this.cluster.states!.askedUs.get(node.name) ?? this.nowUs });
    if (before?.life !== life || before.state.role !== state.role || !isSameTerm(before.state, state))
      this.withdraw(before?.askedUs ?? 0);
  }

  /** To be called when the run is over. Returns a test of whether a time in a window is now known to have been calm. */
  confirmed(): (atUs: Us) => boolean {
    const readUs = Math.min(...this.cluster.members.voters.map((node) => this.readings.get(node)?.askedUs ?? Infinity));
    return (atUs) => atUs < readUs && !this.withdrawn.some(([fromUs, untilUs]) => fromUs <= atUs && atUs <= untilUs);
  }

  private get nowUs(): Us {
    return this.run.engine.world.nowUs;
  }

  private get firstWriteUs(): Us {
    return this.cluster.clients!.writes[0]?.returnUs ?? Infinity;
  }

  private harm(forUs: Us = 0): void {
    this.harmedUs = this.nowUs;
    this.sinceUs = Math.max(this.sinceUs, this.nowUs + forUs);
    this.committed = this.cluster.states?.committed ?? -1;
  }

  private withdraw(fromUs: Us): void {
    this.withdrawn.push([fromUs, this.nowUs]);
    this.sinceUs = Math.max(this.sinceUs, this.nowUs);
  }

  private onFault(fault: FaultPlan, hosts: readonly number[]): void {
    if (!this.disturbs(fault)) return;
    const { nemesis, world } = this.run.engine;
    const { disturbs, stops, isMild, ordinary } = nemesis.kindOf(fault);
    this.harm();
    if (disturbs || stops || isMild || ordinary) return;
    for (const host of hosts) this.ailing.set(world.machines[host]!, processNumberOf(world.machines[host]!));
  }

  /** A pool learns that a fault has broken one of its connections only when it next uses that one. */
  private onPacket(from: number, to: number, message: Message): void {
    const { kind, connection } = message as Packet;
    if (this.harmedUs >= 0 && connection !== undefined) {
      const lostUs = this.losses.onSend(from, to, message as Packet, this.nowUs) ?? Infinity;
      if (lostUs < this.harmedUs && this.nowUs - lostUs > RESET_US) this.withdraw(lostUs);
    }
    if (kind !== 'syn' && kind !== 'reset') return;
    const key = `${Math.min(from, to)} ${Math.max(from, to)} ${connection}`;
    if (kind === 'syn') this.openedUs.set(key, this.nowUs);
    else if ((this.openedUs.get(key) ?? Infinity) <= this.harmedUs) this.withdraw(this.nowUs - RESET_US);
  }

  /** A round also holds messages, puts threads to sleep and shortens the clients' timeouts, without faults of their own. */
  private disturbs(fault: FaultPlan): boolean {
    const { nemesis } = this.run.engine;
    return fault.kind === ROUND || (nemesis.kindOf(fault).ordinary !== 'load' && nemesis.fired.includes(fault.label));
  }

  private hasNewProcess(): boolean {
    const before = this.processes;
    this.processes = this.servers.map(processNumberOf).join();
    return before !== undefined && before !== this.processes;
  }

  private get isDisturbed(): boolean {
    const { nemesis, subject } = this.run.engine;
    const { nodes, members, clients, hasDamage } = this.cluster;
    const due = this.servers.filter((server) => members.absenceOf(server) === undefined);
    return (
      hasDamage ||
      members.hasOperator ||
      clients!.isActing ||
      [...nemesis.inForce].some(({ fault }) => this.disturbs(fault)) ||
      due.some((server) => server.paused || (nodes.includes(server) && hasExited(server))) ||
      subject.pending(due.map(({ id }) => id)) !== ''
    );
  }
}
