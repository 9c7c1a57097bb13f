/** Reads from the last lines of a program whether it has crashed, as opposed to having exited with an error of its own. */
import type { Ending } from './surroundings.ts';

const CRASH_SIGNALS = /^SIG(SEGV|BUS|ILL|FPE|ABRT|TRAP)$/;
/** How Go, Rust, Java, Python, C and C++ begin the report of an uncaught error. */
const REPORT =
  /^(panic: |fatal error: |thread '.*' .*panicked at |Exception in thread "main"|Traceback \(most recent|terminate called )|: Assertion .* failed\.$/;
/** A frame of a stack: `file.go:12`, `(File.java:12)` or `File "file.py", line 12`. */
const FRAME = /([\w./@+-]+\.(?:go|rs|java|scala|kt|py|c|cc|cpp|h|zig))(?::|", line )(\d+)/;
/** The frames of a runtime or of a logger, which are the same for every crash. */
const PLUMBING = /(^|\/)(runtime|zap|zapcore|capnslog|logrus|rustc|python3[.\d]*)[/@]|(^|\/)(log\/log|logger)\.go/;
const NETWORK_ERROR =
  /connection (refused|reset|timed out|aborted|closed)|closed (the )?connection|network is unreachable|SocketTimeoutException|(TimeoutError:|urlopen error) timed out|broken pipe|no route to host|i\/o timeout|name resolution|server misbehaving/i;
const LACK = /not implemented|not supported|unsupported|protocol not available|no locks available|ENOSYS/i;
/** How the loader, shells and the usual parsers of options refuse to start. */
const NOT_FOUND = /error while loading shared libraries|not found|No such file|Permission denied/;
const BAD_USAGE =
  /^\s*usage( of \S+)?:|(unrecognized|unknown|invalid|illegal|unexpected) (option|flag|argument)|flag provided but not defined|not found \(required by/i;
const FRAMES_SHOWN = 4;
const LAST_LINES = 10;

export interface Crash {
  readonly error: string;
  /** An errno that a fault causes, if the program may have died of one; otherwise ''. */
  readonly code: string;
  /** The innermost first. */
  readonly frames: readonly string[];
}

export function crashIn(lines: readonly string[], ending: Ending): Crash | undefined {
  const { code, diskError, signalOfChild = '' } = ending;
  const signal = ending.signal || signalOfChild;
  const start = lines.findLastIndex((line) => REPORT.test(line));
  if (signal === '' ? code === 0 || start < 0 : !CRASH_SIGNALS.test(signal)) return undefined;
  const report = start < 0 ? [] : lines.slice(start);
  const [first = signal, second = ''] = report;
  // Python prints the outermost frame first, and the error last.
  const isPython = first.startsWith('Traceback');
  const error = isPython
    ? (report.slice(1).find((line) => /^\S/.test(line)) ?? first)
    : first.endsWith(':')
      ? `${first} ${second}`
      : first;
  const frames = (isPython ? report.toReversed() : report).flatMap((line) => {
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
    code: diskError || (NETWORK_ERROR.test(error) ? 'ECONNRESET' : ''),
    frames: frames.slice(0, FRAMES_SHOWN),
  };
}

/** The line which shows that a command is wrong. A client may print a server's complaint, so its words alone do not count. */
export function refusalIn(lines: readonly string[], { code, signal }: Ending, isService: boolean): string | undefined {
  if (code === 126 || code === 127) return lines.findLast((line) => NOT_FOUND.test(line));
  return isService && signal === '' ? lines.find((line) => BAD_USAGE.test(line)) : undefined;
}

/** The line in which a program that is about to die complains of something that its machine lacks. */
export function complaintIn(lines: readonly string[]): string | undefined {
  return lines.slice(-LAST_LINES).findLast((line) => LACK.test(line));
}
