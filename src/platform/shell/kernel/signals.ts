import { notModelled } from '../language/leave.ts';

/** Linux numbers them from 1. */
const NAMES: readonly string[] =
  `HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP
  TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS`.split(/\s+/);

export const SIGHUP = 1;
export const SIGINT = 2;
export const SIGKILL = 9;
export const SIGPIPE = 13;
export const SIGTERM = 15;
export const SIGCONT = 18;
export const SIGSTOP = 19;

/** Without a trap these stop a process until SIGCONT, and those do nothing (signal(7)). */
export const STOPPING: readonly number[] = [SIGSTOP, 20, 21, 22];
export const HARMLESS: readonly number[] = [17, SIGCONT, 23, 28];

/** Number of `TERM`, `SIGTERM`, `term` or `15`; null for anything else. */
export function signalNumber(text: string): number | null {
  if (/^\d{1,2}$/.test(text)) return Number(text) <= 64 ? Number(text) : null;
  if (/RTM(?:IN|AX)/i.test(text)) throw notModelled(`the signal ${text}`);
  const name = text.toUpperCase().replace(/^SIG/, '');
  return NAMES.indexOf(name) + 1 || null;
}

export function signalName(number: number): string | null {
  return number === 0 ? 'EXIT' : (NAMES[number - 1] ?? null);
}

/** Ends the process in which it is thrown, as an unhandled signal does. No Error: it needs no stack. */
export class Signalled {
  readonly signal: number;

  constructor(signal: number) {
    this.signal = signal;
  }
}
