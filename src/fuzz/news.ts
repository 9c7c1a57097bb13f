/** What happens to a new failure while a campaign goes on: it is printed and saved, and then explained by its second run. */

import type { Accepted } from '../campaign/accepted.ts';
import { bundleOf } from '../campaign/bundles/bundle.ts';
import type { Versions } from '../campaign/bundles/versions.ts';
import type { FailureNews } from '../campaign/coordinator.ts';
import type { PoolRun } from '../campaign/pool.ts';
import type { CampaignStore } from '../campaign/store/campaign-store.ts';
import { RECORDING_FACTOR } from '../campaign/time-limit.ts';
import { failuresOf, narrowSignatureOf } from '../campaign/waivers.ts';
import type { ExplainRequest } from '../campaign/worker-protocol.ts';
import { isBuiltIn, systemOf } from '../engine/systems/known.ts';
import { isExpected } from '../plan/expected.ts';
import type { RunResult } from '../plan/result.ts';
import { DETAILS_MAX } from '../report/model.ts';
import type { TextOutput } from '../report/text-output.ts';
import { checksEndMs } from '../results/explained.ts';
import type { SentExplanation } from '../results/explaining-run.ts';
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
  private readonly asked = new Set<string>();
  private readonly beganMs = performance.now();
  private spentMs = 0;

  /** `runsPerJob` lets a campaign without a limit of time guess how long it will take. */
  constructor(setting: Setting, id: number, runsPerJob: number) {
    this.setting = setting;
    this.id = id;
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

  found({ result, wallMs }: PoolRun): ExplainRequest | undefined {
    const { bundles, versions, endsMs } = this.setting;
    const name = narrowSignatureOf(result);
    const isOpen = this.isOpen(result);
    // The report shows the run with the lowest index, which may end later. There may be no time to make it again.
    if (isOpen && this.printed.has(name) && (Number.isFinite(endsMs) || !isBuiltIn(result.plan.system)))
      bundles.save(result);
    this.tell(result);
    // A model's run takes milliseconds, so it is explained at the end.
    if (isBuiltIn(result.plan.system) || (!this.asked.has(name) && this.asked.size >= DETAILS_MAX)) return undefined;
    this.asked.add(name);
    const isTimed = Number.isFinite(endsMs);
    const searchMs = isTimed ? endsMs - this.beganMs : wallMs * this.runsPerJob;
    const checksMs = checksEndMs(searchMs) - performance.now() - this.spentMs;
    const allowedMs = isOpen ? RECORDING_FACTOR * wallMs + checksMs : 0;
    const endsAtMs = Date.now() + endsMs - performance.now();
    const { digest, environment, heads, firstRun } = systemOf(result.plan.system);
    const shown = {
      ...(digest && { digest }),
      ...(environment && { environment }),
      ...(heads && { heads }),
      ...(firstRun && { firstRun }),
    };
    return { traceHash: result.traceHash, versions, shown, allowedMs, ...(isTimed && { endsAtMs }) };
  }

  explained(index: number, first: PoolRun, sent: unknown): void {
    const { detail, account, recording, checksMs } = sent as SentExplanation;
    this.spentMs += checksMs;
    const bundle = { ...bundleOf(first.result, this.setting.versions), account };
    this.setting.store.setExplained(this.id, index, { detail, bundle });
    if (this.isOpen(first.result))
      this.setting.bundles.keep(bundle, recording ? Buffer.from(recording, 'base64') : undefined);
  }

  private isOpen(result: RunResult): boolean {
    return !isExpected(result) && !this.setting.accepted.coversAll(failuresOf(systemOf(result.plan.system), result));
  }
}
