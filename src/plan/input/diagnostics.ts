import { pathText } from '../plan-issue.ts';

export type Path = readonly PropertyKey[];

/** What is wrong with a value, before anybody has looked where in a file it stands. */
export interface Mistake {
  readonly path: Path;
  readonly problem: string;
  readonly remedy: string;
  /** The key is meant, not its value. */
  readonly atKey?: boolean;
}

/** One mistake in a file: where it stands, what is wrong and what to do about it. Line and column count from 1. */
export interface Diagnostic {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** Such as `inject[1].params.lossPer65536`; empty for the file as a whole. */
  readonly path: string;
  readonly problem: string;
  readonly remedy: string;
}

/** `file:line:column: path: problem; remedy`. */
export function diagnosticText({ file, line, column, path, problem, remedy }: Diagnostic): string {
  return `${file}:${line}:${column}: ${path === '' ? '' : `${path}: `}${problem}; ${remedy}`;
}

/** A file that cannot be used; the message has one line per mistake. */
export class InputError extends Error {
  readonly diagnostics: readonly Diagnostic[];
  readonly remedy: string;

  constructor(diagnostics: readonly Diagnostic[]) {
    super(diagnostics.map(diagnosticText).join('\n'));
    this.name = 'InputError';
    this.diagnostics = diagnostics;
    this.remedy = diagnostics[0]?.remedy ?? '';
  }
}

/** A mistake of a file as a whole. */
export function wholeFile(file: string, problem: string, remedy: string): InputError {
  return new InputError([{ file, line: 1, column: 1, path: '', problem, remedy }]);
}

/** What `read` gives; undefined, with its mistakes added to `found`, where it throws an `InputError`. */
export function collecting<T>(found: Diagnostic[], read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    for (const each of error.diagnostics) found.push(each);
    return undefined;
  }
}

/** The opposite of `pathText`. */
export function pathOf(text: string): Path {
  return [...text.matchAll(/\[(\d+)\]|[^.[]+/g)].map(([name, index]) => (index === undefined ? name : Number(index)));
}

/** A text with the means to say where in it something stands. */
export class Located {
  readonly file: string;
  private readonly text: string;
  private readonly offsetOf: (path: Path, atKey: boolean) => number;

  /** `offsetOf` gives the nearest ancestor of a path that is missing. */
  constructor(file: string, text: string, offsetOf: (path: Path, atKey: boolean) => number) {
    this.file = file;
    this.text = text;
    this.offsetOf = offsetOf;
  }

  at(path: Path, problem: string, remedy: string, atKey = false): Diagnostic {
    return { ...this.atOffset(this.offsetOf(path, atKey), problem, remedy), path: pathText(path) };
  }

  atOffset(offset: number, problem: string, remedy: string): Diagnostic {
    const lines = this.text.slice(0, offset).split('\n');
    return { file: this.file, line: lines.length, column: lines.at(-1)!.length + 1, path: '', problem, remedy };
  }

  /** The error that tells `mistakes`, whose paths begin at `base`. */
  error(mistakes: readonly Mistake[], base: Path = []): InputError {
    const told = mistakes.slice(0, MISTAKES_MAX);
    return new InputError(
      told.map(({ path, problem, remedy, atKey }) => this.at([...base, ...path], problem, remedy, atKey)),
    );
  }
}

/** Nobody reads more of one file. */
export const MISTAKES_MAX = 200;

/** A parsed file. */
export interface Parsed<T = unknown> {
  readonly value: T;
  readonly located: Located;
}
