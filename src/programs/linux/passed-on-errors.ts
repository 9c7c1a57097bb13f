/**
 * Finds the error of the operating system or of the runtime that a message passes on as its cause. That never excuses
 * anything by itself: the run must show that the program can have got this error.
 */

/** The cause is an error that Go's libraries return after a request to stop. */
export const STOPPED = 'ECANCELED';
/** The cause is an error that an outside host has answered with. */
export const FROM_OUTSIDE = 'outside';
type PassedOn = 'EIO' | 'ECONNRESET' | 'ETIMEDOUT' | typeof STOPPED;

/** The texts of the C library, and the runtimes' own for the same events. */
const TEXTS: readonly (readonly [PassedOn, RegExp])[] = [
  ['EIO', /no space left on device|(input\/output|(disk )?i\/o) error|database or disk is full|ENOSPC|EIO/],
  ['ECONNRESET', /connection (refused|reset( by peer)?|aborted|closed)|software caused connection abort|broken pipe/],
  ['ECONNRESET', /network is unreachable|no route to host|remote end closed connection without response/],
  ['ECONNRESET', /temporary failure in name resolution|server misbehaving/],
  [
    'ETIMEDOUT',
    /((connect(ion)?|read|operation) )?timed out|i\/o timeout|context deadline exceeded|deadline has elapsed/,
  ],
  [STOPPED, /http: server closed|context canceled|use of closed network connection|the server has been stopped/],
];

/** The forms in which runtimes pass an error on. TEXT stands for its text. */
const FORMS = [
  // Go's wrapped errors, perror, Java, C++ and most loggers end with it. C++ adds paths, and Java a remark.
  /(^|: |[\](="] ?|\t|\bFATAL )TEXT( \[[^\]]*\]| \(\w+ failed\)|[\s.)"'}>\\])*$/,
  // Rust displays an io::Error in one form, and debugs it in another.
  /TEXT \(os error \d+\)|Os \{ code: \d+, kind: \w+, message: \\?"TEXT/,
  // Python puts the number first, and a path last.
  /\[Errno -?\d+\] TEXT|urlopen error TEXT/,
];
const JAVA_TIMEOUT = /^(Caused by: |Exception in thread ".*" )?([a-z]\w*\.)+\w*TimeoutException\b/;

const PATTERNS = TEXTS.map(([cause, { source }]) => {
  const forms = FORMS.map((form) => form.source.replaceAll('TEXT', `(?:${source})`));
  return [cause, new RegExp(forms.join('|'), 'i')] as const;
});

/** Where a field of logfmt or of JSON begins. */
const FIELD = /(?:\s[\w.-]*\w=|[{,]\s*"[\w.-]+":)/g;
const TELLING_FIELD = /^\W*(msg|message|err|error|exception)\W+$/;

/** The message and the error of a line. Its other fields may quote settings, or errors that were handled long ago. */
function messagesOf(line: string): string[] {
  const fields = [...line.matchAll(FIELD)].filter(([name]) => !/^\s-/.test(name));
  const endOf = (place: number): number => fields[place]?.index ?? line.length;
  const telling = fields.flatMap(({ 0: name, index }, place) =>
    TELLING_FIELD.test(name) ? [line.slice(index + name.length, endOf(place + 1)).trim()] : [],
  );
  return [line.slice(0, endOf(0)), ...telling];
}

export function passedOnIn(line: string): PassedOn | undefined {
  const messages = messagesOf(line);
  const [cause] = PATTERNS.find(([, pattern]) => messages.some((each) => pattern.test(each))) ?? [];
  return cause ?? (JAVA_TIMEOUT.test(line) ? 'ETIMEDOUT' : undefined);
}

const DISK_ERROR = new RegExp(`\\b(?:${TEXTS[0]![1].source}|errno\\W{1,3}(5|28))\\b`, 'i');

/** The statuses and codes of the injected answers. A number in a time, a path or a place in the source is none. */
const OUTSIDE_ERROR =
  /(?<=[\s=("']|":)(409|429|50[03])(?![\w-]|[.:]\d)|\b(InternalError|SlowDown|ConditionalRequestConflict)\b/;

/**
 * The error that the message of a deliberate stop passes on, or ''. Nodes log failed connections all the time, so those
 * count only in the `reasons` themselves. Right after a failed call, its error need not be in one of the usual forms.
 */
export function errorBehind(reasons: readonly string[], message: readonly string[], followsDiskError = false): string {
  const lines = [...reasons, ...message];
  const quotes = (error: RegExp): boolean => lines.flatMap(messagesOf).some((each) => error.test(each));
  if (lines.some((line) => passedOnIn(line) === 'EIO') || (followsDiskError && quotes(DISK_ERROR))) return 'EIO';
  return reasons.map(passedOnIn).find(Boolean) ?? (quotes(OUTSIDE_ERROR) ? FROM_OUTSIDE : '');
}
