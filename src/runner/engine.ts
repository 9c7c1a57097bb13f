import type { Versions } from '../campaign/storage/bundles/versions.ts';
import type { RunPlanFunction } from '../campaign/workers/worker-protocol.ts';
import type { ScenarioPages } from '../report/scenarios/pages.ts';
import type { ScenarioSource } from '../scenarios/selection/scenario-source.ts';

/** Everything that a command needs from the layers below; loaded when a command first asks for it. */
export interface Engine {
  readonly versions: Versions;
  /** When the command began, by `performance.now()`. */
  readonly beganMs?: number;
  /** Entry of a worker process. */
  readonly worker: URL;
  /** Wall time after which a run in a worker is killed and repeated. */
  readonly watchdogMs: number;
  source(): Promise<ScenarioSource>;
  /** The pages of the scenarios. Without them a command writes no HTML report of its own. */
  pages?(): Promise<ScenarioPages>;
  runPlan(): Promise<RunPlanFunction>;
  /** A seed that nobody chose. Entropy enters here and nowhere else. */
  entropy(): number;
}
