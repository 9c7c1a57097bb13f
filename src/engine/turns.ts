import type { Turn } from '../plan/plan.ts';
import type { Engine } from './engine.ts';

/** Ends all faults and changes the seed. Nothing reads a turn earlier, so until then the run is that of the plan without it. */
export function takeTurn(engine: Engine, { seed }: Turn): void {
  const { plan, world, nemesis } = engine;
  world.leaveSharedBoot(seed, world.rarities);
  nemesis.callOff(plan.faults.map(({ label }) => label));
  for (const { fault } of [...nemesis.inForce]) engine.mend(fault.label);
}
