import type { Engine } from '../../engine/engine.ts';
import { converge, heal } from '../../engine/liveness.ts';
import type { Lack } from '../../engine/property.ts';
import { coldRestart, type Ending, judgeStuck, vacuity } from '../../engine/random-run.ts';
import { hasOperatorOnCall } from '../../plan/on-call.ts';
import type { OperatorPlan, OperatorStep } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { MINUTE, MS, SECOND, type Us } from '../../sim/time.ts';
import type { Watcher } from '../watcher.ts';
import type { Monitor } from './monitor.ts';
import { needlessRepair, unmetRequirement } from './needless-repair.ts';
import { type Stage, stage } from './stage.ts';

/** An operator whom no alert wakes looks at the dashboards after this long. */
const UNALERTED_US: Us = 600 * SECOND;
/** How long a run waits at its end for alerts to clear: at least this, and the longest range of a rule and a little. */
const CLEAR_US: Us = 420 * SECOND;

/** How long the steps under `prepare` wait for the services to come up. */
const BOOT_US_MAX: Us = 30 * SECOND;

const FAULT_LOOK_US: Us = 100 * MS;

const sliceOf = ({ subject }: Engine): Us => subject.sliceUs ?? 250_000;

/**
 * A scenario: the cluster under load and watched; the incident; the alert; the operator's diagnosis and resolution by
 * the runbook's own commands; recovery; then what every run ends with (R10, R12).
 */
export function runScenario(engine: Engine, watcher: Watcher | null): Ending {
  const looping = { pending: '', excused: [], vacuous: '', alertToRecoveryUs: -1, alerts: [], commands: [] };
  return engine.subject.guarded?.<Ending>(() => runPhases(engine, watcher), looping) ?? runPhases(engine, watcher);
}

function runPhases(engine: Engine, watcher: Watcher | null): Ending {
  const staged = stage(engine, watcher);
  const { monitor, operator, paging, operations } = staged;
  prepare(staged);
  const unproved = operations.runUnattended === undefined ? workThrough(staged) : '';
  operations.runUnattended?.();
  // Recovery is measured from the first alert, else from the first fault; -1 when there was neither.
  const pagedUs = monitor.firstFiringUs(paging);
  const zeroUs = pagedUs >= 0 ? pagedUs : engine.nemesis.firstFiredUs;
  const alertToRecoveryUs = engine.running && zeroUs >= 0 ? awaitRecovery(staged, zeroUs) : -1;
  if (engine.running) engine.tell({ kind: 'closed' });
  if (engine.running && engine.nemesis.firstFiredUs >= 0) awaitAlerts(staged, zeroUs);
  const checked = [...new Set(engine.properties.map(({ id }) => id))].filter((id) => id.startsWith('INV-'));
  const service = zeroUs < 0 ? undefined : operations.serviceTimes?.();
  const ending = (pending: string, excused: Ending['excused'] = []): Ending => ({
    pending,
    excused,
    vacuous: vacuity(engine) || unproved,
    alertToRecoveryUs,
    alerts: monitor.records(),
    commands: operator?.records ?? [],
    course: { faults: engine.injected, beganUs: zeroUs, checked, ...(service && { service }) },
    ...(operations.restsOn && { restsOn: [...(operator?.overlooked ?? []), ...operations.restsOn()] }),
  });
  // A run in which the incident did not happen proves nothing, whatever its end would show (R17).
  if (!engine.running || vacuity(engine) !== '') return ending('');
  const pending = finish(staged);
  if (pending !== '' && engine.running) return ending(...judgeStuck(engine, engine.subject.members, pending));
  return ending('');
}

/** Sets the scene, before anything breaks. */
export function prepare({ engine, operator, operations: { isUp } }: Stage): void {
  if (operator !== null) {
    const steps = stepsOf(engine, 'prepare');
    if (isUp !== undefined && steps.length > 0) {
      // The steps keep at least half of the time before the first fault.
      const halves = engine.plan.faults.flatMap(({ trigger }) => (trigger.kind === 'at' ? trigger.atUs / 2 : []));
      const latestUs = engine.nemesis.originUs + Math.floor(Math.min(BOOT_US_MAX, ...halves));
      if (engine.advance(Math.min(SECOND, latestUs))) engine.advanceUntil(isUp, sliceOf(engine), latestUs);
    }
    operator.work(steps);
    engine.world.mark('prepared', -1);
  }
  engine.tell({ kind: 'prepared' });
}

function stepsOf({ plan }: Engine, phase: OperatorStep['phase']): readonly OperatorStep[] {
  return plan.operator?.steps.filter((step) => step.phase === phase) ?? [];
}

/**
 * The operator is paged, diagnoses and resolves; a plan without one only lets the faults strike.
 * Returns why a pass would not be owed to the operator, or ''. The run goes on all the same, because the steps may do harm.
 */
function workThrough(staged: Stage): string {
  const { engine, monitor, operator, paging } = staged;
  const { plan } = engine;
  if (operator === null || plan.operator === null || !hasOperatorOnCall(plan)) {
    // The steps under `prepare` take none of the faults' time.
    engine.advance(Math.max(engine.nemesis.originUs, engine.world.nowUs) + plan.faultPhaseUs);
    // A user's system that still looks well must not count as recovered before its incident has shown.
    const startUs = Math.max(0, ...plan.faults.map(({ trigger }) => (trigger.kind === 'at' ? trigger.atUs : 0)));
    if (plan.cluster.operated) awaitPage(engine, monitor, { startUs, onAlerts: paging, reactionUs: 0, steps: [] });
    return '';
  }
  // Where no alert calls anybody it is the incident itself that somebody looks into: without faults there is none (R17).
  if (plan.faults.length === 0 && plan.operator.onAlerts.length === 0) return '';
  if (!awaitPage(engine, monitor, plan.operator)) return '';
  const unmet = unmetRequirement(staged);
  if (!operator.work(stepsOf(engine, 'diagnose'))) return unmet;
  const needless = needlessRepair(staged);
  operator.work(stepsOf(engine, 'resolve'));
  return unmet || needless;
}

