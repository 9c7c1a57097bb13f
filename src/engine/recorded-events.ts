/** The events of a trace, told apart by their types. */
import type { TraceEvent } from '../sim/events.ts';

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
