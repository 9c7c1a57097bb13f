/** Makes a line of a program's log readable, before it is searched or shortened. */

import { attempt } from './attempt.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with an escape
const COLOUR = /\u001b\[[\d;]*[mK]/g;
/** The names that the usual loggers give the level, the message and the error. */
const LEADING = [/^@?(level|lvl|severity|s)$/, /^@?(msg|message)$/, /^(err|error|exception)$/];
/** zap adds a whole stack to every error, whose first frame its field `caller` has too. */
const LEFT_OUT = /^@?(t|ts|time|timestamp|stacktrace)$/;

export const withoutColours = (line: string): string => line.replace(COLOUR, '');

const textOf = (value: unknown): string =>
  typeof value === 'string' ? value.replace(/\s+/g, ' ') : JSON.stringify(value);

function fieldsOf(line: string): [string, unknown][] {
  if (!line.startsWith('{"')) return [];
  // Rust's tracing and MongoDB put the details one level down.
  const { fields, attr, ...outer } = attempt(() => JSON.parse(line), {});
  return Object.entries({ ...outer, ...fields, ...attr });
}

/** Drops colours. Of a line in JSON, the level, the message and the error come first, and the time is left out. */
export function readableLine(printed: string): string {
  const line = withoutColours(printed);
  const fields = fieldsOf(line);
  const leading = LEADING.map((pattern) => fields.find(([name]) => pattern.test(name)));
  const [level, message, error] = leading.map((field) => field && textOf(field[1]));
  if (level === undefined || message === undefined) return line;
  const others = fields.filter((field) => !leading.includes(field) && !LEFT_OUT.test(field[0]));
  const head = `${level.toUpperCase()} ${message}${error === undefined ? '' : `: ${error}`}`;
  return [head, ...others.map(([name, value]) => `${name}=${textOf(value)}`)].join(' ');
}
