import { acceptanceNote } from '../../campaign/known-failures/accepted-runs.ts';
import { type AcceptedFailure, failuresOf, keyText } from '../../campaign/known-failures/failure-key.ts';
import { Symptoms, symptomOf } from '../../campaign/known-failures/symptoms.ts';
import { planHash } from '../../campaign/plan-hash.ts';
import { SPARED } from '../../campaign/settle/spared-runs.ts';
import { bundleOf, bundlePath, savePlan, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { planOfSeed } from '../../engine/systems/generators.ts';
import { withoutSettings } from '../../faults/script.ts';
import { readBackOf } from '../../plan/facts/facts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { planText } from '../../plan/read.ts';
import type { RunResult } from '../../plan/result.ts';
import { isUnreliable, recordOf } from '../../plan/run-record.ts';
import { withoutSourceLine } from '../../plan/secrets/source-lines.ts';
import { digestedSign } from '../../plan/signs.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import { noWorkText } from '../../report/first-run.ts';
import { incidentOf } from '../../report/incident.ts';
import type { ReportDetail, ReportRun } from '../../report/model.ts';
import { noticedIn, noticedText } from '../../report/screen/noticed.ts';
import { ReportAssembly } from '../report/assemble.ts';
import { againOf, type ReportContext } from '../report/context.ts';
import { withLoggedErrors } from '../report/logged-errors.ts';
import { runOfResult } from '../report/run.ts';
import { checksEndMs, explainBundled } from '../runner/explained.ts';
import { type CountedRun, RunTotals } from '../totals/totals.ts';
import type { TestedSystem } from '../verdict/tested.ts';
import { type Attestation, sha256 } from './attestation.ts';
import { keepsWrites } from './durability.ts';
import type { GateRecords } from './records.ts';
import { acceptanceIn, appliesTo, isAccepted } from './rules/accepted-runs.ts';
import type { GateEvidence, GateRun } from './rules/evidence.ts';
import { baselineOf } from './rules/rules.ts';
import { type GatedRun, searchedSystems } from './runs.ts';
import { shortDetail } from './short-run.ts';
import type { GateWork } from './work.ts';

/** Bundles that a gate writes: of failures that nobody had declared, and of runs that no command line draws. */
const BUNDLES_MAX = 20;

/** Whether `firedrill run` makes a plan from the names in it: `run swarm` knows only the default strategy. */
function isNamed(plan: RunPlan): boolean {
  if (plan.settings?.['release'] !== undefined || keepsWrites(plan)) return false;
  return plan.variant !== 'swarm' || planText(plan) === planText(planOfSeed(systemOf(plan), plan.seed));
}

/** Reads the runs of a gate into its totals, its report and the evidence for its rules, and saves their bundles. */
export class GateLedger {
  readonly assembly: ReportAssembly;
  readonly totals = new RunTotals();
  readonly bySystem = new Map<string, RunTotals>();
  /** By signature: why its failures are accepted. */
  readonly notes = new Map<string, string>();
  private readonly assumed = new Set<string>();
  private readonly random: readonly System[];
  private readonly context: ReportContext;
  /** All accepted failures, and those among them that come from the file of accepted failures. */
  private readonly acceptedFailures: readonly AcceptedFailure[];
  private readonly accepted: readonly AcceptedFailure[];
  private readonly runs: GateRun[] = [];
  private readonly plans = new Map<string, RunPlan>();
  private readonly hashes: string[] = [];
  private readonly features = new Set<number>();
  private readonly suppressed = { faults: 0, runs: 0 };
  private readonly bundled = new Set<string>();
  private readonly explained: GateRecords['explained'];
  private readonly searchedMs: number;
  private readonly symptoms = new Symptoms();
  private runsBehind = 0;
  private checksEndMs: number | undefined;

  constructor(
    context: ReportContext,
    { policy, acceptedFailures, acceptedFile }: GateWork,
    searchedMs: number,
    explained: GateRecords['explained'],
  ) {
    this.searchedMs = searchedMs;
    this.explained = explained;
    this.acceptedFailures = acceptedFailures;
    this.random = policy.random === undefined ? [] : searchedSystems(policy);
    this.accepted = acceptedFile.entries;
    this.context = context;
    this.assembly = new ReportAssembly(context);
    for (const { id, firstRun } of this.random) if (firstRun?.isFutile) this.assembly.concerns(id, 'intended');
  }

  add(given: GatedRun): void {
    const gated = this.withFailures(given);
    const { result, run, wallMs } = gated;
    const { plan } = result;
    this.hashes.push(planHash(JSON.stringify(plan)));
    if (result.verdict === 'passed') this.notePass(result);
    if (plan.derived?.startsWith(SPARED)) this.runsBehind++;
    const acceptance = acceptanceIn(this.acceptedFailures, run);
    const { isAccepted } = acceptance;
    const accepted = isAccepted ? this.accepted.find((each) => appliesTo(each, run)) : undefined;
    const expected = run.expected || accepted !== undefined;
    this.count(result, { ...recordOf(result), ...run, expected, ...acceptance });
    if (plan.variant === 'swarm') for (const feature of result.coverage ?? []) this.features.add(feature);
    const { length } = result.faultsSuppressed;
    if (length > 0) this.suppressed.runs++;
    this.suppressed.faults += length;
    const isOpen = run.verdict === 'failed' && !run.expected && !isAccepted;
    const symptom = isOpen ? this.symptoms.numberOf(run.signature, symptomOf(result)) : 0;
    const { bundle, again } = this.keep(gated, symptom);
    this.runs.push({ ...run, again, readBack: readBackOf(result) });
    const shown = runOfResult(result, { expected, wallMs, bundle, again });
    const row: ReportRun = {
      ...shown,
      id: `${shown.id}-${this.runs.length}`,
      reason: run.reason,
      signature: run.signature,
    };
    if (accepted !== undefined) this.notes.set(run.signature, acceptanceNote(accepted, 'accepted'));
    if (run.signature !== '') this.plans.set(row.id, plan);
    this.assembly.add(row, undefined, symptom);
    const incident = incidentOf(result);
    if (incident) this.assembly.incidents.add(row, incident, result.commands);
  }

  private count(result: RunResult, run: CountedRun): void {
    const { system } = result.plan;
    // A fault that only sets the scene must not satisfy the demand that faults take effect.
    const faultsFired = withoutSettings(result.plan, result.faultsFired).length;
    if (!this.bySystem.has(system)) this.bySystem.set(system, new RunTotals());
    for (const totals of [this.totals, this.bySystem.get(system)!]) totals.add({ ...run, faultsFired });
    this.totals.logged.offer(result);
  }

  /** The systems with a run that passed or failed. */
  get judged(): Set<string> {
    return new Set([...this.bySystem].flatMap(([id, { counts }]) => (counts.runs > counts.inconclusive ? id : [])));
  }

  /** A system for which the policy generates plans is among them even if none ran. */
  private get systemIds(): string[] {
    return [...new Set([...this.random.map(({ id }) => id), ...this.bySystem.keys()])];
  }

  private notePass({ plan, restsOn = [] }: RunResult): void {
    for (const sentence of restsOn) this.assumed.add(`${plan.system}: ${sentence}`);
  }

  private withFailures(gated: GatedRun): GatedRun {
    if (gated.run.verdict !== 'failed' || this.acceptedFailures.length === 0) return gated;
    const failures = failuresOf(systemOf(gated.result.plan), gated.result);
    return failures.length === 0 ? gated : { ...gated, run: { ...gated.run, failures } };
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
      ? `${run.scenario} ${run.signature} ${symptom} ${isAccepted(this.acceptedFailures, run)}`
      : `${run.scenario} ${run.variant} ${run.profile} ${run.verdict} ${run.reason}`;
    if ((named && !failed) || this.bundled.has(key) || this.bundled.size >= BUNDLES_MAX) return without;
    this.bundled.add(key);
    return unlessUserError(() => {
      if (isUnreliable(run))
        return { bundle: null, again: commandFor('run --plan', savePlan(this.context.reports, result.plan)) };
      const bundle = bundlePath(this.context.reports, replayed);
      const { account, recording } = this.explained[replayed.traceHash] ?? {};
      const content = { ...bundleOf(replayed, this.context.engine.versions), account };
      writeBundle(bundle, content, recording === undefined ? undefined : Buffer.from(recording, 'base64'));
      // The gate's own verdict of a run is not in its plan: such a bundle replays, but there is no failure to shrink.
      return {
        bundle: replayed.verdict === result.verdict ? bundle : null,
        again: commandFor('replay', bundle),
      };
    }, without);
  }

  evidence(): Pick<GateEvidence, 'runs' | 'severities' | 'features' | 'marks' | 'systems'> {
    const severities = new Map([...this.context.entries].map(([id, { severity }]) => [id, severity]));
    const systems = this.systemIds.map((id) => this.testedSystem(id));
    const marks = new Map(this.totals.marksIn('checkedRuns'));
    return { runs: this.runs, systems, severities, features: this.featureCount(), marks };
  }

  private testedSystem(id: string): TestedSystem {
    const totals = this.bySystem.get(id) ?? new RunTotals();
    const isRandom = this.random.some((system) => system.id === id);
    // A scenario starts its clients again and again, so they may get through although they did not in the first run.
    const hasWorkedLater =
      !isRandom && totals.exercised.result().routes.some(({ statuses }) => '2xx' in statuses || '3xx' in statuses);
    return { id, totals, isRandom, noWork: hasWorkedLater ? '' : noWorkText(systemOf(id).firstRun) };
  }

  /** What the verdict rests on. */
  restsOn(): Pick<Attestation, 'exercised' | 'firstRunErrors' | 'noticed'> {
    const ids = this.systemIds;
    const errorsOf = (id: string) =>
      (systemOf(id).firstRun?.errors ?? []).map((line) => (ids.length > 1 ? `${id}: ${line}` : line));
    const { reports, engine } = this.context;
    const { loggedErrors, ...exercised } = withLoggedErrors(this.totals, reports, engine.versions);
    const noticed = noticedIn(loggedErrors).map(noticedText);
    return { exercised, firstRunErrors: ids.flatMap(errorsOf), ...(noticed.length > 0 && { noticed }) };
  }

  attested(): Pick<Attestation, 'plans' | 'suppressed' | 'baseline' | 'runsBySystem' | 'restsOn'> {
    return {
      plans: { sha256: sha256(this.hashes.join('\n')), hashes: this.hashes },
      runsBySystem: Object.fromEntries([...this.bySystem].map(([id, { counts }]) => [id, counts.runs])),
      ...(this.assumed.size > 0 && { restsOn: [...this.assumed] }),
      suppressed: this.suppressed,
      baseline: baselineOf({ runs: this.runs, features: this.featureCount() }),
    };
  }

  /** The accepted failures that occurred, with the number of their runs, and those that no run of their scenario had. */
  acceptedSoFar(): Pick<Attestation, 'waived' | 'waivedRuns' | 'acceptedButAbsent'> {
    const runsOf = (entry: AcceptedFailure): number =>
      this.runs.filter((run) => !run.expected && appliesTo(entry, run)).length;
    const waived = this.acceptedFailures.flatMap((entry) => {
      const { scenario, signature, owner = '', reason, witness } = entry;
      const known = witness && { witness: witness.map(digestedSign) };
      return runsOf(entry) === 0 ? [] : [{ scenario, signature, owner, reason, runs: runsOf(entry), ...known }];
    });
    const absent = this.accepted.filter(
      (entry) => runsOf(entry) === 0 && this.runs.some(({ scenario }) => scenario === entry.scenario),
    );
    const { accepted } = this.totals;
    return {
      waived,
      ...(accepted > 0 && { waivedRuns: { accepted, behind: this.runsBehind } }),
      ...(absent.length > 0 && { acceptedButAbsent: absent.map(withoutSourceLine).map(keyText) }),
    };
  }

  profiles(): string[] {
    return [...new Set(this.runs.map(({ profile }) => profile))].sort();
  }

  featureCount(): number {
    return this.runs.some(({ variant }) => variant === 'swarm') ? this.features.size : -1;
  }

  /** Shows a failed run in full. It is made again unless its second run has explained it. */
  async detailOf(run: ReportRun): Promise<ReportDetail | null> {
    const plan = this.plans.get(run.id);
    if (plan === undefined || run.verdict !== 'failed') return null;
    const sent = this.explained[run.traceHash];
    const detail = sent && (shortDetail(sent, run, this.context) ?? (sent.detail && { ...sent.detail, run }));
    if (detail !== undefined) return detail;
    this.checksEndMs ??= checksEndMs(this.searchedMs);
    const explained = await explainBundled(plan, run, this.context.engine, this.checksEndMs);
    return explained && { ...explained.detail, run };
  }
}
