import { createHash } from 'node:crypto';
import { waiverNote } from '../campaign/known-failures/accepted-runs.ts';
import { Symptoms, symptomOf } from '../campaign/known-failures/symptoms.ts';
import { failuresOf, keyText, type Waiver } from '../campaign/known-failures/waivers.ts';
import { firedrill } from '../campaign/project.ts';
import { bundleOf, bundlePath, planPath, writeBundle, writePlan } from '../campaign/storage/bundles/bundle.ts';
import { NONDETERMINISM } from '../campaign/storage/run-row.ts';
import { targetWords } from '../campaign/target-words.ts';
import { planHash } from '../campaign/workers/expand.ts';
import { systemOf } from '../cluster/registry/registry.ts';
import type { System } from '../engine/system.ts';
import { planOfSeed } from '../engine/systems/generators.ts';
import type { RunPlan } from '../plan/plan.ts';
import { planText } from '../plan/read.ts';
import { readBackIn } from '../plan/read-back.ts';
import type { RunResult } from '../plan/result.ts';
import { countsAsTried } from '../plan/tried.ts';
import { isUserError } from '../plan/user-error.ts';
import { isWorkMark } from '../plan/work-marks.ts';
import { LoggedErrorSum } from '../records/logged-errors.ts';
import { ExerciseSum } from '../report/exercised.ts';
import type { ReportDetail, ReportRun, ReportTotals } from '../report/model.ts';
import { ReportAssembly } from '../results/assemble.ts';
import { againOf, type ReportContext } from '../results/context.ts';
import { checksEndMs, explainBundled } from '../results/explained.ts';
import { withLoggedErrors } from '../results/logged-errors.ts';
import { runOfResult } from '../results/run.ts';
import type { Attestation } from './attestation.ts';
import { keepsWrites } from './durability.ts';
import type { GateInputs } from './inputs.ts';
import type { GateRecords } from './records.ts';
import type { GateEvidence, GateRun } from './rules/evidence.ts';
import { appliesTo, baselineOf, isWaived } from './rules/rules.ts';
import { SystemSums } from './rules/system-sums.ts';
import { wideWaivers } from './rules/wide-waivers.ts';
import { drawnSystems, type GatedRun } from './runs.ts';

/** Bundles that a gate writes: of failures that nobody had declared, and of runs that no command line draws. */
const BUNDLES_MAX = 20;

/** Ends of runs that have no hash to compare. */
const NO_HASH: readonly string[] = ['crashed', 'hung', NONDETERMINISM];

/** Whether `firedrill run` makes a plan from the names in it: `run swarm` knows only the default strategy. */
function isNamed(plan: RunPlan): boolean {
  if (plan.settings?.['release'] !== undefined || keepsWrites(plan)) return false;
  return plan.variant !== 'swarm' || planText(plan) === planText(planOfSeed(systemOf(plan.system), plan.seed));
}

/** Adds up what a gate has tried. Of most runs only what is judged is kept. */
export class GateLedger {
  readonly assembly: ReportAssembly;
  /** Ids of the systems that ran, and of those among them with a run that passed or failed. */
  readonly tried = new Set<string>();
  readonly judged = new Set<string>();
  /** By signature: why its failures are accepted. */
  readonly notes = new Map<string, string>();
  private readonly assumed = new Set<string>();
  private readonly systems = new SystemSums();
  private readonly exercised = new ExerciseSum();
  private readonly logged = new LoggedErrorSum();
  private readonly drawn: readonly System[];
  private readonly context: ReportContext;
  /** All waivers, and those among them that come from the file of accepted failures. */
  private readonly waivers: readonly Waiver[];
  private readonly accepted: readonly Waiver[];
  private readonly runs: GateRun[];
  private readonly plans: Map<string, RunPlan>;
  private readonly hashes: string[];
  private readonly marks: Map<string, number>;
  private readonly features: Set<number>;
  private readonly suppressed: { faults: number; runs: number };
  private readonly sums: { runs: number; drawn: number };
  private readonly bundled: Set<string>;
  private readonly explained: GateRecords['explained'];
  private readonly searchedMs: number;
  private readonly symptoms = new Symptoms();
  private checksEndMs: number | undefined;
  private counted: ReportTotals | null;

