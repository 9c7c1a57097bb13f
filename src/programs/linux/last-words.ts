/** Reads from the last lines of a program whether it has crashed, as opposed to having exited with an error of its own. */
import { hasLevel, levelOf } from '../../plan/line-kinds.ts';
import { messageOf, saysWhy } from '../../plan/messages.ts';
import { crashedFunction, firstStackIn, ownFunctions, printedFunctions } from './crashed-function.ts';
import { errorBehind, STOPPED } from './passed-on-errors.ts';
import {
  framesIn,
  JAVA_EXCEPTION,
  NODE_PROGRAMMING_ERROR,
  NODE_TRAILER,
  originalStack,
  PROGRAMMING_ERROR,
  pythonChain,
  REPORT,
  TRACEBACK,
} from './runtimes.ts';
import type { Ending } from './surroundings.ts';
import { withoutUsage } from './usage-text.ts';

export const CRASH_SIGNALS = /^SIG(SEGV|BUS|ILL|FPE|ABRT|TRAP)$/;
export const STOP_SIGNALS = /^SIG(TERM|INT|QUIT|KILL)$/;
/** The `code` of a crash that no fault excuses, because no program stops in that way on purpose. */
export const ACCIDENT = 'accident';
/** The exit code after an `abort()`. */
export const ABORTED = 134;

