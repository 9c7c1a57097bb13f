import { asBuilt } from '../../campaign/as-built.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { ScenarioPlaces } from '../../scenarios/selection/scenario-source.ts';
import { engineWith } from './engine.ts';

/** The engine of the real command. */
export function ownEngine(
  versions: Versions,
  places?: ScenarioPlaces,
  tell?: (text: string) => void,
): ReturnType<typeof engineWith> {
  return engineWith(asBuilt(new URL('./worker-entry.ts', import.meta.url)), versions, places, tell);
}
