import { factsIn } from '../plan/facts/fact-log.ts';
import { areOneName } from '../plan/name-digest.ts';
import type { RunPlan } from '../plan/plan.ts';
import { learnFrom } from '../plan/publishing/data.ts';
import type { InconclusiveReason, RunResult, Verdict } from '../plan/result.ts';
import { errorOfRun } from '../plan/run-error.ts';
import { hasSecrets, masked, maskedData } from '../plan/secrets/masking.ts';
import { withoutAlerts } from '../plan/without.ts';
import type { CallResults } from '../sim/call-results.ts';
import { Decisions, type TakenDecision } from '../sim/decisions.ts';
import type { Us } from '../sim/time.ts';
import type { TraceRecord } from '../sim/trace.ts';
import { Engine } from './engine.ts';
import { type Ending, runRandom } from './random-run.ts';
import { sharedBootOf } from './shared-boot.ts';
import type { Subject } from './subject.ts';
import type { Observer, RunnableSystem } from './system.ts';
import { takeTurn } from './turns.ts';

/** What a run is asked to do beside its plan. */
export interface RunOptions {
  /** Keeps trace records with their texts. */
  readonly recording: boolean;
  readonly untilEvent?: number;
  /** Findings are recorded and never end the run (R27). */
  readonly recordOnly?: boolean;
  /** Ends the run at this finding even where findings are only recorded; without a site, at any of the property. */
  readonly stopAt?: { readonly property: string; readonly site?: string } | undefined;
  /** Ends the run as out of budget when a limit of real time has passed. Such a result cannot be replayed, so nobody may keep it. */
  readonly mustStop?: (() => boolean) | undefined;
  /** Lets a cluster's checks wait only this long for a recovery. See `RunOutcome.isHasty`. */
  readonly waitUs?: Us | undefined;
  /** Collects `RunOutcome.decisions` of a plan that has no list of its own (R26). */
  readonly recordDecisions?: boolean | undefined;
  /** Collects coverage (R25): costs a little, changes nothing. */
  readonly coverage?: boolean;
  /** Hears what the properties hear, after them. It must not report and cannot change the run. */
  readonly observer?: Observer;
  /** For each of these ascending times, `act` is called once, just before the first event that comes later. */
  readonly pauses?: { readonly atUs: readonly Us[]; act(engine: Engine, atUs: Us): void };
  /** Hears of each system call of a Linux program, as a line with its time and host. */
  onSystemCall?(line: string, atUs: Us, host: number): void;
  /** With this, the calls of a stall are heard only for as long as a recovery usually takes. It hears where each gap begins. */
  onCallsLeftOut?: ((fromUs: Us) => void) | undefined;
}

export interface RunOutcome {
  readonly result: RunResult;
  readonly records: readonly TraceRecord[];
  /** Chance decisions that differed from their defaults, in their order; only where they were asked for or listed. */
  readonly decisions?: readonly TakenDecision[];
  /** Only of a run with Linux programs. */
  readonly calls?: { readonly results: CallResults; readonly hosts: readonly string[] };
  /** Operations that clients began. */
  readonly invoked?: number;
  /** The labels of the faults that lasted, or were armed, when the run ended. */
  readonly faultsInForce?: readonly string[] | undefined;
  /** A wait that `waitUs` had shortened has run out. Any other run equals the one without that option. */
  readonly isHasty?: boolean;
  /** The run had to begin again, so an observer has heard its beginning twice. The next run of the plan will not. */
  readonly wasRepeated?: boolean;
}

/** Takes a built system through its run. Plans with alerts need the one of `src/scenarios`. */
export type Drive = (engine: Engine) => Ending;

/** A run whose events are over. Its subject may still report until the outcome is taken. */
export interface DrivenRun {
  readonly subject: Subject;
  outcome(): RunOutcome;
}

/** Runs a plan of this system: `run(plan)` is a function. Nothing in it waits for a promise. */
export function runSystem(
  system: RunnableSystem,
  plan: RunPlan,
  options: RunOptions,
  drive: Drive = runRandom,
): DrivenRun {
  const limited =
    options.untilEvent === undefined ? plan : { ...plan, limits: { ...plan.limits, eventsMax: options.untilEvent } };
  const decisions = decisionsOf(plan, options.recordDecisions ?? false);
  const engine = begin(system, limited, options, decisions);
  if (options.pauses !== undefined) pause(engine, options.pauses);
  const hearFurther = options.onSystemCall && listenToCalls(engine, options.onSystemCall);
  if (options.onCallsLeftOut) leaveOutStalls(engine, options.onCallsLeftOut);
  const ending = driveChecked(engine, plan, drive);
  if (engine.mustRepeat) {
    const again = runSystem(system, plan, hearFurther ? { ...options, onSystemCall: hearFurther } : options, drive);
    return { ...again, outcome: () => ({ ...again.outcome(), wasRepeated: true }) };
  }
  const isCutShort = engine.failed ? engine.findings.length > 0 : !engine.running && engine.putOff.length > 0;
  if (isCutShort) for (const check of engine.lastChecks) check();
  engine.subject.account?.();
  if (plan.alerts === null && ending.excused.length > 0) counterfactual(system, limited, engine, ending);
  const outcome = (): RunOutcome => ({
    result: result(plan, engine, ending, options.coverage ?? false),
    records: engine.world.trace.records,
    ...(decisions === null ? {} : { decisions: decisions.taken }),
    invoked: engine.invoked,
    faultsInForce: engine.nemesis.activeLabels,
    ...(engine.isHasty && { isHasty: true }),
    ...callsOf(engine),
  });
  return { subject: engine.subject, outcome: () => withoutSecrets(outcome()) };
}

