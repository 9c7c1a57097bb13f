import type { Engine } from '../../engine/engine.ts';
import { beginOutage, type Outage } from '../../engine/outage.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { MS } from '../../sim/time.ts';

/** As long as the outage and the boot that `host.power-loss` has by default. */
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
    } else if (machine.powered) beginOutage(engine, machine, powerLoss, outage);
  });
}
