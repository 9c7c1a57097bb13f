/** Asks a worker to record and explain a new failure in the run that repeats it. `fuzz` and `gate` share this. */
import type { Versions } from '../campaign/bundles/versions.ts';
import type { PoolRun } from '../campaign/pool.ts';
import { RECORDING_FACTOR } from '../campaign/time-limit.ts';
import { narrowSignatureOf } from '../campaign/waivers.ts';
import type { ExplainRequest } from '../campaign/worker-protocol.ts';
import { isBuiltIn, systemOf } from '../engine/systems/known.ts';
import { DETAILS_MAX } from '../report/model.ts';
import { checksEndMs } from './explained.ts';
import type { SentExplanation } from './explaining-run.ts';

export class ExplainRequests {
  private readonly versions: Versions;
  private readonly asked = new Set<string>();
  private checksMs = 0;
  private recordingsMs = 0;

  constructor(versions: Versions) {
    this.versions = versions;
  }

  /**
   * All explanations get a share of `searchMs`, which is how long the whole search is expected to take. Every failure is
   * recorded, and its checks get what is left.
   */
  of({ result, wallMs }: PoolRun, searchMs: number): ExplainRequest | undefined {
    const name = narrowSignatureOf(result);
    // A model's run takes milliseconds, so it is explained at the end.
    if (isBuiltIn(result.plan.system) || (!this.asked.has(name) && this.asked.size >= DETAILS_MAX)) return undefined;
    this.asked.add(name);
    const endMs = Math.max(checksEndMs(searchMs) - this.recordingsMs, checksEndMs(0));
    const checksMs = endMs - performance.now() - this.checksMs;
    const { digest, environment, heads, firstRun } = systemOf(result.plan.system);
    const shown = {
      ...(digest && { digest }),
      ...(environment && { environment }),
      ...(heads && { heads }),
      ...(firstRun && { firstRun }),
    };
    const allowedMs = RECORDING_FACTOR * wallMs + checksMs;
    return { traceHash: result.traceHash, versions: this.versions, shown, allowedMs };
  }

  answered(sent: unknown): SentExplanation {
    const explanation = sent as SentExplanation;
    this.checksMs += explanation.checksMs;
    this.recordingsMs += explanation.recordingMs;
    return explanation;
  }
}
