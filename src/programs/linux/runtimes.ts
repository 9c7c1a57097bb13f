/** How each runtime reports an uncaught error, and which of its errors only a mistake in the program can cause. */

const anyOf = (...patterns: RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'));

interface Runtime {
  /** The first line of the report of an uncaught error, in any thread. */
  readonly report: RegExp;
  /** An error that no fault excuses. A failed assertion is none, because programs also assert that a call has succeeded. */
  readonly programmingError: RegExp;
}

const SANITIZER = /(ERROR|WARNING): \w+Sanitizer: |^\S+:\d+(:\d+)?: runtime error: |^WARNING: DATA RACE/;
const BROKEN_MEMORY =
  /^((free|malloc|realloc|munmap_chunk)\(\): |double free or corruption|corrupted (size vs|double-linked)|\*\*\* .* \*\*\*: terminated)/;

const RUNTIMES: Readonly<Record<string, Runtime>> = {
  go: {
    report: /^(panic: |fatal error: |SIGSEGV: )|\bhttp2?: panic serving /,
    programmingError: anyOf(
      /runtime error: |entry in nil map|concurrent map |interface conversion: /,
      /(close of (closed|nil)|send on closed) channel|\bsync: (negative WaitGroup|WaitGroup (is reused|misuse)|R?[Uu]nlock of)/,
      /fatal error: (all goroutines are asleep|stack overflow)/,
    ),
  },
  rust: {
    report: /\bthread '.*' .*(panicked at |has overflowed its stack)|\bpanicked at \S+\.rs:\d/,
    programmingError: anyOf(
      /on a `None` value|index out of bounds|overflowed its stack|attempt to .*(with overflow|(by|of) zero)/,
      /out of range for slice|slice index starts at|is not a char boundary|does not match destination slice length/,
      /already (mutably )?borrowed|entered unreachable code|not yet implemented|no entry found for key|capacity overflow/,
    ),
  },
  'c and c++': {
    report: anyOf(/^terminate called |^pure virtual method called|: Assertion .* failed\.$/, BROKEN_MEMORY, SANITIZER),
    programmingError: anyOf(
      /SIG(SEGV|FPE)|null pointer|double free|pure virtual method called|\/c\+\+\/\S+:\d+: .*Assertion /,
      /'std::(out_of_range|length_error|bad_(\w+_access|(any_)?cast|function_call|weak_ptr|array_new_length))'/,
      /basic_string\S*:? (construction from )?null (is )?not valid/,
      BROKEN_MEMORY,
      SANITIZER,
    ),
  },
  java: {
    report: /^Exception in thread |^# +SIG[A-Z]+ \(0x/,
    programmingError: anyOf(
      /(NullPointer|IndexOutOfBounds|ClassCast|ConcurrentModification|NegativeArraySize|ArrayStore)Exception/,
      /\bjava\.lang\.(ArithmeticException|IllegalMonitorStateException|StackOverflowError)/,
    ),
  },
  python: {
    // The main thread begins with TRACEBACK instead.
    report: /^Exception in thread |^Fatal Python error: /,
    programmingError: /^(Type|Attribute|Name|UnboundLocal|Index|Key|ZeroDivision|Recursion)Error\b|'NoneType' object/,
  },
  zig: {
    report: /^thread \d+ panic: /,
    programmingError: /panic: (index out of bounds|integer overflow|division by zero|attempt to use null value)/,
  },
};

export const REPORT = anyOf(...Object.values(RUNTIMES).map(({ report }) => report));
/** It is tested on one line at a time. */
export const PROGRAMMING_ERROR = anyOf(...Object.values(RUNTIMES).map(({ programmingError }) => programmingError));
/** Python also prints this for errors that a program has handled, so it counts only before a failing exit. */
export const TRACEBACK = /^Traceback \(most recent/;
/** Node has no first line that marks the report of an uncaught error, but it has this last one. */
export const NODE_TRAILER = /^Node\.js v\d/;
/** `fetch` reports a lost connection as a TypeError. */
export const NODE_PROGRAMMING_ERROR = /\b(TypeError|ReferenceError): (?!fetch failed|terminated)/;
/** How the JVM's loggers begin an exception or its cause. */
export const JAVA_EXCEPTION = /^(Caused by: )?([a-z]\w*\.)+[A-Z][\w$]*(Exception|Error|Throwable)(: |$)/;

/** A frame of a stack: `file.go:12`, `(File.java:12)` or `File "file.py", line 12`. */
const FRAME = /([\w./@+-]+\.(?:go|rs|java|scala|kt|py|c|cc|cpp|h|zig))(?::|", line )(\d+)/;
/** The frames of a runtime or of a logger, which are the same for every crash. */
const PLUMBING =
  /(^|\/)(runtime|zap|zapcore|capnslog|logrus|rustc|libsanitizer|compiler-rt|python3[.\d]*)[/@]|(^|\/)(log\/log|logger)\.go/;
const JDK_FRAME = /^\s*at (java\.\w+\/|javax?\.|jdk\.|sun\.)/;

/** The places in these lines, each with at most one folder. */
export function framesIn(lines: readonly string[]): string[] {
  return lines.flatMap((line) => {
    const [, file, number] = FRAME.exec(line) ?? [];
    if (file === undefined || PLUMBING.test(file)) return [];
    const path = file.replace(/^\/app\//, '').split('/');
    return [`${path.slice(-2).join('/')}:${number}`];
  });
}

export const withoutJdk = (lines: readonly string[]): string[] => lines.filter((line) => !JDK_FRAME.test(line));

/** Go has one frame `panic` for each panic of the goroutine, and the earliest comes last. */
function firstGoPanic(report: readonly string[]): readonly string[] {
  const [, second = report.length] = report.flatMap((line, at) => (/^goroutine \d+ /.test(line) ? [at] : []));
  const own = report.slice(0, second);
  const first = own.findLastIndex((line) => line.startsWith('panic('));
  return first < 0 ? [] : own.slice(first + 2);
}

/** The JVM prints the cause after its wrapper. */
function javaCause(report: readonly string[]): readonly string[] {
  const cause = report.findLastIndex((line) => line.startsWith('Caused by: ') && PROGRAMMING_ERROR.test(line));
  return cause < 0 ? [] : withoutJdk(report.slice(cause + 1));
}

/** Python prints the cause before its wrapper, and the outermost frame first. */
export function pythonChain(lines: readonly string[], last: number): readonly string[] {
  const between = lines.slice(Math.max(0, last - 2), last);
  if (!between.some((line) => /^(During handling of the above|The above exception was the direct)/.test(line)))
    return [];
  const earlier = lines.slice(0, last).findLastIndex((line) => TRACEBACK.test(line));
  return earlier < 0 ? [] : [...pythonChain(lines, earlier), ...lines.slice(earlier, last)];
}

/**
 * The stack of an error that was caught and thrown again, with the innermost frame first. A wrapper runs much of a
 * program, so its own place says little. Of Python's chained errors only a programming error counts, as of the JVM's.
 */
export function originalStack(report: readonly string[], chain: readonly string[]): readonly string[] {
  const error = chain.findIndex((line) => /^\S/.test(line) && PROGRAMMING_ERROR.test(line));
  const begin = chain.slice(0, error + 1).findLastIndex((line) => TRACEBACK.test(line));
  const stacks = [chain.slice(begin, error + 1).toReversed(), firstGoPanic(report), javaCause(report)];
  return stacks.find((stack) => framesIn(stack).length > 0) ?? [];
}
