/**
 * Chooses where a JavaScript adapter runs. The simulated Node starts faster and shows the adapter's lines in traces, so it
 * is tried first. The real `node` takes over if the run without faults shows that the adapter needs it.
 */

import { isUserError, UserError } from '../../plan/user-error.ts';
import type { Packet } from '../../programs/kernel/packet.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { World } from '../../sim/world.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { adapterOf, runtimeOf } from './placement.ts';

/** How the imitated handshake of src/programs/node/guest/bindings/net/tls.ts begins. */
const IMITATED_TLS = Buffer.from('FIREDRILL-TLS hello');
const REMEDY = "run it on the real node, with `adapter: { entry, runtime: 'real' }`";

/** By workload: the last thing that the simulated Node has denied its adapter. */
const denied = new WeakMap<object, { readonly what: string; readonly isEssential: boolean }>();

/** Watches the clients of one run. Returns the function that is told of each denial. */
export function watchDenials(
  world: World,
  kernels: readonly (Kernel | undefined)[],
  clients: WorkloadClients,
  workload: object,
): (host: number, what: string) => void {
  function deny(what: string, isEssential: boolean): void {
    denied.set(workload, { what, isEssential });
    if (isEssential) clients.reject(`uses ${what}, which the simulated Node does not support`, REMEDY);
  }
  const isLinux = (host: number): boolean => {
    const units = kernels[host]?.units ?? [];
    return units.length > 0 && units.every(({ image }) => image.commands?.argv !== undefined);
  };
  world.network.rules.push((from, to, message) => {
    const { bytes } = message as Packet;
    const isHello = bytes[0] === IMITATED_TLS[0] && IMITATED_TLS.equals(bytes.subarray(0, IMITATED_TLS.length));
    if (isHello && clients.on(from) && isLinux(to)) deny('TLS to a Linux program', true);
    return 'pass';
  });
  return (host, what) => {
    // Libraries often try an addon or a child process, and then do without it.
    if (clients.on(host)) deny(what, what === 'http2.connect');
  };
}

function mayMove(definition: SystemDefinition): boolean {
  const adapter = adapterOf(definition);
  return adapter.runtime === undefined && runtimeOf(adapter) === 'simulated';
}

/** What the adapter needs the real node for, if the denial of that has ended the first run with this error. */
export function certainNeedOf(definition: SystemDefinition, error: unknown): string | undefined {
  const denial = definition.workload && denied.get(definition.workload);
  return denial?.isEssential && isUserError(error) && mayMove(definition) ? denial.what : undefined;
}

/** Ends a first run, so that {@link onFittingRuntime} makes it again on the real node. */
export function demandRealNode({ workload }: SystemDefinition, what: string): never {
  denied.set(workload!, { what, isEssential: true });
  throw new UserError(`the adapter uses ${what}, which the simulated Node does not support`, REMEDY);
}

/** Makes the first run of a definition, and makes it again on the real node if the adapter could not work without. */
export async function onFittingRuntime<Result>(
  definition: SystemDefinition,
  firstRun: (definition: SystemDefinition) => Promise<Result>,
): Promise<Result> {
  try {
    return await firstRun(definition);
  } catch (error) {
    const what = definition?.workload && denied.get(definition.workload)?.what;
    if (!what || !isUserError(error) || !mayMove(definition)) throw error;
    const adapter = adapterOf(definition);
    const real = { ...adapter, entry: adapter.entry!, runtime: 'real' } as const;
    return firstRun({ ...definition, workload: { ...definition.workload!, adapter: real } }).catch((second) => {
      if (!(second instanceof UserError)) throw second;
      const note = `The adapter was moved to the real node, because it uses ${what}.`;
      throw new UserError(`${second.problem}\n${note}`, second.remedy);
    });
  }
}
