import { readableLine } from '../../plan/log-line.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { cut } from '../../report/explain/words.ts';

/** The frames of a stack are indented, and so are the dated lines of some logs. Of a chain of errors, the cause is printed last. */
const ERROR_LINE = /^Caused by: |^(?=\S| +\d{4}[-/]\d\d).*(error|exception|panic|fatal)\b.*: /i;
const RECENT_LINES = 100;
const LENGTH_MAX = 240;

/** The line of its log that most likely says why a service does not stay up. */
export function lastErrorIn(log: readonly string[]): string | undefined {
  const lines = log.slice(-RECENT_LINES).map((line) => cut(masked(readableLine(line)), LENGTH_MAX));
  return lines.findLast((line) => ERROR_LINE.test(line)) ?? lines.findLast((line) => /^\S/.test(line));
}
