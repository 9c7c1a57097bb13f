/** The files of /dev/shm are kept on the simulated disk. On Linux they are in memory, so a power loss must take them. */
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { World } from '../../sim/world.ts';
import type { Compiled } from '../programs/compiled.ts';

const FOLDER = '/dev/shm/';

/** A container empties that folder itself. The files of the definition stay, as if a boot script had put them there. */
export function emptySharedMemory(world: World, { disk }: Machine, programs: readonly Compiled[]): void {
  if (programs.some(({ image }) => image.commands?.container)) return;
  const isGiven = (name: string): boolean =>
    programs.some(({ given }) => given.some(([path]) => name === path || name === `${path}/`));
  const names = disk.files().filter((name) => name.startsWith(FOLDER) && name !== FOLDER && !isGiven(name));
  for (const name of names.sort().reverse()) disk.removeFile(name);
  if (names.length > 0) factsIn(world).flags.add('hasLostSharedMemory');
}
