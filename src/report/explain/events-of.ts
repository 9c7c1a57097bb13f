/** Finds the records of a trace by the types of their events. */
import type { EventOf, Placed, TraceEvent } from '../../engine/recorded-events.ts';
import type { TraceRecord } from '../../sim/trace.ts';

type Places = Map<TraceEvent['type'], number[]>;

/** An explanation asks hundreds of times, and a long run has a million records. */
const indexes = new WeakMap<readonly TraceRecord[], { readonly places: Places; count: number }>();

/** A trace only grows, so the index takes in the records that are new. */
function placesIn(records: readonly TraceRecord[]): Places {
  const index = indexes.get(records) ?? { places: new Map(), count: 0 };
  indexes.set(records, index);
  for (; index.count < records.length; index.count++) {
    const type = records[index.count]!.event?.type;
    if (type === undefined) continue;
    if (!index.places.has(type)) index.places.set(type, []);
    index.places.get(type)!.push(index.count);
  }
  return index.places;
}

export function eventsOf<Type extends TraceEvent['type']>(
  { records }: { readonly records: readonly TraceRecord[] },
  ...types: Type[]
): Placed<EventOf<Type>>[] {
  const byType = placesIn(records);
  const places = [...new Set(types)].flatMap((type) => byType.get(type) ?? []).sort((one, other) => one - other);
  return places.map((place) => {
    const { host, atUs, event } = records[place]!;
    return { place, host, atUs, event: event as EventOf<Type> };
  });
}