/** What a server's own handler prints before it turns a segmentation fault into an exit. */
const CAUGHT_SEGFAULT = /\b(got|caught|received|fatal|by) (signal:? 11|(signal:? )?SIGSEGV)\b|segmentation fault/i;
/** The highest level of the usual loggers. glog and capnslog write only a letter. */
const FATAL =
  /\b(FATAL|PANIC|CRIT(ICAL)?|FTL)\b|(^|[["=\t])([Ff]atal|panic|critical)\b|^F(\d{4}|\d{6}|\d{8}) |\d C \| /;
/** How the C library and the runtimes word the errors of a refused call. */
const LACK =
  /function not implemented|(operation|protocol|family|type) not supported|protocol not available|no locks available|\b(ENOSYS|ENOTSUP|EOPNOTSUPP)\b/i;
const FALLS_BACK = /fall(ing|s)? ?back|instead|\bwarn|continuing|ignor|disabl|\busing\b/i;
/** A whole message, behind the prefix of a logger, that only announces the end. */
const FAREWELL =
  /(^|[-\]|] |\b[A-Z]{4,5}:? +|msg\W+)([Ee]xit(ing|ed)?(( \w+){0,2} (code|status):? \d+)?|[Ss]hutting down)\W*$/;
export const FRAMES_SHOWN = 4;
const LAST_LINES = 10;

export interface LastMoment extends Pick<Ending, 'code'> {
  /** The signal that has killed it, or that its exit code passes on. Otherwise ''. */
  readonly signal: string;
  readonly name?: string;
  /** Whether the program has stopped soon after an error of the disk. */
  readonly followsDiskError?: boolean;
  /** What it has printed since it last took new input. By default that is all. */
  readonly lastLines?: readonly string[];
  /** The functions of the thread that crashed, for a program that prints none. The innermost comes first. */
  readonly stack?: readonly string[];
}

/** An exit with an error code, but without the report of a crash. */
export interface Exit {
  readonly code: number;
  /** Its last fatal line, or else its last line. */
  readonly printed: string;
  /** The same, unless that line is part of a usage text. Then it is the line with the error. */
  readonly error: string;
  /** The texts by which a config can name it, with the best one first. */
  readonly names: readonly string[];
  /** The first of those has only its program and its code. */
  readonly isSilent: boolean;
  /** Its last error, even if it has taken input since, as a server may while it stops in order. */
  readonly reason?: string;
  /** The lines that give its reason. */
  readonly message: readonly string[];
  /** As the `code` of a {@link Crash}. */
  readonly excuse: string;
  readonly isFatal: boolean;
  /** It is an exit on purpose, and no signal, uncaught error or failed assertion. */
  readonly isPlain: boolean;
  /** The executable that has exited, unless the service's script has done so on its own. */
  readonly program?: string;
}

export interface CrashPlace {
  /** The innermost first. */
  readonly frames: readonly string[];
  /** '' if it is not known. */
  readonly inFunction: string;
  /** All functions on its stack. The innermost comes first. */
  readonly functions: readonly string[];
}

export interface Crash extends CrashPlace, Pick<Exit, 'names'> {
  readonly error: string;
  /** An errno that a fault causes, if the program may have died of one. Otherwise {@link ACCIDENT} or ''. */
  readonly code: string;
  /** Where the error was thrown again, if it was. */
  readonly wrapper?: CrashPlace;
  /** The printed lines from which its place comes. */
  readonly stackLines: readonly string[];
}

/** Where the first uncaught error begins, or -1. Later ones are mostly its consequences. */
export function reportStart(lines: readonly string[]): number {
  const first = lines.findIndex((line) => REPORT.test(line));
  return first >= 0 ? first : lines.findLastIndex((line) => TRACEBACK.test(line));
}

const reportIn = (lines: readonly string[], start = reportStart(lines)): readonly string[] =>
  start < 0 ? [] : lines.slice(start);

/** The JVM and C++ give the reason in a line of its own. */
const causesIn = (report: readonly string[]): string[] =>
  report.filter((line) => /^(Caused by| +what\(\)): /.test(line));

/** A line, with the causes and details that runtimes print below it. */
function messageAt(lines: readonly string[], at: number): string[] {
  const isFurther = (line: string): boolean => /^(\s|$|Caused by)/.test(line) || JAVA_EXCEPTION.test(line);
  const end = lines.findIndex((line, place) => place > at && !isFurther(line));
  return at < 0 ? [] : lines.slice(at, end < 0 ? undefined : end);
}

/** Whether a line can be the reason for a stop. Others only announce it, or are the notices of other threads. */
const givesReason = (line: string): boolean =>
  /^\S/.test(line) &&
  saysWhy(messageOf(line)) &&
  !FAREWELL.test(line) &&
  !(hasLevel(line) && levelOf(line) === 'other');

/** The last message that gives a reason. An error that the program has logged before may have been handled. */
function lastMessageIn(lines: readonly string[]): string[] {
  return messageAt(lines, lines.findLastIndex(givesReason));
}

/** An error after which a program has gone on with its work is not the reason for its end. */
const isLastWord = (line: string, { lastLines }: LastMoment): boolean =>
  FATAL.test(line) || (lastLines?.some((each) => each === line || FAREWELL.test(each)) ?? true);

/** Names an end that has no last words. */
const silentEnd = ({ name = 'the program', code, signal }: LastMoment): string =>
  signal ? `${name} dies of ${signal}` : `${name} exits with ${code}`;

function errorOf(report: readonly string[], signal: string, isPython: boolean): string {
  const [first = signal, second = ''] = report;
  if (isPython) return report.slice(1).find((line) => /^\S/.test(line) && !TRACEBACK.test(line)) ?? first;
  return first.endsWith(':') ? `${first} ${second}` : first.replace(/^==\d+== ?/, '');
}

export function placeOf(stack: readonly string[], { stack: unwound = [] }: Pick<LastMoment, 'stack'>): CrashPlace {
  const printed = printedFunctions(stack);
  const inFunction = crashedFunction(printed.length > 0 ? printed : unwound);
  const functions = ownFunctions(printed.length > 0 ? printedFunctions(firstStackIn(stack)) : unwound);
  return { frames: framesIn(stack).slice(0, FRAMES_SHOWN), inFunction, functions };
}

export function crashIn(lines: readonly string[], ending: LastMoment): Crash | undefined {
  const { signal } = ending;
  const start = reportStart(lines);
  const report = reportIn(lines, start);
  if (signal === '' ? ending.code === 0 || report.length === 0 : !CRASH_SIGNALS.test(signal)) return undefined;
  // Python prints the outermost frame first, and the error last.
  const isPython = report.slice(0, 2).some((line) => TRACEBACK.test(line));
  const error = errorOf(report, signal, isPython);
  const reasons = [error, ...causesIn(report)];
  const chain = isPython ? pythonChain(lines, start) : [];
  const further = report.filter((line) => REPORT.test(line) || /^(\[signal |\tpanic: )/.test(line));
  const isAccident = [signal, ...reasons, ...further, ...chain].some((line) => PROGRAMMING_ERROR.test(line));
  const thrown = isPython ? report.toReversed() : report;
  const outer = placeOf(thrown, ending);
  const original = originalStack(report, chain);
  // An abort without a report follows the line that gives its reason.
  const before = report.length === 0 ? lastMessageIn(lines) : [];
  const said = before.length > 0 && isLastWord(before[0]!, ending) ? before : [];
  const own = report.length === 0 ? said : messageAt(report, report[0]!.endsWith(':') ? 1 : 0);
  const message = isPython ? chain.filter((line) => /^\S/.test(line)) : own;
  return {
    error,
    names: report.length > 0 || isAccident ? [error] : [said[0] ?? silentEnd(ending), error],
    code: isAccident ? ACCIDENT : errorBehind(reasons, message, ending.followsDiskError),
    stackLines: original.length === 0 ? thrown : original,
    ...(original.length === 0 ? outer : { ...placeOf(original, ending), wrapper: outer }),
  };
}

/** A program may catch a programming error, log it and exit. Later exceptions are mostly consequences of the first. */
function hasCaughtAccident(lines: readonly string[], reason: string): boolean {
  const exception = lines.find((line) => JAVA_EXCEPTION.test(line)) ?? '';
  return PROGRAMMING_ERROR.test(exception) || /\bruntime error: /.test(reason);
}

export function exitIn(lines: readonly string[], ending: LastMoment): Exit {
  const { code, signal } = ending;
  const sudden = (error: string) => ({ code, printed: error, error, message: [], isFatal: true, isPlain: false });
  const segfault = lines.find((line) => CAUGHT_SEGFAULT.test(line));
  if (segfault !== undefined) return { ...sudden(segfault), names: [segfault], isSilent: false, excuse: ACCIDENT };
  // A signal such as SIGPIPE comes by surprise, so no line announces it.
  if (signal !== '' && !STOP_SIGNALS.test(signal))
    return { ...sudden(signal), names: [silentEnd(ending)], isSilent: true, excuse: '' };
  const last = lines.filter((line) => /^\S/.test(line)).slice(-LAST_LINES);
  const uncaught = NODE_TRAILER.test(last.at(-1) ?? '') ? last.findLast((line) => /^\w*Error\b/.test(line)) : undefined;
  const fatal = uncaught ?? last.findLast((line) => FATAL.test(line));
  const printed = fatal ?? last.at(-1) ?? '';
  const isAccident = hasCaughtAccident(last, printed) || NODE_PROGRAMMING_ERROR.test(uncaught ?? '');
  const isTelling = fatal !== undefined && givesReason(fatal);
  const message = isTelling ? messageAt(lines, lines.lastIndexOf(fatal)) : lastMessageIn(withoutUsage(lines));
  const error = fatal ?? withoutUsage(lines).findLast((line) => /^\S/.test(line)) ?? '';
  const [reason = error] = message;
  const hasWords = reason !== '' && (fatal !== undefined || isLastWord(reason, ending));
  const isSilent = !hasWords || code === 0;
  const passedOn = hasWords ? errorBehind([printed], message, ending.followsDiskError) : '';
  return {
    code,
    printed,
    error: error || signal,
    names: [...(isSilent ? [silentEnd(ending)] : []), ...(hasWords ? [reason] : []), error, printed],
    isSilent,
    reason,
    message: hasWords ? message : [],
    excuse: isAccident ? ACCIDENT : passedOn,
    isFatal: fatal !== undefined,
    isPlain: signal === '' && uncaught === undefined && !(hasWords && /\bAssertionError\b/.test(reason + error)),
  };
}

/** Whether an exit has a fatal error of its own, apart from a panic before it and from a request to stop. */
export function hasOwnReason({ isFatal, printed, excuse }: Exit): boolean {
  // Go's stacks have a frame that is called `panic`.
  return isFatal && !REPORT.test(printed) && !printed.startsWith('panic(') && excuse !== STOPPED;
}

/** The line in which a program gives a refused call as the reason for its end. That it has tried the call is no evidence. */
export function complaintIn(lines: readonly string[], crash: Crash | undefined, refused: string): string | undefined {
  const report = reportIn(lines);
  const last = lines.slice(crash === undefined ? -LAST_LINES : -1).filter((line) => !FALLS_BACK.test(line));
  const fatal = last.filter((line) => FATAL.test(line));
  const reasons = crash && report.length > 0 ? [crash.error, ...causesIn(report)] : fatal.length > 0 ? fatal : last;
  // Libraries have their own names for a family of calls, such as io_uring_queue_init for io_uring_setup.
  const family = /system call (\w{5,}?)(_[a-z\d]+)?$/.exec(refused)?.[1];
  return reasons.findLast((line) => LACK.test(line) || (family !== undefined && line.includes(family)));
}
