import type { Us } from '../../sim/time.ts';
import { MS } from '../../sim/time.ts';

/** An error that firedrill gave a program, and that a real deployment would not have given it. */
export interface Denial {
  readonly message: string;
  /** Null when the message has its place in it; '' when the place is where the error was thrown. */
  readonly site: string | null;
  /** For a module that cannot be loaded. Without one, something was used that is not simulated. */
  readonly remedy?: string;
}

/** A program that prints an error and exits may first flush its log. */
const LAST_WORDS_US = 100 * MS;
/** A program may probe in a loop. */
const KEPT_MAX = 200;
/** The lines of a printed error after its first. */
const CONTINUATION = /^(\s|[}\]]|- |Require stack:|$)/;

/**
 * Tells whether a program died of a denial, in which case its death says nothing about the program. Libraries wrap and
 * log errors, so the denial is recognised by its message.
 */
export class Denials {
  private readonly given: Denial[] = [];
  private lastWords = '';
  private lastWordsUs: Us = 0;

  add(denial: Denial): void {
    if (this.given.push(denial) > KEPT_MAX) this.given.shift();
  }

  printed(line: string, nowUs: Us): void {
    if (this.given.length === 0) return;
    this.lastWords = CONTINUATION.test(line) ? this.lastWords + line : line;
    this.lastWordsUs = nowUs;
  }

  /** The denial that an uncaught error is, or reports. */
  behindCrash(error: string): Denial | undefined {
    return this.given.findLast(({ message }) => error.includes(message));
  }

  /** The denial that the program printed just before it exited with a failure. */
  behindExit(nowUs: Us): Denial | undefined {
    return nowUs - this.lastWordsUs <= LAST_WORDS_US ? this.behindCrash(this.lastWords) : undefined;
  }
}
