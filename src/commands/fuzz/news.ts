/** What happens to a new failure while a campaign goes on: it is printed and saved, and then recorded by its second run. */

import type { Accepted } from '../../campaign/known-failures/accepted.ts';
import { symptomOf } from '../../campaign/known-failures/symptoms.ts';
import { failuresOf, narrowSignatureOf } from '../../campaign/known-failures/waivers.ts';
import type { FailureNews } from '../../campaign/search/coordinator.ts';
import { bundleOf } from '../../campaign/storage/bundles/bundle.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import { GRACE_MS, RECORDING_FACTOR } from '../../campaign/time-limit.ts';
import type { PoolRun } from '../../campaign/workers/pool.ts';
import type { ExplainRequest } from '../../campaign/workers/worker-protocol.ts';
import { isBuiltIn, systemOf } from '../../engine/systems/known.ts';
import { isExpected } from '../../plan/expected.ts';
import type { RunResult } from '../../plan/result.ts';
import { DETAILS_MAX } from '../../report/model.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { ExplainRequests } from '../runner/explain-requests.ts';
import { EXPLAINING_SHARE, explainingMs } from '../runner/explaining-time.ts';
import { foundText } from '../runner/found-failure.ts';
import { SHRINKING_RUNS_MAX } from '../runner/handed-over.ts';
import type { FuzzBundles } from './bundles.ts';

interface Setting {
  readonly out: TextOutput;
  readonly store: CampaignStore;
  readonly bundles: FuzzBundles;
  readonly accepted: Accepted;
  readonly versions: Versions;
  /** When the limit of time ends the campaign, by `performance.now()`. */
  readonly endsMs: number;
  readonly beganMs: number;
  readonly jobs: number;
}

/** Only the first new failure may use more of the share for its original's recording. The rest is kept for shrinking. */
const PART_OF_ORIGINALS = 1 / 3;

export class FuzzNews implements FailureNews {
  private readonly setting: Setting;
  private readonly id: number;
  private readonly printed = new Set<string>();
  readonly requests: ExplainRequests;
  /** The runs from which shrinking may begin, by their hashes. */
  private readonly firsts = new Map<string, Pick<PoolRun, 'result' | 'faultsInForce'>>();
  /** By symptom: the time that its hand-over can use. */
  private readonly wantedMs = new Map<string, number>();
  private hasAskedForFirst = false;

  constructor(setting: Setting, id: number) {
    this.setting = setting;
    this.id = id;
    this.requests = new ExplainRequests(setting.versions);
  }

  /** A search with a limit of time ends early enough to shrink the failures that it has found. */
  get searchEndsMs(): number {
    const { beganMs, endsMs, jobs } = this.setting;
    const wanted = [...this.wantedMs.values()];
    const wantedMs = Math.max(...wanted, wanted.reduce((sum, each) => sum + each, 0) / jobs);
    const leftMs = EXPLAINING_SHARE * (endsMs - beganMs) - this.requests.usedMs / jobs;
    return endsMs - Math.max(0, Math.min(wantedMs, leftMs));
  }

  /** The end of a hand-over that begins now. */
  get handOverEndsMs(): number {
    const { beganMs, endsMs, jobs } = this.setting;
    const nowMs = performance.now();
    return Math.min(endsMs + GRACE_MS / 2, nowMs + explainingMs(nowMs - beganMs, this.requests.usedMs / jobs));
  }

  shrinkRequest({ planJson, traceHash, wallMs }: RunRow, allowedMs: number): ExplainRequest {
    const request = this.requests.within({ plan: JSON.parse(planJson), traceHash }, allowedMs);
    const recordingMs = Math.max(RECORDING_FACTOR, this.requests.recordingFactor) * wallMs;
    return { ...request, endsAtMs: Date.now() + allowedMs, shrink: { recordingMs, first: this.firsts.get(traceHash) } };
  }

  get printedSignatures(): string[] {
    return [...this.printed];
  }

  /** Saves and prints the first failure of each signature, unless it is expected or accepted. */
  tell(result: RunResult): void {
    const { out, bundles } = this.setting;
    const signature = narrowSignatureOf(result);
    if (!this.isOpen(result) || this.printed.has(signature)) return;
    this.printed.add(signature);
    out.stderr(foundText(result, bundles.save(result)));
  }

  heard(run: PoolRun): void {
    this.requests.heard(run);
  }

  found(run: PoolRun): ExplainRequest | undefined {
    const { result, wallMs, faultsInForce = [] } = run;
    const { bundles, beganMs, endsMs, jobs } = this.setting;
    const name = narrowSignatureOf(result);
    const isOpen = this.isOpen(result);
    const isFirst = isOpen && !this.printed.has(name) && !this.hasAskedForFirst;
    this.hasAskedForFirst ||= isFirst;
    // The report shows the run with the lowest index, which may end later. There may be no time to make it again.
    if (isOpen && this.printed.has(name) && (Number.isFinite(endsMs) || !isBuiltIn(result.plan.system)))
      bundles.save(result);
    this.tell(result);
    if (isOpen && !isBuiltIn(result.plan.system) && this.wantedMs.size < DETAILS_MAX) {
      this.firsts.set(result.traceHash, { result, faultsInForce });
      this.wantedMs.set(name + symptomOf(result), SHRINKING_RUNS_MAX * wallMs);
    }
    const part = isFirst ? 1 : PART_OF_ORIGINALS;
    const request = this.requests.of(run, part * jobs * (performance.now() - beganMs));
    // The checks come after shrinking, so that the search does not wait for them.
    return request && { ...request, allowedMs: 0 };
  }

  explained(index: number, first: PoolRun, sent: unknown): void {
    const { detail, account, recording } = this.requests.answered(sent, first);
    const bundle = { ...bundleOf(first.result, this.setting.versions), account };
    this.setting.store.setExplained(this.id, index, { detail, bundle });
    if (this.isOpen(first.result))
      this.setting.bundles.keep({ bundle }, recording ? Buffer.from(recording, 'base64') : undefined);
  }

  private isOpen(result: RunResult): boolean {
    return !isExpected(result) && !this.setting.accepted.coversAll(failuresOf(systemOf(result.plan.system), result));
  }
}
