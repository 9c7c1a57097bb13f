import type { Gap } from '../../options/gap.ts';

/**
 * Ways out of what runs, thrown up to where they are meant for. They are no errors, and need no stack.
 */

/** `exit` */
export class ExitShell {
  readonly code: number;

  constructor(code: number) {
    this.code = code & 255;
  }
}

/** `set -e` and `set -u` */
export class ExitOnFailure extends ExitShell {}

/** Ends a script in which something is not offered. A prompt goes on after it. */
export class Refused extends ExitShell {}

/** Whether it is `exit` itself: the EXIT trap then runs where that stands, with its variables and open files. */
export function isExit(reason: unknown): boolean {
  return reason instanceof ExitShell && reason.constructor === ExitShell;
}

/** `return` from a function or a sourced file. */
export class ReturnFromFunction {
  readonly code: number;

  constructor(code: number) {
    this.code = code & 255;
  }
}

/** `break` and `continue`, through as many loops as are left. */
export class LeaveLoop {
  levels: number;
  readonly again: boolean;

  constructor(levels: number, again: boolean) {
    this.levels = levels;
    this.again = again;
  }
}

/** A mistake for which bash gives up the whole line. */
export class AbandonLine {
  readonly message: string;
  readonly code: number;
  /** Whether a script ends in any case: an unset variable under `set -u`. */
  readonly endsScript: boolean;
  /** Where it happened, once it has left a function. */
  place: string | null = null;

  constructor(message: string, code = 1, endsScript = false) {
    this.message = message;
    this.code = code;
    this.endsScript = endsScript;
  }
}

/** Ends a builtin or program with a message of its own. */
export class Failure {
  readonly message: string;
  readonly code: number;

  constructor(message: string, code = 1) {
    this.message = message;
    this.code = code;
  }
}

/** `not-modelled` is a gap of firedrill, `refused` comes from the simulated system, the others are the script's mistakes. */
export type ComplaintKind = 'syntax' | 'unknown-command' | 'unknown-option' | 'not-modelled' | 'refused';

/** Ends a builtin or program that was called in a way in which the real one, or ours, cannot be called. */
export class WrongUse extends Failure {
  readonly kind: ComplaintKind;

  constructor(kind: ComplaintKind, message: string, code = 1) {
    super(message, code);
    this.kind = kind;
  }
}

class NotModelled extends WrongUse {
  readonly what: string;

  constructor(what: string) {
    super('not-modelled', `${what} is not modelled`, 127);
    this.what = what;
  }
}

/** To be thrown for what a real host does and this one does not. */
export function notModelled(what: string): WrongUse {
  return new NotModelled(what);
}

export function gapOf(error: WrongUse, by: string): Gap | undefined {
  return error instanceof NotModelled ? { by, what: error.what } : undefined;
}

/** What a reading of arguments finds not to be modelled; null when it finds nothing, or another mistake. */
export function lackingIn(read: () => unknown): string | null {
  try {
    read();
    return null;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return error instanceof NotModelled ? error.what : null;
  }
}

/** Within `((`, `[[` and some builtins a mistake fails that command only. */
export function asFailure(error: unknown): unknown {
  return error instanceof AbandonLine && !error.endsScript ? new Failure(error.message, error.code) : error;
}

/** In a declaration this gives the line up, where its other mistakes only fail the builtin. */
export function isBadArithmetic(error: unknown): error is AbandonLine {
  return error instanceof AbandonLine && error.message.includes('error token');
}
