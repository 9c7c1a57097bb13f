import { maskedOutput, withoutFileValues, withoutPrintedValues } from '../../plan/secrets/quotes.ts';
import type { TraceEvent } from '../../sim/events.ts';

/** A line about a program and its event, without the values of files in the data or the output that they quote. */
export function withoutQuotedValues(line: string, given: TraceEvent | undefined): [string, TraceEvent | undefined] {
  // This is a copy, too. An object of the program's context would keep that whole context alive.
  const event = given && withoutPrintedValues(given);
  if (event === undefined || !('quoted' in event) || !event.quoted) return [maskedOutput(line), event];
  const quoted = withoutFileValues(event.quoted);
  return [maskedOutput(line.slice(0, -event.quoted.length)) + quoted, { ...event, quoted }];
}
