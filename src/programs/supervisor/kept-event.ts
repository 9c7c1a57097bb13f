import { quoted } from '../../plan/publishing/knowledge.ts';
import type { TraceEvent } from '../../sim/events.ts';

/** Notes the data that an event quotes, and returns a copy. An object of the program's context would keep that context alive. */
export function keptEvent(event: TraceEvent | undefined): TraceEvent | undefined {
  if (event !== undefined && 'quoted' in event && event.quoted) quoted(event.quoted);
  return event && { ...event };
}
