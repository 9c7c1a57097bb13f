/** Finds the records of a trace by the types of their events. */
import type { TraceEvent } from '../sim/events.ts';
import type { TraceRecord } from '../sim/trace.ts';

export type { TraceEvent };

export type EventOf<Type extends TraceEvent['type']> = TraceEvent & { readonly type: Type };

export interface Placed<Event> {
  /** The position of its record. */
  readonly place: number;
  readonly host: number;
  readonly atUs: number;
  readonly event: Event;
}

export function isOfType<Type extends TraceEvent['type']>(
  event: TraceEvent | undefined,
  ...types: Type[]
): event is EventOf<Type> {
  return event !== undefined && types.includes(event.type as Type);
}

export function eventsOf<Type extends TraceEvent['type']>(
  { records }: { readonly records: readonly TraceRecord[] },
  ...types: Type[]
): Placed<EventOf<Type>>[] {
  const found: Placed<EventOf<Type>>[] = [];
  for (let place = 0; place < records.length; place++) {
    const { host, atUs, event } = records[place]!;
    if (event !== undefined && isOfType(event, ...types)) found.push({ place, host, atUs, event });
  }
  return found;
}
