/** The signals that runbooks send, with their numbers on Linux. */
const NUMBERS: readonly (readonly [string, number])[] = [
  ['HUP', 1],
  ['INT', 2],
  ['QUIT', 3],
  ['ABRT', 6],
  ['KILL', 9],
  ['USR1', 10],
  ['SEGV', 11],
  ['USR2', 12],
  ['PIPE', 13],
  ['ALRM', 14],
  ['TERM', 15],
  ['CHLD', 17],
  ['CONT', 18],
  ['STOP', 19],
  ['TSTP', 20],
  ['WINCH', 28],
];

export const SIGHUP = 1;
export const SIGINT = 2;
export const SIGKILL = 9;
export const SIGPIPE = 13;
export const SIGTERM = 15;
export const SIGCONT = 18;
export const SIGSTOP = 19;

/** Without a trap these stop a process until SIGCONT, and those do nothing (signal(7)). */
export const STOPPING: readonly number[] = [SIGSTOP, 20];
export const HARMLESS: readonly number[] = [17, SIGCONT, 28];

/** Number of `TERM`, `SIGTERM`, `term` or `15`; null for anything else. */
export function signalNumber(text: string): number | null {
  if (/^\d{1,2}$/.test(text)) return Number(text);
  const name = text.toUpperCase().replace(/^SIG/, '');
  return NUMBERS.find(([each]) => each === name)?.[1] ?? null;
}

export function signalName(number: number): string | null {
  return NUMBERS.find(([, each]) => each === number)?.[0] ?? null;
}

/** Ends the process in which it is thrown, as an unhandled signal does. No Error: it needs no stack. */
export class Signalled {
  readonly signal: number;

  constructor(signal: number) {
    this.signal = signal;
  }
}
