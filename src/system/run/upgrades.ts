import type { Engine } from '../../engine/engine.ts';
import type { Image } from '../../node/realm/image.ts';
import { MS } from '../../sim/time.ts';
import type { Kernel } from '../../supervisor/kernel.ts';
import type { Unit } from '../../supervisor/unit.ts';

/** How often a rolling upgrade looks whether it may go on. */
const UPGRADE_STEP_US = 100 * MS;

export interface Upgrade {
  readonly host: number;
  readonly unit: Unit;
  readonly image: Image;
  /** The last life of the old program, once that has been told to stop. */
  lastLife?: number;
}

/** Takes the next program when the one before it runs again. Each upgrade leaves the list when it is done. */
export function upgradeInTurn(engine: Engine, upgrades: Upgrade[], kernels: readonly Kernel[]): void {
  const [next] = upgrades;
  if (next === undefined) return;
  const { unit, host } = next;
  const machine = engine.world.machines[host]!;
  if (next.lastLife === undefined && machine.isUp && !machine.paused) {
    next.lastLife = unit.lives;
    unit.image = next.image;
    machine.act(() => kernels[host]?.replace(unit));
  } else if (unit.lives > (next.lastLife ?? Infinity)) upgrades.shift();
  engine.appoint(engine.world.nowUs + UPGRADE_STEP_US, () => upgradeInTurn(engine, upgrades, kernels));
}
