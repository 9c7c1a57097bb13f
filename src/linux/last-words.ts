/** Reads from the last lines of a program whether it has crashed, as opposed to having exited with an error of its own. */
import { crashedFunction, printedFunctions } from './crashed-function.ts';
import type { Ending } from './surroundings.ts';

export const CRASH_SIGNALS = /^SIG(SEGV|BUS|ILL|FPE|ABRT|TRAP)$/;
/** The `code` of a crash that no fault excuses, because no program stops in that way on purpose. */
export const ACCIDENT = 'accident';

const anyOf = (...patterns: RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'));

const SANITIZER = /(ERROR|WARNING): \w+Sanitizer: |^\S+:\d+(:\d+)?: runtime error: |^WARNING: DATA RACE/;
const BROKEN_HEAP =
  /(^|\n)((free|malloc|realloc|munmap_chunk)\(\): |double free or corruption|corrupted (size vs|double-linked))/;
/** How Go, Rust, Zig, Java, Python, C and C++ begin the report of an uncaught error in any thread. */
export const REPORT = anyOf(
  /^(panic: |fatal error: |SIGSEGV: )|\bhttp2?: panic serving /,
  /\bthread '.*' .*(panicked at |has overflowed its stack)|\bpanicked at \S+\.rs:\d|^thread \d+ panic: /,
  /^Exception in thread |^# +SIG[A-Z]+ \(0x/,
  /^terminate called |: Assertion .* failed\.$/,
  /^\*\*\* .* \*\*\*: terminated/,
  BROKEN_HEAP,
  SANITIZER,
);
/** Python also prints this for errors that a program has handled, so it counts only before a failing exit. */
const TRACEBACK = /^Traceback \(most recent/;
const ACCIDENTS = anyOf(
  /SIG(SEGV|FPE)|runtime error: |NullPointerException|IndexOutOfBounds|'NoneType' object/,
  /on a `None` value|index out of bounds|null pointer|overflowed its stack|\*\*\*: terminated|(free|alloc)\(\): |double free/,
  /entry in nil map|concurrent map |attempt to .*(with overflow|by zero)/,
  BROKEN_HEAP,
  SANITIZER,
);
/** What a server's own handler prints before it turns a segmentation fault into an exit. */
const CAUGHT_SEGFAULT = /\b(got|caught|received|fatal|by) (signal:? 11|(signal:? )?SIGSEGV)\b|segmentation fault/i;
/** The highest level of the usual loggers. glog and capnslog write only a letter. */
const FATAL =
  /\b(FATAL|PANIC|CRIT(ICAL)?|FTL)\b|(^|[["=\t])([Ff]atal|panic|critical)\b|^F(\d{4}|\d{6}|\d{8}) |\d C \| /;
const DISK_ERROR = /no space left|disk (is )?full|(input\/output|i\/o) error|\b(ENOSPC|EIO)\b/i;
/** A frame of a stack: `file.go:12`, `(File.java:12)` or `File "file.py", line 12`. */
const FRAME = /([\w./@+-]+\.(?:go|rs|java|scala|kt|py|c|cc|cpp|h|zig))(?::|", line )(\d+)/;
/** The frames of a runtime or of a logger, which are the same for every crash. */
const PLUMBING =
  /(^|\/)(runtime|zap|zapcore|capnslog|logrus|rustc|libsanitizer|compiler-rt|python3[.\d]*)[/@]|(^|\/)(log\/log|logger)\.go/;
const NETWORK_ERROR =
  /connection (refused|reset|timed out|aborted|closed)|closed (the )?connection|network is unreachable|SocketTimeoutException|(TimeoutError:|urlopen error) timed out|broken pipe|no route to host|i\/o timeout|name resolution|server misbehaving/i;
/** How a node words a timeout or a missing peer. Words never excuse an exit: the run must show that trouble too. */
const PEER_TROUBLE = anyOf(
  NETWORK_ERROR,
  /time[d ]*out|deadline|unavailable|unreachable|connect|\bjoin|expired|went away|peer.*\b(eof|down|gone)\b/,
  /\b(lost|no|without) (\w+ ){0,2}(leader|lease|quorum|majority|peer|lock|session|heartbeat)/,
  /(leader|(?<!re)lease|quorum|majority|peer|(?<!b)lock|session)\w* (\w+ )?lost/,
);
const CLOCK_TROUBLE = /\bclock|\btime (went|moved|jumped)/;
/** How the C library and the runtimes word the errors of a refused call. */
const LACK =
  /function not implemented|(operation|protocol|family|type) not supported|protocol not available|no locks available|\b(ENOSYS|ENOTSUP|EOPNOTSUPP)\b/i;
const FALLS_BACK = /fall(ing|s)? ?back|instead|\bwarn|continuing|ignor|disabl|\busing\b/i;
/** How the loader, shells and the usual parsers of options refuse to start. */
const NOT_FOUND = /error while loading shared libraries|not found|No such file|Permission denied/;
const BAD_USAGE =
  /^\s*usage( of \S+)?:|(unrecognized|unknown|invalid|illegal|unexpected) (option|flag|argument)|flag provided but not defined|not found \(required by/i;
/** Many programs log their orderly end at the highest level, as in `http: Server closed`. */
const SHUTDOWN = /signal|SIG(TERM|INT|HUP|QUIT)|terminat|shut|clos(ed|ing)|cancel|stop|interrupt|exiting/i;
const FRAMES_SHOWN = 4;
const LAST_LINES = 10;

export interface LastMoment extends Pick<Ending, 'code' | 'signal'>, Partial<Pick<Ending, 'signalOfChild'>> {
  /** The latest error of the disk that the program was given, or ''. */
  readonly diskError: string;
  /** Whether the program has stopped soon after that error. */
  readonly followsDiskError?: boolean;
  /** The functions of the thread that crashed, for a program that prints none. The innermost comes first. */
  readonly stack?: readonly string[];
}

/** What a program gives as the reason for its exit, if a fault can cause that. */
export type Blamed = 'peer' | 'clock' | 'space' | '';

/** An exit with an error code, but without the report of a crash. */
export interface Exit {
  readonly code: number;
  /** Its last fatal line, or else its last line. */
  readonly printed: string;
  /** As the `code` of a {@link Crash}. */
  readonly excuse: string;
  readonly isFatal: boolean;
  readonly blames: Blamed;
}

export interface Crash {
  readonly error: string;
  /** An errno that a fault causes, if the program may have died of one. Otherwise {@link ACCIDENT} or ''. */
  readonly code: string;
  /** The innermost first. */
  readonly frames: readonly string[];
  /** '' if it is not known. */
  readonly inFunction: string;
}

/** The lines from the first uncaught error on. Later ones are mostly its consequences. */
function reportIn(lines: readonly string[]): readonly string[] {
  const first = lines.findIndex((line) => REPORT.test(line));
  const start = first >= 0 ? first : lines.findLastIndex((line) => TRACEBACK.test(line));
  return start < 0 ? [] : lines.slice(start);
}

const causesIn = (report: readonly string[]): string[] => report.filter((line) => line.startsWith('Caused by: '));

/**
 * The error of a fault that explains a deliberate stop with these words, or ''. Nodes log failed connections all the time,
 * so those count only in the `reason` itself.
 */
function excuseOf(words: string, { diskError, followsDiskError }: LastMoment, reason = words): string {
  // A program may keep an error until it needs the file, and then names it.
  if (diskError !== '' && (followsDiskError || DISK_ERROR.test(words))) return diskError;
  return NETWORK_ERROR.test(reason) ? 'ECONNRESET' : '';
}

export function crashIn(lines: readonly string[], ending: LastMoment): Crash | undefined {
  const signal = ending.signal || (ending.signalOfChild ?? '');
  const report = reportIn(lines);
  if (signal === '' ? ending.code === 0 || report.length === 0 : !CRASH_SIGNALS.test(signal)) return undefined;
  const [first = signal, second = ''] = report;
  // Python prints the outermost frame first, and the error last.
  const isPython = TRACEBACK.test(first) || TRACEBACK.test(second);
  const error = isPython
    ? (report.slice(1).find((line) => /^\S/.test(line) && !TRACEBACK.test(line)) ?? first)
    : first.endsWith(':')
      ? `${first} ${second}`
      : first.replace(/^==\d+== ?/, '');
  const words = [error, ...causesIn(report)].join('\n');
  const further = report.filter((line) => REPORT.test(line) || line.startsWith('[signal '));
  const fromInnermost = isPython ? report.toReversed() : report;
  const printed = printedFunctions(fromInnermost);
  const frames = fromInnermost.flatMap((line) => {
    const [, file, number] = FRAME.exec(line) ?? [];
    return file === undefined || PLUMBING.test(file)
      ? []
      : [
          `${file
            .replace(/^\/app\//, '')
            .split('/')
            .slice(-2)
            .join('/')}:${number}`,
        ];
  });
  return {
    error,
    code: ACCIDENTS.test([signal, words, ...further].join('\n')) ? ACCIDENT : excuseOf(words, ending),
    frames: frames.slice(0, FRAMES_SHOWN),
    inFunction: crashedFunction(printed.length > 0 ? printed : (ending.stack ?? [])),
  };
}

/** The line which shows that a command is wrong. A client may print a server's complaint, so its words alone do not count. */
export function refusalIn(lines: readonly string[], { code, signal }: Ending, isService: boolean): string | undefined {
  if (code === 126 || code === 127) return lines.findLast((line) => NOT_FOUND.test(line));
  return isService && signal === '' ? lines.find((line) => BAD_USAGE.test(line)) : undefined;
}

function blamedIn(line: string): Blamed {
  if (DISK_ERROR.test(line) || /\b(disk|free) space/.test(line)) return 'space';
  if (CLOCK_TROUBLE.test(line)) return 'clock';
  return PEER_TROUBLE.test(line) ? 'peer' : '';
}

export function exitIn(lines: readonly string[], ending: LastMoment): Exit {
  const segfault = lines.find((line) => CAUGHT_SEGFAULT.test(line));
  if (segfault !== undefined)
    return { code: ending.code, printed: segfault, excuse: ACCIDENT, isFatal: true, blames: '' };
  const last = lines.filter((line) => /^\S/.test(line)).slice(-LAST_LINES);
  const fatal = last.findLast((line) => FATAL.test(line));
  const printed = fatal ?? last.at(-1) ?? '';
  return {
    code: ending.code,
    printed,
    excuse: excuseOf(fatal ?? last.join('\n'), ending, printed),
    isFatal: fatal !== undefined,
    // Loggers name the source file, and connection.cc or clock.go is no complaint.
    blames: blamedIn(printed.replace(FRAME, '').toLowerCase()),
  };
}

/** Whether an exit has a fatal error of its own, apart from a panic before it and from a request to stop. */
export function hasOwnReason({ isFatal, printed }: Exit): boolean {
  // Go's stacks have a frame that is called `panic`.
  return isFatal && !REPORT.test(printed) && !printed.startsWith('panic(') && !SHUTDOWN.test(printed);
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
