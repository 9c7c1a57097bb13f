import type { Machine } from '../../sim/host/machine.ts';
import { SECOND } from '../../sim/time.ts';
import type { HostFleet } from './host-fleet.ts';

/** From the order to a host that starts its services again; our own round figure. */
const BOOT_US = 45 * SECOND;

/** A host goes down in order: the service stops, the disk is synced, the power goes. */
export function shutDown(fleet: HostFleet, machine: Machine, command: string): void {
  fleet.stopping?.(machine, command);
  if (machine.paused) machine.resume(true);
  if (machine.isUp) machine.stop('stop');
  machine.disk.syncAll();
  machine.powerLoss(`operator:${command.split(' ').at(-1)}`, 'mix');
}

/** A host that is off starts, and its enabled services with it. */
export function boot(machine: Machine): void {
  if (machine.powered) return;
  machine.powerOn(BOOT_US);
  machine.clock.startNtp();
}
