/** Tells the processes of a host's servers apart. A supervisor or a script can start a new one while the host stays up. */
import type { Machine } from '../../sim/host/machine.ts';

const starts = new WeakMap<Machine, number>();

export function noteServerStart(machine: Machine): void {
  starts.set(machine, (starts.get(machine) ?? 0) + 1);
}

/** It grows whenever a server may have got a new process. Undefined while the host is down. */
export function processNumberOf(machine: Machine): number | undefined {
  return machine.isUp ? machine.incarnation + (starts.get(machine) ?? 0) : undefined;
}
