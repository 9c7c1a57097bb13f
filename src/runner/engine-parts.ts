import { randomInt } from 'node:crypto';
import type { Versions } from '../campaign/storage/bundles/versions.ts';
import type { ScenarioPages } from '../report/scenarios/pages.ts';
import type { ScenarioPlaces } from '../scenarios/selection/scenario-source.ts';
import { SEED_MAX } from '../scenarios/selection/select.ts';
import type { Shelf } from '../scenarios/selection/shelf.ts';
import type { Engine } from './engine.ts';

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
    (read ??= import('../scenarios/selection/shelf.ts').then(({ readShelf }) => readShelf(places, tell)));
  return {
    versions,
    beganMs: performance.now(),
    worker,
    watchdogMs: WATCHDOG_MS,
    source: async () =>
      (await import('../scenarios/selection/own-scenarios.ts')).ownScenarios(
        await shelf(),
        places.folder !== undefined,
      ),
    pages: async () => (await import('../report/scenarios/pages.ts')).ownPages(await shelf()),
    runPlan: async () => (await import('../scenarios/run.ts')).runPlan,
    entropy: () => randomInt(SEED_MAX + 1),
  };
}
