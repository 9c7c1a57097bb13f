import type { Engine } from './engine.ts';

/**
 * The time daemons of a scenario's hosts: each asks its server at its own interval and slews the wall clock, as long as
 * it runs and the server answers. Random plans go without: there clock faults last as long as the plan says.
 */
export function startTimeDaemons(engine: Engine): void {
  const { machines } = engine.world;
  for (const machine of machines) {
    const { clock } = machine;
    engine.repeat((clock.ntp.pollUs * (machine.id + 1)) / (machines.length + 1), () => {
      if (machine.powered && !machine.paused) clock.pollNtp();
      return clock.ntp.pollUs;
    });
  }
}