/** A broken invariant of the simulator outranks whatever came of it, be that a finding or another error. */
function driveChecked(engine: Engine, plan: RunPlan, drive: Drive): Ending {
  let ending: Ending;
  try {
    ending = drive(engine);
  } catch (error) {
    // Every command repeats a run without faults that has failed, and `boot` shows all of its output.
    throw engine.world.bug ?? (plan.isBaseline ? error : errorOfRun(error, plan, engine.lastLines?.()));
  }
  if (engine.world.bug !== null) throw engine.world.bug;
  return ending;
}

function callsOf({ world }: Engine): Pick<RunOutcome, 'calls'> {
  const results = world.callResults;
  return results.rows.length === 0 ? {} : { calls: { results, hosts: world.machines.map(({ name }) => name) } };
}

/** The plan stays as it is, because it must run again. Records keep their identity, by which explanations find them. */
function withoutSecrets(outcome: RunOutcome): RunOutcome {
  learnFrom(outcome.result);
  if (!hasSecrets()) return outcome;
  for (const record of outcome.records) if (record.text !== '') Object.assign(record, maskedData(record));
  const { plan, ...said } = outcome.result;
  return { ...outcome, result: { plan, ...maskedData(said) } };
}

/** Returns a listener for a repetition of the run, which leaves out the calls that have been heard. */
function listenToCalls({ world }: Engine, hear: NonNullable<RunOptions['onSystemCall']>): typeof hear {
  let heard = 0;
  world.onSystemCall = (host, line) => {
    heard++;
    hear(`${(world.nowUs / 1e6).toFixed(6)} ${world.machines[host]!.name} ${masked(line)}`, world.nowUs, host);
  };
  return (...call) => {
    if (--heard < 0) hear(...call);
  };
}

/** A busy stall can make more calls than all the rest of its run, and they only repeat themselves. */
function leaveOutStalls({ world, recoveries }: Engine, onGap: (fromUs: Us) => void): void {
  const [step, listener] = [world.step.bind(world), world.onSystemCall];
  let isInGap = false;
  world.step = () => {
    if (recoveries.isOverdue !== isInGap) {
      isInGap = !isInGap;
      world.onSystemCall = isInGap ? null : listener;
      if (isInGap) onGap(world.nowUs);
    }
    return step();
  };
}

/** This stands in front of the world's step. An appointment in the queue would not be the same run. */
function pause(engine: Engine, { atUs, act }: NonNullable<RunOptions['pauses']>): void {
  const { world } = engine;
  const step = world.step.bind(world);
  const due = [...atUs];
  world.step = () => {
    while (due.length > 0 && world.queue.peekUs() > (due[0] as Us)) act(engine, due.shift() as Us);
    return step();
  };
}

/** An engine with the plan's system, built and not yet started. */
export function begin(system: RunnableSystem, plan: RunPlan, options: RunOptions, decisions: Decisions | null): Engine {
  const only = plan.endsOnlyAt === undefined ? null : { property: plan.endsOnlyAt };
  const { recordOnly = plan.mutant !== null || only !== null, stopAt = only } = options;
  const { recording, coverage = false, observer = null, mustStop, waitUs } = options;
  const isBlind = plan.alerts?.blindIn?.includes(plan.profile) === true;
  const engine = new Engine(isBlind ? withoutAlerts(plan) : plan, { recordOnly, stopAt, mustStop, waitUs });
  const logging = recording || plan.operator !== null;
  const settings = { ...system.settings, ...plan.settings };
  engine.take(system.build(engine, { settings, recording, logging, decisions, coverage, observer }), system.faults);
  for (const turn of plan.turns ?? []) pause(engine, { atUs: [turn.atUs], act: () => takeTurn(engine, turn) });
  return engine;
}

function decisionsOf(plan: RunPlan, record: boolean): Decisions | null {
  if (plan.decisions === undefined && !record) return null;
  return new Decisions(sharedBootOf(plan) === undefined ? (plan.decisions ?? null) : null, areOneName);
}

