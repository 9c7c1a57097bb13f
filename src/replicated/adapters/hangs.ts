/** Notices an adapter that has stopped reading its requests. A stall then says nothing about the nodes, which nobody has asked. */
import type { Engine } from '../../engine/engine.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { LinuxProgram } from '../../programs/supervisor/linux-program.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { ADMIN } from '../../system/definition/hosts.ts';
import type { WorkloadClients } from '../clients/clients.ts';

const REMEDY =
  'keep reading stdin, give each request a thread or task of its own, and end each call after its `timeoutMs`';

function unreadForUs({ children }: Kernel): Us {
  return Math.max(
    0,
    ...children.programs.map((program) => (program instanceof LinuxProgram ? program.unreadForUs : 0)),
  );
}

/** With `anyClientWillDo`, the run has waited for a write, which one working adapter could have made. */
export function rejectHungAdapter(
  engine: Engine,
  kernels: readonly (Kernel | undefined)[],
  clients: WorkloadClients,
  anyClientWillDo: boolean,
  unreadUs: Us = engine.subject.restUsMax / 2,
): void {
  const hosts = kernels.flatMap((kernel) => (kernel && clients.on(kernel.machine.id) ? kernel : []));
  const needed = anyClientWillDo ? hosts.filter(({ machine }) => machine.name !== ADMIN) : hosts;
  const hung = needed.filter((kernel) => unreadForUs(kernel) >= unreadUs);
  const [first] = hung;
  if (first === undefined || (anyClientWillDo && hung.length < needed.length)) return;
  const seconds = (unreadForUs(first) / SECOND).toFixed(1);
  clients.reject(`has left its requests unread for ${seconds} s on ${first.machine.name}`, REMEDY);
}
