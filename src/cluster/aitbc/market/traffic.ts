import type { Engine } from '../../../engine/engine.ts';
import type { WorkloadPlan } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { Load } from './api-client.ts';

/** The clients' requests, counted where they begin: those that reach no pod are among them. */
export class Traffic implements Load {
  readonly workload: WorkloadPlan;
  readonly cancels: boolean;
  isActive = true;
  requests = 0;
  failures = 0;
  /** Requests that took no longer than each bound. */
  readonly buckets = [100 * MS, 500 * MS, SECOND, 10 * SECOND].map((boundUs) => ({ boundUs, count: 0 }));
  private readonly engine: Engine;

  constructor(engine: Engine) {
    this.engine = engine;
    this.workload = engine.plan.workload;
    // As built, a canceled job fails the run without any fault, and would hide the incident of most scenarios.
    this.cancels = engine.plan.variant === 'swarm' || engine.plan.profile === 'intended';
  }

  invokes(): void {
    this.engine.invokes();
  }

  returns(client: number): void {
    this.engine.returns(client);
  }

  measure(tookUs: Us, hasFailed: boolean): void {
    this.requests++;
    if (hasFailed) this.failures++;
    for (const bucket of this.buckets) if (tookUs <= bucket.boundUs) bucket.count++;
  }
}
