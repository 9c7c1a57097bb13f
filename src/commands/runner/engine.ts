import { randomInt } from 'node:crypto';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { ScenarioPages } from '../../report/scenarios/pages.ts';
import type { ScenarioPlaces, ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import { SEED_MAX } from '../../scenarios/selection/select.ts';
import type { Shelf } from '../../scenarios/selection/shelf.ts';

/** Everything that a command needs from the layers below; loaded when a command first asks for it. */
export interface Engine {
  readonly versions: Versions;
  /** When the command began, by `performance.now()`. */
  readonly beganMs?: number;
  /** Entry of a worker process. */
  readonly worker: URL;
  /** Wall time after which a run in a worker is killed and repeated. */
  readonly watchdogMs: number;
  readonly places?: ScenarioPlaces;
  source(): Promise<ScenarioSource>;
  /** The pages of the scenarios. Without them a command writes no HTML report of its own. */
  pages?(): Promise<ScenarioPages>;
  runPlan(): Promise<RunPlanFunction>;
  /** A seed that nobody chose. Entropy enters here and nowhere else. */
  entropy(): number;
}

/** A run that takes longer is killed and repeated alone (R21). No honest run of ours takes a tenth of it. */
const WATCHDOG_MS = 120_000;

/** An engine whose workers have this entry. Each part is loaded when a command asks for it. */
export function engineWith(
  worker: URL,
  versions: Versions,
  places: ScenarioPlaces = {},
  tell: (text: string) => void = () => {},
): Engine & { pages(): Promise<ScenarioPages> } {
  let read: Promise<Shelf> | undefined;
  const shelf = () =>
    (read ??= import('../../scenarios/selection/shelf.ts').then(({ readShelf }) => readShelf(places, tell)));
  return {
    versions,
    beganMs: performance.now(),
    worker,
    watchdogMs: WATCHDOG_MS,
    places,
    async source() {
      const { ownScenarios, prepareClustersOf } = await import('../../scenarios/selection/own-scenarios.ts');
      await prepareClustersOf(await shelf(), places.named);
      return ownScenarios(await shelf(), places.folder !== undefined);
    },
    pages: async () => (await import('../../report/scenarios/pages.ts')).ownPages(await shelf()),
    runPlan: async () => (await import('../../scenarios/selection/run-any.ts')).runPlan,
    entropy: () => randomInt(SEED_MAX + 1),
  };
}
