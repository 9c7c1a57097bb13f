import type { Diagnosis } from '../../plan/diagnosis.ts';
import type { Us } from '../../sim/time.ts';
import { MS } from '../../sim/time.ts';

/** An error that firedrill gave a program, and that a real deployment would not have given it. */
export interface Denial {
  readonly message: string;
  /** Null when the message has its place in it; '' when the place is where the error was thrown. */
  readonly site: string | null;
  /** For a module that cannot be loaded. Without one, something was used that is not simulated. */
  readonly remedy?: string;
  readonly diagnosis?: Diagnosis | undefined;
}

export const problemOf = ({ message, site }: Denial, thrownAt: string): string =>
  site === null ? message : `${site || thrownAt}: ${message}`;

/** A program that prints an error and exits may first flush its log. */
const LAST_WORDS_US = 100 * MS;
/** It may also say that it is shutting down. */
const LAST_MESSAGES = 3;
/** A program may probe in a loop. */
const KEPT_MAX = 200;
/** The lines of a printed error after its first. */
const CONTINUATION = /^(\s|[}\]]|- |Require stack:|$)/;

/** The file in which a site ends, if that is a package's. */
const packageFileOf = (site: string | null): string | undefined => /(node_modules\/\S+):\d+$/.exec(site ?? '')?.[1];

/**
 * Tells whether a program died of a denial, in which case its death says nothing about the program. Libraries wrap and
 * log errors, so the denial is recognised by its message.
 */
export class Denials {
  private readonly given: (Denial & { readonly atUs: Us })[] = [];
  private readonly lastWords: { text: string; readonly atUs: Us }[] = [];
  private readonly listener: (diagnosis: Diagnosis) => void;

  constructor(listener: (diagnosis: Diagnosis) => void) {
    this.listener = listener;
  }

  add(denial: Denial, atUs: Us): void {
    if (denial.diagnosis !== undefined) this.listener(denial.diagnosis);
    if (this.given.push({ ...denial, atUs }) > KEPT_MAX) this.given.shift();
  }

  printed(line: string, atUs: Us): void {
    if (this.given.length === 0) return;
    const latest = this.lastWords.at(-1);
    if (latest?.atUs === atUs && CONTINUATION.test(line)) latest.text += line;
    else if (this.lastWords.push({ text: line, atUs }) > LAST_MESSAGES) this.lastWords.shift();
  }

  /** The denial that an uncaught error is, or reports. */
  behindCrash(error: string, site: string, nowUs: Us): Denial | undefined {
    // A package that tries one addon after the other ends with an error of its own, which may name none of them.
    const file = packageFileOf(site);
    const tried = this.given.find(
      (each) =>
        each.atUs === nowUs && each.remedy === undefined && file !== undefined && packageFileOf(each.site) === file,
    );
    return tried ?? this.namedIn(error);
  }

  /** The denial that the program printed just before it exited with a failure. */
  behindExit(nowUs: Us): Denial | undefined {
    return this.namedIn(this.lastWords.flatMap(({ text, atUs }) => (nowUs - atUs <= LAST_WORDS_US ? text : [])).join());
  }

  private namedIn(text: string): Denial | undefined {
    return this.given.findLast(({ message }) => text.includes(message));
  }
}
