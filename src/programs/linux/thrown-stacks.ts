/** Finds the one stack at which an exception was thrown, among all that the JVM or Python prints for it. */
import { printedFunctions } from './crashed-function.ts';
import { framesIn, REPORT, TRACEBACK } from './runtimes.ts';

const JAVA_FRAME = /^\s+at \S+\(/;
/** The JVM, and Logback in its own words, leave out the frames that a cause shares with its wrapper. */
const SHARED_FRAMES = /^\s+\.\.\. (\d+) (more|common frames omitted)/;
/** The causes of a suppressed exception are indented like that itself. */
const SUPPRESSED = /^\s+Suppressed: /;
const CAUSE = /^Caused by: /;
const ABOUT_EXCEPTION = /(Exception|Error|Throwable)\b/;

const PYTHON_FRAME = /^\s*File "(.*)", line \d+, in (\S+)/;
const PYTHON_LIBRARY = /\/python3[.\d]*\/(?!\w+-packages)|^<frozen /;
const CHAINED = /^(During handling of the above|The above exception was the direct)/;

/** The whole stack of the exception that begins in these lines, and those of its causes. Other threads may print in between. */
function javaStacks(lines: readonly string[]): string[][] {
  const stacks: string[][] = [[]];
  let isSuppressed = false;
  let isInMessage = true;
  for (const line of lines) {
    const shared = Number(SHARED_FRAMES.exec(line)?.[1]);
    if (CAUSE.test(line) || SUPPRESSED.test(line)) {
      isSuppressed = SUPPRESSED.test(line);
      isInMessage = true;
      if (!isSuppressed) stacks.push([]);
    } else if (JAVA_FRAME.test(line) || shared > 0) {
      isInMessage = false;
      if (!isSuppressed) stacks.at(-1)!.push(...(shared > 0 ? (stacks.at(-2)?.slice(-shared) ?? []) : [line]));
    } else if (REPORT.test(line) || (!isInMessage && /^\S/.test(line) && ABOUT_EXCEPTION.test(line))) break;
  }
  return stacks;
}

/**
 * The program's own frames of the innermost cause that has any, with the innermost frame first. `at` is the first line of
 * the exception or of one of its causes.
 */
export function javaStackAt(lines: readonly string[], at: number): string[] {
  const isHead = (line: string, place: number): boolean =>
    place < at && /^\S/.test(line) && !CAUSE.test(line) && JAVA_FRAME.test(lines[place + 1]!);
  const start = CAUSE.test(lines[at]!) ? lines.findLastIndex(isHead) : at;
  const own = javaStacks(lines.slice((start < 0 ? at : start) + 1)).map((stack) =>
    stack.filter((line) => printedFunctions([line]).length > 0),
  );
  return own.findLast(({ length }) => length > 0) ?? [];
}

/** The innermost frame comes first. */
export interface Traceback {
  readonly error: string;
  readonly frames: readonly string[];
  readonly functions: readonly string[];
}

function tracebackAt(lines: readonly string[], start: number): Traceback {
  const rest = lines.slice(start + 1);
  const end = rest.findIndex((line) => /^\S/.test(line));
  const calls = rest.slice(0, end < 0 ? undefined : end).filter((line) => /^\s*File "/.test(line));
  const functions = calls.flatMap((line) => {
    const [, file = '', name] = PYTHON_FRAME.exec(line) ?? [];
    return name === undefined || PYTHON_LIBRARY.test(file) ? [] : [name];
  });
  return { error: rest[end] ?? '', frames: framesIn(calls).reverse(), functions: functions.reverse() };
}

/** The tracebacks that are chained with the one at this line. The last is that of the exception which was not caught. */
export function tracebacksAround(lines: readonly string[], at: number): Traceback[] {
  const starts = lines.flatMap((line, place) => (TRACEBACK.test(line) ? [place] : []));
  const isChained = (start: number): boolean =>
    lines.slice(Math.max(0, start - 2), start).some((line) => CHAINED.test(line));
  const first = starts.findLastIndex((start, nth) => start <= at && (nth === 0 || !isChained(start)));
  const next = starts.findIndex((start) => start > at && !isChained(start));
  return starts.slice(first, next < 0 ? undefined : next).map((start) => tracebackAt(lines, start));
}
