import { withoutFileValues } from '../../plan/secrets/files.ts';
import type { TraceEvent } from '../../sim/events.ts';

/** A line about a Node program and its event, without the values of given files in the data that they quote. */
export function withoutQuotedValues(line: string, event: TraceEvent | undefined): [string, TraceEvent | undefined] {
  // An object of the program's context would keep that whole context alive.
  if (event === undefined || !('quoted' in event) || !event.quoted) return [line, event && { ...event }];
  const quoted = withoutFileValues(event.quoted);
  return [line.slice(0, -event.quoted.length) + quoted, { ...event, quoted }];
}
