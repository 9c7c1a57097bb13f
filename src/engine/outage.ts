/** Power losses that end by themselves, and not with the fault that has caused them. */
import type { ChosenState } from '../sim/disk/journal/chosen-state.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { Us } from '../sim/time.ts';
import type { Engine } from './engine.ts';

export interface Outage {
  /** From the power loss to the start of the host's programs. */
  readonly downUs: Us;
  readonly state?: ChosenState | undefined;
}

/** A host that boots refuses connections, which tells its peers at once. So the power stays off for the whole time. */
export function beginOutage(engine: Engine, machine: Machine, label: string, { downUs, state }: Outage): void {
  const { boot } = machine;
  boot.endsInOutage = true;
  machine.powerLoss(label, 'mix', state);
  engine.appoint(engine.world.nowUs + downUs, () => {
    // An operator may have switched it on in the meantime, and another fault may have switched it off again.
    if (machine.boot === boot) machine.powerOn(0);
  });
}
