/** A pod whose images are loaded. */
import type { Commands, Surroundings } from '../../programs/linux/surroundings.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import type { Pod } from '../definition/pods.ts';

export interface CompiledPod {
  readonly spec: Pod;
  /** Those of its init containers and sidecars, by their names. */
  readonly commands: ReadonlyMap<string, PodCommands>;
  /** Where a named volume is on the disk. */
  foldersOf(volume: string): string[];
  /** Empties the volumes that last only for a pod, or only those that last for a boot, and applies `fsGroup`. */
  mountVolumes(host: Surroundings, isNewPod: boolean): void;
}

export interface PodCommands extends Commands {
  /** Only the main container has it. */
  readonly pod?: CompiledPod;
  /** The others have their files elsewhere on the disk. This gives the path in their image. */
  seenAt?(stored: string): string | undefined;
}

export const podIn = (image: Image | undefined): CompiledPod | undefined =>
  (image?.commands as PodCommands | undefined)?.pod;