  constructor(
    context: ReportContext,
    { policy, acceptedFailures }: GateInputs,
    searchedMs: number,
    explained: GateRecords['explained'],
  ) {
    this.searchedMs = searchedMs;
    this.explained = explained;
    this.waivers = [...policy.waivers, ...acceptedFailures.waivers];
    this.drawn = policy.drawn === undefined ? [] : drawnSystems(policy);
    this.accepted = acceptedFailures.waivers;
    this.context = context;
    this.assembly = new ReportAssembly(context);
    for (const { id, firstRun } of this.drawn) if (firstRun?.isFutile) this.assembly.concerns(id, 'intended');
    this.runs = [];
    this.plans = new Map();
    this.hashes = [];
    this.marks = new Map();
    this.features = new Set();
    this.suppressed = { faults: 0, runs: 0 };
    this.sums = { runs: 0, drawn: 0 };
    this.bundled = new Set();
    this.counted = null;
  }

  add(given: GatedRun): void {
    const gated = this.withFailures(given);
    const { result, run, wallMs } = gated;
    const { plan } = result;
    this.tried.add(plan.system);
    if (result.verdict !== 'inconclusive') this.judged.add(plan.system);
    this.hashes.push(planHash(JSON.stringify(plan)));
    if (result.verdict === 'passed') this.notePass(result);
    this.logged.add(result);
    this.logged.offer(result);
    const isAccepted = !run.expected && isWaived(this.waivers, run);
    this.systems.add(result, isAccepted);
    this.exercised.add({ ...result, isAccepted });
    const reached = isAccepted && !countsAsTried({ ...result, isAccepted }) ? [] : result.reached;
    for (const [mark] of reached) if (!isWorkMark(mark)) this.marks.set(mark, (this.marks.get(mark) ?? 0) + 1);
    if (plan.variant === 'swarm') {
      this.sums.drawn++;
      for (const feature of result.coverage ?? []) this.features.add(feature);
    }
    const { length } = result.faultsSuppressed;
    if (length > 0) this.suppressed.runs++;
    this.suppressed.faults += length;
    const isOpen = run.verdict === 'failed' && !run.expected && !isWaived(this.waivers, run);
    const symptom = isOpen ? this.symptoms.numberOf(run.signature, symptomOf(result)) : 0;
    const { bundle, again } = this.keep(gated, symptom);
    this.runs.push({ ...run, again, readBack: readBackIn(result.reached) });
    const accepted = this.acceptedBy(run);
    const shown = runOfResult(result, { expected: run.expected || accepted !== undefined, wallMs, bundle, again });
    const row: ReportRun = {
      ...shown,
      id: `${shown.id}-${this.runs.length}`,
      reason: run.reason,
      signature: run.signature,
    };
    if (accepted !== undefined) this.notes.set(run.signature, waiverNote(accepted, 'accepted'));
    if (run.signature !== '') this.plans.set(row.id, plan);
    this.assembly.add(row, undefined, symptom);
  }

  private notePass({ plan, restsOn = [] }: RunResult): void {
    for (const sentence of restsOn) this.assumed.add(`${plan.system}: ${sentence}`);
  }

  private withFailures(gated: GatedRun): GatedRun {
    if (gated.run.verdict !== 'failed' || this.waivers.length === 0) return gated;
    const failures = failuresOf(systemOf(gated.result.plan.system), gated.result);
    return failures.length === 0 ? gated : { ...gated, run: { ...gated.run, failures } };
  }

  private acceptedBy(run: GateRun): Waiver | undefined {
    return run.expected || !isWaived(this.waivers, run)
      ? undefined
      : this.accepted.find((each) => appliesTo(each, run));
  }

  /**
   * Keeps what shows a run again: the first undeclared failure of each signature, and the first end of each kind of a run
   * that no command line draws. A folder that takes none costs the bundle, not the gate. Beside it the line that does so,
   * '' for none.
   */
  private keep(
    { result, replayed = result, run }: GatedRun,
    symptom: number,
  ): {
    readonly bundle: string | null;
    readonly again: string;
  } {
    const failed = run.verdict === 'failed' && !run.expected;
    const named = isNamed(result.plan);
    const without = { bundle: null, again: named ? againOf(result.plan, this.context.entries) : '' };
    const key = failed
      ? `${run.scenario} ${run.signature} ${symptom} ${isWaived(this.waivers, run)}`
      : `${run.scenario} ${run.variant} ${run.profile} ${run.verdict} ${run.reason}`;
    if ((named && !failed) || this.bundled.has(key) || this.bundled.size >= BUNDLES_MAX) return without;
    this.bundled.add(key);
    try {
      if (NO_HASH.includes(run.reason)) return { bundle: null, again: this.keepPlan(result.plan) };
      const bundle = bundlePath(this.context.reports, replayed);
      const { account, recording } = this.explained[replayed.traceHash] ?? {};
      const content = {
        ...bundleOf(replayed, this.context.engine.versions),
        ...(account !== undefined && { account }),
      };
      writeBundle(bundle, content, recording === undefined ? undefined : Buffer.from(recording, 'base64'));
      // The gate's own verdict of a run is not in its plan: such a bundle replays, but there is no failure to shrink.
      return {
        bundle: replayed.verdict === result.verdict ? bundle : null,
        again: `${firedrill()} replay ${targetWords(bundle)}`,
      };
    } catch (error) {
      if (!isUserError(error)) throw error;
      return without;
    }
  }

