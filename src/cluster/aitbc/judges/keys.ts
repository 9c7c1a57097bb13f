import type { Engine } from '../../../engine/engine.ts';
import type { Property } from '../../../engine/property.ts';
import type { Us } from '../../../sim/time.ts';
import type { PlatformEvent } from '../events.ts';
import { RESERVATION_US } from '../market/protocol.ts';

/** Only caches go before their time. A tenant shows its session only in the first half of its life. */
export function keyClasses(engine: Engine): Property<PlatformEvent> {
  return {
    id: 'INV-REDIS-CLASS',
    onEvent(event) {
      if (event.kind === 'session-refused') engine.report(this.id, 'session-unknown', { key: event.session });
      if (event.kind !== 'redis-removed' || event.why === 'expired') return;
      const facts = { replica: event.host, key: event.key, why: event.why };
      if (event.key.startsWith('session:')) engine.report(this.id, 'session-removed', facts);
      if (event.key.startsWith('reservation:')) engine.report(this.id, 'reservation-removed', facts);
    },
  };
}

/** Two grants overlap for certain when both were asked for and answered within the life of one reservation. */
export function quota(engine: Engine): Property<PlatformEvent> {
  let lastAskedUs: Us = Number.NEGATIVE_INFINITY;
  return {
    id: 'INV-QUOTA',
    onEvent(event) {
      if (event.kind !== 'reserved') return;
      const { nowUs } = engine.world;
      const askedUs = nowUs - event.tookUs;
      if (nowUs - Math.min(askedUs, lastAskedUs) < RESERVATION_US)
        engine.report(this.id, 'granted-twice', { tenant: event.tenant });
      lastAskedUs = askedUs;
    },
  };
}
