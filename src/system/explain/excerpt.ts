/** The part of a program's output that explains why it has failed. */

import { diagnosisOfMigration } from '../../plan/diagnosis.ts';
import { type RunResult, shownArgs } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';

const ERROR = /error\b|\bERR_|exception|fatal|cannot|could not|unable|failed/i;
/** The lines of a printed error after its first. */
const CONTINUATION = /^(\s|[}\]]|- |Require stack:)/;
/** Loggers put a prefix before each line of an error, so this many lines count as its part in any case. */
const ERROR_LINES = 20;
const LAST_LINES = 15;
const LINE_LENGTH_MAX = 4_000;

export const isErrorLine = (line: string): boolean => ERROR.test(line) && !/^.{0,40}(\bwarn|Warning)/.test(line);

/** The first error as a whole, and the last lines. Of each stack, only the first frame is kept. */
export function excerptOf(printed: readonly string[]): string[] {
  const isFrame = (line = ''): boolean => /^\s+at /.test(line);
  const lines = printed
    .filter((line, at) => !isFrame(line) || !isFrame(printed[at - 1]))
    .map((line) => line.slice(0, LINE_LENGTH_MAX));
  const last = Math.max(0, lines.length - LAST_LINES);
  const first = Math.max(0, lines.findIndex(isErrorLine));
  const end = lines.findIndex((line, at) => at >= first + ERROR_LINES && !CONTINUATION.test(line));
  if (end < 0 || end >= last) return lines.slice(Math.min(first, last));
  return [...lines.slice(first, end), `(${last - end} more lines)`, ...lines.slice(last)];
}

export function migrationError(name: string, result: RunResult, printed: readonly string[], remedy: string): UserError {
  const { site = 'it does not end', args = {} } = result.findings[0] ?? {};
  const lines = [
    `${name} fails: ${[site, ...shownArgs(args).map(([, value]) => value)].join(', ')}`,
    ...excerptOf(printed),
  ];
  return new UserError(lines.join('\n  '), remedy, diagnosisOfMigration(result.findings[0]));
}