/**
 * An excuse must be true (R12): the same plan without the faults that the certificates name has to converge. Where it
 * does not, the excused run has failed.
 */
function counterfactual(system: RunnableSystem, plan: RunPlan, engine: Engine, ending: Ending): void {
  const named = new Set(ending.excused.map((certificate) => certificate.label));
  const innocent = { ...plan, faults: plan.faults.filter((fault) => !named.has(fault.label)) };
  const again = begin(system, innocent, { recording: false, recordOnly: false }, decisionsOf(plan, false));
  const outcome = driveChecked(again, innocent, runRandom);
  if (!again.failed && outcome.excused.length === 0) return;
  engine.report('INV-RECOVERS', 'counterfactual', { without: [...named].join(' '), pending: outcome.pending });
}

/** The property that a run reports: the declared one when it is among those that failed together (R24b), else the first. */
function namedProperty({ plan, findings }: Engine): string {
  const declared = plan.expectedFailure?.property;
  const named = findings.find((finding) => finding.property === declared) ?? findings[0];
  return named?.property ?? '';
}

/** Why nothing was proved, in one line. Modelled bytes are the same on every machine, so they may stand in a result. */
function pendingText(
  { budget, memory, subject, limitReached, doubt }: Engine,
  reason: InconclusiveReason | '',
  ending: Ending,
): string {
  switch (reason) {
    case 'vacuous':
      return ending.vacuous;
    case 'undecided':
      return doubt;
    case 'out-of-budget':
      if (limitReached !== '') return `the run was given up, because ${limitReached}`;
      return subject.undecided?.() === true && subject.drive !== undefined ? ending.vacuous : ending.pending;
    case 'out-of-model': {
      const [first] = budget.outOfModel;
      return `out of model: ${first?.label}: ${first?.reason}`;
    }
    case 'crashed': {
      const { bytes, bytesMax } = memory;
      return `memory: ${bytes} modelled bytes held, ${bytesMax} allowed (limits.memoryBytesMax of the plan)`;
    }
    default:
      return ending.pending;
  }
}

/** What a run has left open, whether or not it has failed. A doubt comes before what a policy may allow by default. */
function openReason({ exhausted, doubt, subject }: Engine): InconclusiveReason | '' {
  if (exhausted === 'crashed') return exhausted;
  if (doubt !== '') return 'undecided';
  return exhausted || (subject.undecided?.() === true ? 'out-of-budget' : '');
}

function result(plan: RunPlan, engine: Engine, ending: Ending, coverage: boolean): RunResult {
  const { world, subject, nemesis } = engine;
  // An async `atEnd` reports until now, and later harm names the run.
  engine.findings.push(...engine.putOff.splice(0));
  const found = engine.findings.length > 0;
  // What fails after an assumption was broken says nothing about the system (R1).
  const outOfModel = found && engine.budget.outOfModel.length > 0;
  const failed = found && !outOfModel;
  let verdict: Verdict = failed ? 'failed' : 'passed';
  let reason: InconclusiveReason | '' = '';
  const open = openReason(engine);
  if (outOfModel) reason = 'out-of-model';
  else if (!failed && open !== '') reason = open;
  else if (!failed && ending.excused.length > 0) reason = 'excused';
  else if (!failed && ending.vacuous !== '') reason = 'vacuous';
  if (reason !== '') verdict = 'inconclusive';
  return {
    plan: subject.withChoices?.(plan) ?? plan,
    verdict,
    reason,
    property: namedProperty(engine),
    findings: engine.findings,
    traceHash: world.trace.hash(),
    traceCheckpoints: world.trace.checkpoints,
    events: world.events,
    virtualUs: world.nowUs,
    acknowledged: engine.acknowledged,
    committed: subject.committed(),
    ...(coverage ? { coverage: subject.features?.() ?? [] } : {}),
    reached: [...world.marks].sort((left, right) => (left[0] < right[0] ? -1 : left[0] > right[0] ? 1 : 0)),
    ...factsIn(world).result(),
    faultsFired: nemesis.fired,
    faultsSuppressed: nemesis.suppressed.map((entry) => entry.label),
    alerts: ending.alerts,
    commands: ending.commands,
    ...(verdict === 'passed' && ending.restsOn?.length ? { restsOn: ending.restsOn } : {}),
    ...(ending.course && { course: ending.course }),
    certificates: ending.excused,
    alertToRecoveryUs: ending.alertToRecoveryUs,
    ...(plan.alerts === null || nemesis.firstFiredUs < 0 ? {} : { firstFaultUs: nemesis.firstFiredUs }),
    pending: pendingText(engine, reason, ending),
    ...(reason === 'out-of-budget' && engine.limitReached !== '' && { isGivenUp: true }),
    ...(failed && open !== '' && { leftOpen: { reason: open, pending: pendingText(engine, open, ending) } }),
  };
}