/** Runs until an alert pages the operator and the reaction time has passed; false when nothing ever did. */
export function awaitPage(engine: Engine, monitor: Monitor, operator: OperatorPlan): boolean {
  const { startUs, onAlerts, reactionUs, afterFault } = operator;
  const { world, plan, nemesis } = engine;
  const paged = (): boolean => onAlerts.length === 0 || monitor.firstFiringUs(onAlerts) >= 0;
  // An alert with a long `for` is waited for as long as it may take.
  const allowedUs =
    plan.alerts?.mustFire.filter(({ id }) => onAlerts.includes(id)).map(({ withinUs }) => withinUs) ?? [];
  const dueUs = (): Us => (nemesis.firstFiredUs < 0 ? 0 : nemesis.firstFiredUs + Math.max(0, ...allowedUs));
  return (
    engine.advance(nemesis.originUs + startUs) &&
    (afterFault === undefined || awaitFault(engine, afterFault)) &&
    (engine.advanceUntil(paged, sliceOf(engine), world.nowUs + UNALERTED_US) ||
      engine.advanceUntil(paged, sliceOf(engine), dueUs())) &&
    engine.advance(world.nowUs + reactionUs)
  );
}

/** Returns whether the fault has taken effect. Shrinking may have taken it out of the plan. */
function awaitFault(engine: Engine, label: string): boolean {
  const { plan, nemesis } = engine;
  const hasFired = (): boolean => nemesis.fired.includes(label);
  if (!plan.faults.some((fault) => fault.label === label)) return false;
  return engine.advanceUntil(hasFired, FAULT_LOOK_US, nemesis.originUs + plan.faultPhaseUs);
}

/** Waits for full redundancy. Returns how long after `zeroUs` it was there; -1 when not, or not in the time allowed. */
function awaitRecovery({ engine, operations }: Stage, zeroUs: Us): Us {
  if (operations.runUnattended !== undefined) return operations.serviceTimes!().recoveryUs;
  const { plan, world, subject, acknowledged } = engine;
  const late = plan.mttrUs > 0 && world.nowUs > zeroUs + plan.mttrUs;
  const untilUs = plan.mttrUs === 0 || late ? world.nowUs + subject.restUsMax : zeroUs + plan.mttrUs;
  const lack = (): Lack | null => operations.lack(engine.acknowledged > acknowledged);
  const recoversBy = (atUs: Us): boolean => engine.advanceUntil(() => lack() === null, sliceOf(engine), atUs);
  let recovered = recoversBy(untilUs);
  const afterUs = world.nowUs - zeroUs;
  const { watchUs } = operations;
  if (recovered && watchUs !== undefined) {
    recovered = engine.advance(world.nowUs + watchUs) && recoversBy(world.nowUs + watchUs);
  }
  if (engine.running) engine.tell({ kind: 'recovery', afterUs, lack: recovered ? null : lack() });
  return recovered && !late ? afterUs : -1;
}

/** Gives the incident's alerts their time to fire, and then to clear. */
function awaitAlerts({ engine, monitor, paging }: Stage, zeroUs: Us): void {
  const { plan, world, nemesis } = engine;
  for (const failure of monitor.engine.failures()) {
    throw new UserError(`rule ${failure.id} cannot be evaluated: ${failure.message}`, 'fix its expression');
  }
  for (const { id, withinUs } of plan.alerts?.mustFire ?? []) {
    const limitUs = nemesis.firstFiredUs + withinUs;
    engine.advanceUntil(() => monitor.firstFiringUs([id]) >= 0, sliceOf(engine), limitUs);
  }
  if (engine.running) engine.tell({ kind: 'alerts-due' });
  if (!engine.running) return;
  // At least until the time allowed for recovery is over: what heals by itself may take that long.
  const lookBackUs = Math.max(CLEAR_US, monitor.longestRangeUs + MINUTE);
  const untilUs = Math.max(world.nowUs + lookBackUs, zeroUs + plan.mttrUs);
  const cleared = engine.advanceUntil(
    () => !monitor.firing().some((id) => paging.includes(id)),
    sliceOf(engine),
    untilUs,
  );
  if (engine.running) engine.tell({ kind: 'alerts-over', cleared });
}

/** What every run ends with: convergence of the healed servers and the cold restart (R10, R12). */
function finish({ engine, operations }: Stage): string {
  const { subject } = engine;
  if (operations.finish !== undefined) {
    operations.finish();
    return '';
  }
  heal(engine);
  const pending = converge(engine, subject.members);
  if (pending === '' && engine.running) engine.tell({ kind: 'at-rest' });
  if (pending !== '' || !engine.running) return pending;
  const clean = operations.restartAll?.() ?? '';
  if (clean !== '' || !engine.running) return clean;
  const cold = coldRestart(engine);
  if (cold === '' && engine.running) engine.end();
  return cold === '' ? '' : `after the cold restart: ${cold} (${subject.pending(subject.members)})`;
}
