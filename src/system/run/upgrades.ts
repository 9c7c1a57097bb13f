import type { Engine } from '../../engine/engine.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { MS } from '../../sim/time.ts';
import { kubeletOf } from '../pods/kubelet.ts';

/** How often a rolling upgrade looks whether it may go on. */
const UPGRADE_STEP_US = 100 * MS;

export interface Upgrade {
  readonly host: number;
  readonly unit: Unit;
  readonly image: Image;
  /** The last life of the old program, once that has been told to stop. */
  lastLife?: number;
}

/**
 * Takes the next program when the one before it runs again. Each upgrade leaves the list when it is done. A set of pods is
 * upgraded from its highest ordinal down, and each pod must be ready before the next is deleted.
 */
export function upgradeInTurn(engine: Engine, upgrades: Upgrade[], kernels: readonly Kernel[]): void {
  const setOf = (upgrade: Upgrade | undefined): string | undefined =>
    kubeletOf(upgrade && kernels[upgrade.host])?.spec.set?.name;
  const set = setOf(upgrades[0]);
  const next = set === undefined ? upgrades[0] : upgrades.findLast((each) => setOf(each) === set);
  if (next === undefined) return;
  const { unit, host } = next;
  const machine = engine.world.machines[host]!;
  const kubelet = kubeletOf(kernels[host]);
  if (next.lastLife === undefined && machine.isUp && !machine.paused) {
    next.lastLife = unit.lives;
    if (kubelet === undefined) unit.image = next.image;
    else kubelet.nextImage = next.image;
    machine.act(() => kernels[host]?.replace(unit));
  } else if (unit.lives > (next.lastLife ?? Infinity) && kubelet?.isAvailable !== false)
    upgrades.splice(upgrades.indexOf(next), 1);
  engine.appoint(engine.world.nowUs + UPGRADE_STEP_US, () => upgradeInTurn(engine, upgrades, kernels));
}
