import { DOMAIN, mix2 } from '../../sim/mix.ts';
import type { World } from '../../sim/world.ts';

/** By world, how often its programs have called `sharedRandom`. */
const sharedDraws = new WeakMap<object, number>();

export function sharedDraw(world: World): number | undefined {
  if (world.salt === 0) return undefined;
  sharedDraws.set(world, (sharedDraws.get(world) ?? 0) + 1);
  return mix2(0, DOMAIN.program, 1, sharedDraws.get(world)!);
}
