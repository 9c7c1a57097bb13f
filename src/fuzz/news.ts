/** What happens to a new failure while a campaign goes on: it is printed and saved, and then explained by its second run. */

import type { Accepted } from '../campaign/accepted.ts';
import { bundleOf } from '../campaign/bundles/bundle.ts';
import type { Versions } from '../campaign/bundles/versions.ts';
import type { FailureNews } from '../campaign/coordinator.ts';
import type { PoolRun } from '../campaign/pool.ts';
import type { CampaignStore } from '../campaign/store/campaign-store.ts';
import { failuresOf, narrowSignatureOf } from '../campaign/waivers.ts';
import type { ExplainRequest } from '../campaign/worker-protocol.ts';
import { isBuiltIn, systemOf } from '../engine/systems/known.ts';
import { isExpected } from '../plan/expected.ts';
import type { RunResult } from '../plan/result.ts';
import type { TextOutput } from '../report/text-output.ts';
import { ExplainRequests } from '../results/explain-requests.ts';
import { foundText } from '../results/found-failure.ts';
import type { FuzzBundles } from './bundles.ts';

interface Setting {
  readonly out: TextOutput;
  readonly store: CampaignStore;
  readonly bundles: FuzzBundles;
  readonly accepted: Accepted;
  readonly versions: Versions;
  /** When the limit of time ends the campaign, by `performance.now()`. */
  readonly endsMs: number;
}

export class FuzzNews implements FailureNews {
  private readonly setting: Setting;
  private readonly id: number;
  private readonly runsPerJob: number;
  private readonly printed = new Set<string>();
  private readonly requests: ExplainRequests;
  private readonly beganMs = performance.now();

  /** `runsPerJob` lets a campaign without a limit of time guess how long it will take. */
  constructor(setting: Setting, id: number, runsPerJob: number) {
    this.setting = setting;
    this.id = id;
    this.requests = new ExplainRequests(setting.versions);
    this.runsPerJob = runsPerJob;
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

  found(run: PoolRun): ExplainRequest | undefined {
    const { result, wallMs } = run;
    const { bundles, endsMs } = this.setting;
    const name = narrowSignatureOf(result);
    const isOpen = this.isOpen(result);
    // The report shows the run with the lowest index, which may end later. There may be no time to make it again.
    if (isOpen && this.printed.has(name) && (Number.isFinite(endsMs) || !isBuiltIn(result.plan.system)))
      bundles.save(result);
    this.tell(result);
    const isTimed = Number.isFinite(endsMs);
    const request = this.requests.of(run, isTimed ? endsMs - this.beganMs : wallMs * this.runsPerJob);
    const endsAtMs = Date.now() + endsMs - performance.now();
    return request && { ...request, ...(!isOpen && { allowedMs: 0 }), ...(isTimed && { endsAtMs }) };
  }

  explained(index: number, first: PoolRun, sent: unknown): void {
    const { detail, account, recording } = this.requests.answered(sent);
    const bundle = { ...bundleOf(first.result, this.setting.versions), account };
    this.setting.store.setExplained(this.id, index, { detail, bundle });
    if (this.isOpen(first.result))
      this.setting.bundles.keep(bundle, recording ? Buffer.from(recording, 'base64') : undefined);
  }

  private isOpen(result: RunResult): boolean {
    return !isExpected(result) && !this.setting.accepted.coversAll(failuresOf(systemOf(result.plan.system), result));
  }
}
