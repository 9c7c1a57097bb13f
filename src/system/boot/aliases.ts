import type { Installation } from '../../programs/supervisor/kernel.ts';
import type { World } from '../../sim/world.ts';

/** The host of the container that also goes by this name. Of several, it is the first that is up. */
export function hostWithAlias(world: World, installations: readonly Installation[], name: string): number | undefined {
  if (world.machine(name) !== null) return undefined;
  const named = world.machines.filter(({ id }) =>
    installations[id]?.units[0]?.image.commands?.container?.names.includes(name),
  );
  return (named.find(({ isUp }) => isUp) ?? named[0])?.id;
}
