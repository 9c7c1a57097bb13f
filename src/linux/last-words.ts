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
  /connection (refused|reset|timed out)|broken pipe|no route to host|i\/o timeout|name resolution|server misbehaving/i;
const LACK = /not implemented|not supported|unsupported|protocol not available|no locks available|ENOSYS/i;
const FRAMES_SHOWN = 4;
const LAST_LINES = 10;

export interface Crash {
  readonly error: string;
  /** An errno that a fault causes, if the program may have died of one; otherwise ''. */
  readonly code: string;
  /** The innermost first. */
  readonly frames: readonly string[];
}

export function crashIn(lines: readonly string[], { code, signal, diskError }: Ending): Crash | undefined {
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

/** The line in which a program that is about to die complains of something that its machine lacks. */
export function complaintIn(lines: readonly string[]): string | undefined {
  return lines.slice(-LAST_LINES).findLast((line) => LACK.test(line));
}
