/** What happens to a new failure while a campaign goes on: it is printed and saved, and then confirmed and recorded. */

import type { Accepted } from '../../campaign/known-failures/accepted.ts';
import { failuresOf, narrowSignatureOf } from '../../campaign/known-failures/failure-key.ts';
import { symptomOf } from '../../campaign/known-failures/symptoms.ts';
import type { Triage } from '../../campaign/known-failures/triage.ts';
import type { FailureNews } from '../../campaign/search/coordinator.ts';
import { bundleOf } from '../../campaign/storage/bundles/bundle.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import { GRACE_MS, RECORDING_FACTOR } from '../../campaign/time-limit.ts';
import { isCostly } from '../../campaign/workers/first-steps.ts';
import type { PoolRun } from '../../campaign/workers/pool.ts';
import type { ExplainRequest } from '../../campaign/workers/worker-protocol.ts';
import { isBuiltIn, systemOf } from '../../engine/systems/known.ts';
import { isExpected } from '../../plan/expected.ts';
import type { RunResult } from '../../plan/result.ts';
import { SHRINKING_RUNS_MAX } from '../../plan/shrinking.ts';
import { faultsInSteps } from '../../report/explanation.ts';
import { DETAILS_MAX } from '../../report/model.ts';
import { isRecorded } from '../../report/recording/trace-of-run.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { ExplainRequests } from '../runner/explain-requests.ts';
import { EXPLAINING_MS_MIN, EXPLAINING_SHARE, explainingMs } from '../runner/explaining-time.ts';
import { foundText, showStepsEarly } from '../runner/found-failure.ts';
import { CUTTING_RUNS, type HandedOver, recordingIn, type SentSteps, type Shrinkage } from '../runner/handed-over.ts';
import type { FuzzBundles } from './bundles.ts';

interface Setting {
  readonly out: TextOutput;
  readonly store: CampaignStore;
  readonly bundles: FuzzBundles;
  readonly accepted: Accepted;
  readonly triage: Triage;
  readonly versions: Versions;
  /** When the limit of time ends the campaign, by `performance.now()`. */
  readonly endsMs: number;
  readonly beganMs: number;
  readonly jobs: number;
  /** The command ends with the screen of its first failure, which is therefore neither cut short nor shown twice. */
  readonly failFast?: boolean | undefined;
}

export class FuzzNews implements FailureNews {
  private readonly setting: Setting;
  private readonly id: number;
  private readonly printed = new Set<string>();
  readonly requests: ExplainRequests;
  /** The runs from which shrinking may begin, by their hashes. */
  private readonly firsts = new Map<string, Pick<PoolRun, 'result' | 'faultsInForce'>>();
  /** By symptom: the time of its run, or 0 if the campaign sets no time aside for it. */
  private readonly runMs = new Map<string, number>();
  /** The symptoms that have had their big cuts. */
  private readonly cut = new Set<string>();
  /** Whether a failure that is not accepted has its steps. */
  hasExplained = false;
  private longestFailureMs = 0;
  /** The time of the start, and each worker's part of the runs that only check that runs repeat. */
  private overheadMs: number;

  constructor(setting: Setting, id: number) {
    this.setting = setting;
    this.id = id;
    this.requests = new ExplainRequests(setting.versions);
    this.overheadMs = performance.now() - setting.beganMs;
  }

  /** A search with a limit of time ends early enough to shrink the failures that it has found, and to explain one more. */
  get searchEndsMs(): number {
    const { beganMs, endsMs, jobs } = this.setting;
    const { usedMs, repeatingMs, recordingFactor } = this.requests;
    const shareMs = EXPLAINING_SHARE * (endsMs - beganMs);
    const unusedMs = shareMs - (usedMs + repeatingMs) / jobs;
    // Shrinking pays for the overhead, so that the search keeps its share. A short command would then shrink nothing.
    const freeMs = Math.max(unusedMs - this.overheadMs, Math.min(unusedMs, EXPLAINING_MS_MIN));
    const shrinkingMs = Math.min(SHRINKING_RUNS_MAX * this.oneRunEachMs([...this.runMs.keys()]), freeMs);
    const lastStepsMs = Math.min(shareMs, (1 + recordingFactor) * this.longestFailureMs - GRACE_MS);
    return endsMs - Math.max(0, shrinkingMs, lastStepsMs);
  }

  /** The end of a hand-over that begins now. */
  get handOverEndsMs(): number {
    const { beganMs, endsMs, jobs } = this.setting;
    const nowMs = performance.now();
    const shareMs = explainingMs(nowMs - beganMs, this.requests.usedMs / jobs, this.requests.leastMs);
    const uncut = [...this.runMs.keys()].filter((symptom) => !this.cut.has(symptom));
    return Math.min(endsMs + GRACE_MS / 2, nowMs + Math.max(shareMs, CUTTING_RUNS * this.oneRunEachMs(uncut)));
  }

