import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { ScenarioPlaces } from '../../scenarios/selection/scenario-source.ts';
import { engineWith } from './engine.ts';

/** Compiled in `dist`, as written under a test. */
function workerEntry(): URL {
  const entry = new URL('./worker-entry.ts', import.meta.url);
  if (import.meta.url.endsWith('.js')) entry.pathname = entry.pathname.replace(/\.ts$/, '.js');
  return entry;
}

/** The engine of the real command. */
export function ownEngine(
  versions: Versions,
  places?: ScenarioPlaces,
  tell?: (text: string) => void,
): ReturnType<typeof engineWith> {
  return engineWith(workerEntry(), versions, places, tell);
}
