/** The keys that tell one crash or exit from another: its message, the lines around it, its callers and its line of code. */
import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import { kindOfLine, levelOf } from '../../../plan/line-kinds.ts';
import { messageOf, saysWhy } from '../../../plan/messages.ts';
import { fileOfOffset } from '../../../plan/own-code.ts';
import type { Finding } from '../../../plan/result.ts';
import { activeConfig } from '../../active-config.ts';

const MESSAGE_MAX = 200;
/** An entry demands so many of the lines around a message. A failure offers more, because others may come between them. */
const LINES_KEPT = 2;
/** A function that stops a program or prints for it may have any name, so an entry has its callers too. */
const FUNCTIONS_KEPT = 3;
/** A function with such a name does not count among those. */
export const LIKE_HELPER =
  /assert|panic|fatal|abort|unreachable|exit|(\b|_)(die|must|fail|bug|v?log[fv]?|logger)(\b|_)/i;
/** The function itself has gone wrong then, even if it has a name such as `log_append`. */
export const BAD_ACCESS = /^SIG(SEGV|BUS|FPE)\b/;

/** How a line without a level reports an error: as the cause of an exception, or in the words of `perror` and its like. */
const TROUBLE =
  /^(Caused by|what\(\)): |\b(fail\w*|errors?|errno|cannot|can't|unable|not|no|invalid|bad|corrupt\w*|missing|denied|unexpected\w*|mismatch\w*|too)\b/i;

export interface Origin {
  readonly message: string;
  readonly lines: readonly string[];
  /** The innermost function comes first. */
  readonly stack: readonly string[];
}

/** Two long messages may differ only at their ends. */
function shortened(message: string): string {
  if (message.length <= MESSAGE_MAX) return message;
  const digest = createHash('sha256').update(message).digest('hex').slice(0, 8);
  return `${message.slice(0, MESSAGE_MAX).trim()} ... ${digest}`;
}

function lineOf({ property, site, args }: Finding): string {
  const { line = '', error = '', printed = '', lastWords } = readFacts(args);
  if (property === 'INV-NO-EXCEPTION') return site.startsWith('fatal-line') ? String(line) : error;
  if (property !== 'INV-RECOVERS') return '';
  // The circumstance has the first words of that line, which may all be the logger's own.
  const isCut = kindOfLine(`${printed} more`) === kindOfLine(printed);
  return lastWords ?? (isCut ? printed : '');
}

export function originOf(finding: Finding, hostNames: readonly string[]): Origin {
  const { hookStack = [], crashStack = hookStack, linesAround = [] } = readFacts(finding.args);
  const reduced = (line: string): string => shortened(messageOf(line, hostNames));
  return {
    message: reduced(lineOf(finding)),
    lines: linesAround.map(reduced).filter(saysWhy),
    stack: crashStack,
  };
}

/** A crash in a library stays the same when its caller is built again. So the caller's offsets count only behind a helper. */
function lastingPart({ stack, message }: Origin, site: string): readonly string[] {
  const foreign = stack.findIndex((name) => !site.endsWith(fileOfOffset(name) ?? ''));
  const inner = foreign < 0 ? stack : stack.slice(0, foreign);
  return BAD_ACCESS.test(message) || inner.some((name) => !LIKE_HELPER.test(name)) ? inner : stack;
}

/** The part of an origin that goes into an entry. */
export function keysOf(origin: Origin, site: string): { message?: string; lines?: string[]; stack?: string } {
  const { message } = origin;
  const stack = lastingPart(origin, site);
  const culprit = stack.findIndex((name) => !LIKE_HELPER.test(name));
  const functions = stack.slice(0, culprit < 0 ? undefined : culprit + FUNCTIONS_KEPT);
  // A crash that gives its own function and reason is known by those. Routine lines come before it only by chance.
  const isSelfExplaining = site.startsWith('crash') && culprit >= 0 && saysWhy(message);
  const lines = origin.lines.filter((line) => !isSelfExplaining || levelOf(line) === 'error' || TROUBLE.test(line));
  return {
    ...(functions.length > 0 && { stack: functions.join(' < ') }),
    ...(message !== '' && { message }),
    ...(lines.length > 0 && { lines: lines.slice(0, LINES_KEPT) }),
  };
}

const sources = new Map<string, string | undefined>();

/** The text of a binary's source file, if the project has exactly one of that name near its config. */
export function sourceOfBinary(file: string): string | undefined {
  const config = activeConfig()?.file;
  if (config === undefined || /[*?[{]|\.\./.test(file)) return undefined;
  const cwd = dirname(config);
  const key = join(cwd, file);
  if (!sources.has(key)) {
    const patterns = [file, `*/${file}`, `*/*/${file}`, basename(file)];
    const exclude = (path: string): boolean => basename(path) === 'node_modules';
    const paths = patterns.map((each) => globSync(each, { cwd, exclude })).find(({ length }) => length > 0);
    sources.set(key, paths?.length === 1 ? textIn(join(cwd, paths[0]!)) : undefined);
  }
  return sources.get(key);
}

/** An entry does without the line of a source that cannot be read. */
const textIn = (path: string): string | undefined => attempt(() => readFileSync(path, 'utf8'), undefined);