  private keepPlan(plan: RunPlan): string {
    const path = planPath(this.context.reports, plan, planHash(JSON.stringify(plan)));
    writePlan(path, plan);
    return `${firedrill()} run --plan ${targetWords(path)}`;
  }

  evidence(): Pick<GateEvidence, 'runs' | 'severities' | 'features' | 'marks' | 'systems'> {
    const severities = new Map([...this.context.entries].map(([id, { severity }]) => [id, severity]));
    const systems = this.systems.list(this.drawn, systemOf);
    return { runs: this.runs, systems, severities, features: this.featureCount(), marks: this.marks };
  }

  /** What the verdict rests on. */
  restsOn(): Pick<Attestation, 'exercised' | 'firstRunErrors'> {
    const ids = [...new Set([...this.drawn.map(({ id }) => id), ...this.tried])];
    const errorsOf = (id: string) =>
      (systemOf(id).firstRun?.errors ?? []).map((line) => (ids.length > 1 ? `${id}: ${line}` : line));
    const { reports, engine } = this.context;
    const { lines } = withLoggedErrors(this.exercised.result(), this.logged, reports, engine.versions);
    return { exercised: { ...this.exercised.result(), lines }, firstRunErrors: ids.flatMap(errorsOf) };
  }

  attested(): Pick<Attestation, 'plans' | 'suppressed' | 'baseline' | 'runsBySystem' | 'restsOn'> {
    const all = createHash('sha256').update(this.hashes.join('\n')).digest('hex');
    return {
      plans: { sha256: all, hashes: this.hashes },
      runsBySystem: Object.fromEntries(this.systems.list([], systemOf).map(({ id, runs }) => [id, runs])),
      ...(this.assumed.size > 0 && { restsOn: [...this.assumed] }),
      suppressed: this.suppressed,
      baseline: baselineOf({ runs: this.runs, features: this.featureCount() }),
    };
  }

  /** Waivers that were used, with the number of their runs, and accepted failures that no run of their scenario had. */
  waived(): Pick<Attestation, 'waived' | 'acceptedButAbsent' | 'wideWaivers'> {
    const runsOf = (waiver: Waiver): number =>
      this.runs.filter((run) => !run.expected && appliesTo(waiver, run)).length;
    const waived = this.waivers.flatMap((waiver) => {
      const { scenario, signature, owner = '', reason } = waiver;
      return runsOf(waiver) === 0 ? [] : [{ scenario, signature, owner, reason, runs: runsOf(waiver) }];
    });
    const absent = this.accepted.filter(
      (waiver) => runsOf(waiver) === 0 && this.runs.some(({ scenario }) => scenario === waiver.scenario),
    );
    const wide = wideWaivers(this.waivers, this.runs);
    return {
      waived,
      ...(wide.length > 0 && { wideWaivers: wide }),
      ...(absent.length > 0 && { acceptedButAbsent: absent.map(keyText) }),
    };
  }

  totals(): ReportTotals {
    this.counted ??= this.assembly.totals();
    return this.counted;
  }

  profiles(): string[] {
    return [...new Set(this.runs.map(({ profile }) => profile))].sort();
  }

  marksReached(): readonly (readonly [mark: string, runs: number])[] {
    return [...this.marks].sort(([one], [other]) => (one < other ? -1 : 1));
  }

  featureCount(): number {
    return this.sums.drawn === 0 ? -1 : this.features.size;
  }

  /** Shows a failed run in full. It is made again unless its second run has explained it. */
  async detailOf(run: ReportRun): Promise<ReportDetail | null> {
    const plan = this.plans.get(run.id);
    if (plan === undefined || run.verdict !== 'failed') return null;
    if (run.traceHash in this.explained) return { ...this.explained[run.traceHash]!.detail, run };
    this.checksEndMs ??= checksEndMs(this.searchedMs);
    const explained = await explainBundled(plan, run, this.context.engine, this.checksEndMs);
    return explained && { ...explained.detail, run };
  }
}
