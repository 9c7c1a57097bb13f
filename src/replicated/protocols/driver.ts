import type { Process } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { Order, Result } from '../adapters/messages.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { ProtocolAdapter } from './definition.ts';

/** The last of a host's timers. The adapter may use the others. */
const TIMER = 63;

/** The process of a workload's client, which does what the run orders with the user's adapter. */
export function driverOf(adapter: ProtocolAdapter, host: Machine, world: World, clients: WorkloadClients): Process {
  let onTimer: () => void;
  let open: Order | undefined;
  const after = (us: number, action: () => void): void => {
    onTimer = action;
    host.setTimer(TIMER, us, us, 0);
  };
  const proceed = (result?: Result): void => {
    const order = clients.next(host.id, result);
    open = order;
    if ('pauseMs' in order) after(order.pauseMs * MS, proceed);
    // The adapter is in the middle of a handler, so its next operation gets an event of its own.
    else after(1, () => perform(order));
  };
  const perform = (order: Exclude<Order, { pauseMs: number }>): void => {
    const end = (result: Result): void => void (open === order && proceed(result));
    after(order.timeoutMs * MS, () => end({ outcome: 'unknown', error: `no answer in ${order.timeoutMs} ms` }));
    adapter.perform({
      id: order.id,
      node: world.machine(order.node)!.id,
      input: structuredClone(order.input),
      ok: (output) => end({ outcome: 'ok', output }),
      notDone: (error = 'not done') => end({ outcome: 'not-done', error }),
      wrong: (error) => end({ outcome: 'wrong', error: String(error) }),
    });
  };
  return {
    onStart() {
      adapter?.onStart?.();
      proceed(
        typeof adapter?.perform === 'function' ? undefined : { outcome: 'malformed', error: 'has no function perform' },
      );
    },
    onMessage: (from, message) => adapter.onMessage?.(from, message),
    onTimer: (timer) => (timer === TIMER ? onTimer() : adapter.onTimer?.(timer)),
    onDisk: (op) => adapter.onDisk?.(op),
  };
}
