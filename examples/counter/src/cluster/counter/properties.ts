import type { Engine } from '../../engine/engine.ts';
import type { Property } from '../../engine/property.ts';
import type { CounterEvent } from './protocol.ts';

export const COUNT_KEPT = 'INV-COUNT-KEPT';

/** A server that has read its disk has every count that a client was told. Each run ends with such a start (R10). */
export function countKept(engine: Engine): Property<CounterEvent> {
  const answered = new Map<number, number>();
  return {
    id: COUNT_KEPT,
    onEvent(event) {
      if (event.kind === 'answered') answered.set(event.client, event.count);
      if (event.kind !== 'opened') return;
      for (const [client, told] of answered) {
        const found = event.counts[client] ?? 0;
        if (found < told) engine.report(this.id, 'opened-without', { replica: event.server, client, told, found });
      }
    },
  };
}
