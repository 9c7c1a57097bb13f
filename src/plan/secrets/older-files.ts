/**
 * 0.5.0 and earlier releases stored command lines, settings and lines of source. Every reader of a stored file drops them
 * here, so no command can show or store them again.
 */
import { lineReference } from './source-lines.ts';

const COMMAND_LINES = 'Command lines, as the config gives them';
const LOG = /^The log of /;
const SOURCE_LINE = /^\d+ \| /;
/** The keys under which documents of any kind lead to such text. */
const WAYS = ['account', 'bundle', 'detail', 'explanation', 'brief', 'steps', 'signatures', 'shown', 'failure'];

/** The files stood between the command lines and the logs. */
function withoutLaunches(listings: readonly unknown[]): unknown[] {
  const titles = listings.map((each) => String(Object(each).title));
  const first = titles.indexOf(COMMAND_LINES);
  return listings.filter((_, at) => first < 0 || at < first || LOG.test(titles[at]!));
}

function cleaned(key: string, value: unknown): unknown {
  if (key === 'code' && typeof value === 'string') return lineReference(value);
  if (key === 'listings' && Array.isArray(value)) return withoutLaunches(value);
  if (key === 'excerpts') return [];
  if (key === 'details' && Array.isArray(value)) return value.filter((line) => !SOURCE_LINE.test(line));
  return WAYS.includes(key) ? withoutFileText(value) : value;
}

/** For a bundle, a part of a recording, an explained failure of a database, and a report in JSON. */
export function withoutFileText<Stored>(stored: Stored): Stored {
  if (Array.isArray(stored)) return stored.map(withoutFileText) as Stored;
  if (typeof stored !== 'object' || stored === null) return stored;
  return Object.fromEntries(Object.entries(stored).map(([key, value]) => [key, cleaned(key, value)])) as Stored;
}