  /** How long the workers need to run each of these failures once. */
  private oneRunEachMs(symptoms: readonly string[]): number {
    const times = symptoms.map((symptom) => this.runMs.get(symptom)!);
    return Math.max(...times, times.reduce((sum, each) => sum + each, 0) / this.setting.jobs);
  }

  shrinkRequest({ index, planJson, traceHash, wallMs }: RunRow, allowedMs: number): ExplainRequest {
    const request = this.requests.within({ plan: JSON.parse(planJson), traceHash }, allowedMs);
    const recordingMs = Math.max(RECORDING_FACTOR, this.requests.recordingFactor) * wallMs;
    const inSteps = faultsInSteps(this.setting.store.explained<HandedOver>(this.id, index)?.detail?.explanation);
    const shrink = { recordingMs, first: this.firsts.get(traceHash), inSteps };
    return { ...request, endsAtMs: Date.now() + allowedMs, shrink };
  }

  get printedSignatures(): string[] {
    return [...this.printed];
  }

  /** Saves and prints the first failure of each signature, unless it is expected or accepted. */
  tell(result: RunResult): void {
    const { out, bundles, failFast } = this.setting;
    const signature = narrowSignatureOf(result);
    if (!this.isOpen(result) || this.printed.has(signature)) return;
    this.printed.add(signature);
    out.stderr(foundText(out, result, bundles.save(result)));
    if (!failFast) showStepsEarly(out, result);
  }

  heard(run: PoolRun): void {
    this.requests.heard(run);
    // The next new failure may be as long as one that has only come again.
    if (run.result.verdict === 'failed' && !isBuiltIn(run.result.plan.system))
      this.longestFailureMs = Math.max(this.longestFailureMs, run.wallMs);
  }

  sampled({ wallMs }: PoolRun): void {
    this.overheadMs += wallMs / this.setting.jobs;
  }

  found(run: PoolRun): ExplainRequest | undefined {
    const { result, wallMs, faultsInForce = [] } = run;
    const { bundles, endsMs, failFast } = this.setting;
    const name = narrowSignatureOf(result);
    const isOpen = this.isOpen(result);
    // The report shows the run with the lowest index, which may end later. There may be no time to make it again.
    if (isOpen && this.printed.has(name) && (Number.isFinite(endsMs) || !isBuiltIn(result.plan.system)))
      bundles.save(result);
    this.tell(result);
    if (isOpen && !isBuiltIn(result.plan.system) && this.runMs.size < DETAILS_MAX) {
      this.firsts.set(result.traceHash, { result, faultsInForce });
      this.runMs.set(name + symptomOf(result), wallMs);
      this.longestFailureMs = Math.max(this.longestFailureMs, wallMs);
    }
    // Where only a plain run would end in time, confirming the failure matters more than its steps.
    const leftMs = endsMs + GRACE_MS - performance.now();
    const request = this.requests.recordingFactor * wallMs > leftMs ? undefined : this.requests.of(run, 0);
    const hasRoom = (CUTTING_RUNS + 1 + this.requests.recordingFactor) * wallMs <= leftMs;
    // A cheap failure of Node programs is shrunk within seconds after the search, and cutting it now would only add a recorded run.
    const isWorthCutting = isCostly(result) || isRecorded(result.plan);
    const isCut = request !== undefined && isOpen && !failFast && hasRoom && isWorthCutting;
    if (isCut) this.cut.add(name + symptomOf(result));
    const cut = isCut ? { first: { result, faultsInForce }, forMs: CUTTING_RUNS * wallMs } : undefined;
    // The checks come after shrinking, so that the search does not wait for them.
    return request && { ...request, allowedMs: 0, cut };
  }

  explained(index: number, first: PoolRun, sent: unknown): void {
    const { store, bundles, versions } = this.setting;
    const { short, ...whole } = this.requests.answered(sent, first);
    const handedOf = (result: RunResult, { detail, account }: Partial<SentSteps>, shrunk?: Shrinkage): HandedOver => ({
      detail,
      bundle: { ...bundleOf(result, versions), account },
      shrunk,
    });
    const original = handedOf(first.result, whole);
    const shortest = short ? handedOf(short.result, short, short.shrunk) : original;
    store.setExplained(this.id, index, shortest);
    if (!this.isOpen(first.result)) return;
    this.hasExplained = true;
    if (whole.detail) bundles.keep(original, recordingIn(whole));
    if (short) bundles.keep(shortest, recordingIn(short));
    // The search gives up no time for a failure that an earlier campaign has had.
    const name = narrowSignatureOf(first.result);
    if (this.setting.triage.signatures().some((row) => row.signature === name && row.triage.seen === 'earlier'))
      this.runMs.set(name + symptomOf(first.result), 0);
  }

  private isOpen(result: RunResult): boolean {
    return !isExpected(result) && !this.setting.accepted.coversAll(failuresOf(systemOf(result.plan), result));
  }
}
