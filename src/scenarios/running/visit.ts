import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Operations } from '../../engine/operations.ts';
import { begin } from '../../engine/run.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { toPlan } from '../format/expand.ts';
import type { Operator } from '../operator/operator.ts';
import type { Shells } from '../operator/shells.ts';
import { awaitPage, prepare } from './scenario-run.ts';
import { stage } from './stage.ts';

/** A run that stands still while somebody else than its operator works in it. */
export interface Visit {
  readonly engine: Engine;
  readonly shells: Shells<unknown>;
  readonly operations: Operations;
  /** Ids of the alerts that fire as the visit begins. */
  readonly firing: readonly string[];
}

/** A system has started, and has been scraped, by then. */
const SETTLED_US: Us = 20 * SECOND;

/** A system as a scenario gets it that asks for nothing but a light load. */
export function healthyPlan(system: string, seed: number): RunPlan {
  const about = { id: 'healthy', system, title: '', severity: 'P3' as const, covers: [], why: '' };
  const load = { think_min: SECOND / 2, think_max: SECOND };
  const incident = {
    inject: [],
    signals: { rules: [], must_fire: [] },
    diagnose: [],
    resolve: [],
    recovered: { within: 0 },
    must_reach: [],
  };
  const planWith = (replicas: number): RunPlan =>
    toPlan({ ...about, cluster: { replicas }, load, ...incident, variants: { safe: {} } }, 'safe', seed);
  const [usual, { limits, draw }] = [planWith(3), systemOf(system)];
  // A system that cannot have three servers gets as many as its random plans have.
  return (limits?.(usual) ?? []).length === 0 ? usual : planWith(draw(seed).cluster.replicaCount);
}

/** Runs a plan until its operator would begin with the incident, or with the step `before`. Findings end nothing. */
export function visit(plan: RunPlan, before: string | null): Visit {
  const duty = plan.operator ?? {
    onAlerts: plan.alerts?.mustFire.map(({ id }) => id) ?? [],
    startUs: SETTLED_US,
    reactionUs: 0,
    steps: [],
  };
  const steps = duty.steps.filter(({ phase }) => phase !== 'prepare');
  const count = before === null ? 0 : steps.findIndex(({ id }) => id === before);
  if (count < 0) {
    const remedy = steps.length === 0 ? 'leave out --before' : `use one of ${steps.map(({ id }) => id).join(', ')}`;
    throw new UserError(`${plan.scenario} has no step ${before}`, remedy);
  }
  const engine = begin(systemOf(plan), { ...plan, operator: duty }, { recording: false, recordOnly: true }, null);
  const staged = stage(engine, null);
  const operator = staged.operator as Operator<unknown>;
  prepare(staged);
  awaitPage(engine, staged.monitor, duty);
  operator.work(steps.slice(0, count));
  return {
    engine,
    shells: operator.shells,
    operations: staged.operations,
    firing: [...new Set(staged.monitor.firing())],
  };
}
