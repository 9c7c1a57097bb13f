import { diskOf } from '../plan/hardware.ts';
import type { RunPlan } from '../plan/plan.ts';
import { PERFECT_CLOCK } from '../sim/clock.ts';
import { type MachineSpec, World, type WorldOptions } from '../sim/world.ts';
import { sharedBootOf } from './shared-boot.ts';

/** A host by its name, and the program that it runs. */
export type HostProgram = Pick<MachineSpec, 'name' | 'factory'>;

/** The world of a plan: these hosts, each with the disk and the clock that the plan gives it. */
export function worldOf(
  plan: RunPlan,
  { recording, logging, decisions = null }: Pick<WorldOptions, 'recording' | 'logging' | 'decisions'>,
  hosts: readonly HostProgram[],
  unit = plan.system,
): World {
  const { clock, scheduling = null } = plan;
  const boot = sharedBootOf(plan);
  const machines = hosts.map((host, id) => ({
    ...host,
    disk: diskOf(plan, id),
    clock: { ...PERFECT_CLOCK, driftPpm: clock.driftPpm[id] ?? 0, wallOffsetUs: clock.wallOffsetUs[id] ?? 0 },
  }));
  return new World({
    seed: boot?.seed ?? plan.seed,
    recording,
    logging,
    rarities: plan.rarities && boot === undefined,
    decisions,
    scheduling,
    machines,
    unit,
    link: plan.network,
  });
}
