import { Engine, type EngineOptions } from '../../../engine/engine.ts';
import type { ClientLook, Look, Screen } from '../../../engine/look.ts';
import type { IncidentLog, Operations } from '../../../engine/operations.ts';
import type { Remembered, Subject } from '../../../engine/subject.ts';
import type { FaultSurface } from '../../../faults/surface.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { Certificate } from '../../../plan/result.ts';
import type { Us } from '../../../sim/time.ts';
import type { Property } from '../../vsr/properties/property.ts';
import { budgetUs, calmUs, pendingReason, writeOnce } from './at-rest.ts';
import { remember } from './epilogue.ts';
import { OWN_FAULTS } from './fault-kinds.ts';
import { faultSurface } from './fault-surface.ts';
import { operationsOf } from './operations.ts';
import { certificatesOf, isRecoverable, type Surveys } from './recoverable.ts';
import { lookOf, screenOf } from './screen.ts';
import { Simulation, type SimulationOptions } from './simulation.ts';
import { stuckAt } from './stuck.ts';

/** A cluster with an engine of its own, ready to start. */
export function simulate(plan: RunPlan, options: SimulationOptions & EngineOptions): KimberliteSubject {
  const engine = new Engine(plan, options);
  const simulation = new KimberliteSubject(engine, options);
  engine.take(simulation, OWN_FAULTS);
  return simulation;
}

/** A simulation with the answers to what the engine asks of a system. */
export class KimberliteSubject extends Simulation implements Subject {
  readonly surface: FaultSurface = faultSurface(this);
  readonly screen: Screen = screenOf(this.cluster);
  readonly restUsMax: Us = budgetUs(this.plan);

  get servers(): readonly number[] {
    return this.cluster.serverHosts;
  }

  get properties(): readonly Property[] {
    return this.heard.properties;
  }

  start(): void {
    this.cluster.start();
  }

  quiet(): void {
    this.cluster.quietClients();
  }

  probe(): void {
    writeOnce(this);
  }

  pending(servers: readonly number[]): string {
    return pendingReason(this, servers);
  }

  isSpare(server: number): boolean {
    return this.maintenance?.isIdle(server) ?? this.cluster.isSpare(server);
  }

  stuckAt(servers: readonly number[]): string {
    return stuckAt(this.cluster, servers);
  }

  calmUs(): Us {
    return calmUs(this);
  }

  survey(): (servers: readonly number[]) => boolean {
    const surveys: Surveys = new Map();
    return (servers) => isRecoverable(this, servers, surveys);
  }

  certificates(servers: readonly number[]): readonly Certificate[] {
    return certificatesOf(this, servers);
  }

  remember(): Remembered {
    return remember(this);
  }

  look(server: number): Look | null {
    return lookOf(this.cluster, server);
  }

  lookAtClient(host: number): ClientLook | null {
    const client = this.cluster.clients[host - this.cluster.serverHosts.length] ?? null;
    return client === null ? null : { request: client.inFlight?.request ?? 0, acknowledged: client.acknowledged };
  }

  committed(): number {
    return Math.max(0, ...this.servers.map((host) => this.cluster.observation(host)?.commit ?? 0));
  }

  undecided(): boolean {
    return this.checks.linearizable.undecided.length > 0;
  }

  features(): readonly number[] {
    return this.coverage?.features() ?? [];
  }

  operate(log: IncidentLog): Operations {
    return operationsOf(this, log);
  }
}
