import type { Engine } from '../../engine/engine.ts';
import type { ChosenState } from '../../sim/disk/journal/chosen-state.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Kernel } from '../../supervisor/kernel.ts';

interface Outage {
  readonly downUs: Us;
  readonly state?: ChosenState | undefined;
}

/** The outage and the boot, as `host.power-loss` has them by default. */
const USUAL_OUTAGE: Outage = { downUs: 700 * MS };

/**
 * Ends the programs of a host in the middle of a turn. The host itself can be stopped only between two events. With the
 * label of a fault in `powerLoss`, the power fails too.
 */
export function killInCall(engine: Engine, kernel: Kernel, powerLoss?: string, outage = USUAL_OUTAGE): void {
  const { machine } = kernel;
  kernel.cutOff(powerLoss === undefined);
  engine.appoint(engine.world.nowUs, () => {
    if (powerLoss === undefined) {
      if (machine.process === kernel) machine.stop('oom-kill');
    } else if (machine.powered) {
      machine.powerLoss(powerLoss, 'mix', outage.state);
      machine.powerOn(outage.downUs);
    }
  });
}
