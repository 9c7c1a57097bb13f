/** The user's own code in a binary, as coverage and reports know it, and how users name its functions. */
import { nearest } from './nearest.ts';

const SUGGESTIONS = 3;

export interface CodeFunction {
  readonly name: string;
  /** The import path in Go, and otherwise the source file. */
  readonly package: string;
  /** Without debug information these are '' and 0. */
  readonly file: string;
  readonly line: number;
  /** The size of the machine code of its largest copy. */
  readonly bytes: number;
}

export type CodeLine = readonly [functionIndex: number, line: number];

export interface OwnCode {
  readonly functions: readonly CodeFunction[];
  /** Each place is a line, followed by the lines into which it has been inlined. */
  readonly places: readonly (readonly CodeLine[])[];
  /** What the binary lacks and how to add that, as a sentence without its subject; or ''. */
  readonly lack: string;
  /** Whether even the smallest function is sure to show that it has run. */
  readonly hasNoInlining?: boolean;
}

/** Where a thread can sleep. It has no line and no address, so that it means the same in another build. */
export interface PlaceName {
  readonly function: string;
  /** An operation, and its number among those of the function, as in `select 2`. */
  readonly place: string;
}

/** An executable or library of a user's service. */
export interface UserBinary {
  readonly path: string;
  /** The same in all processes, as long as the file does not change. */
  readonly key: string;
  code(): OwnCode;
  /** Only for machine code and a JVM. `lack` says why a whole binary has no places. */
  sleepPlaces?(): { readonly places: readonly PlaceName[]; readonly lack?: string };
  /** Only for machine code: the own functions that these call directly, or have inlined. */
  calleesOf?(names: readonly string[]): string[];
  callersOf?(names: readonly string[]): string[];
  /** Only for a JVM, which has no breakpoints: the places that each of JaCoCo's files adds to those before it. */
  placesIn?(execFiles: readonly string[]): number[][];
}

/** What the runs of a campaign or gate have reached in one binary. */
export interface BinaryCoverage extends CoverageCounts {
  readonly binary: string;
  readonly lack: string;
  readonly packages: readonly (CoverageCounts & { readonly name: string })[];
  /** The largest functions of which runs reached little or nothing. Those with a topic, such as `snapshots`, come first. */
  readonly untested: readonly (Omit<CodeFunction, 'bytes' | 'package'> & {
    readonly lines: number;
    readonly linesReached: number;
    readonly topic: string;
  })[];
  /** How many functions had been reached after so many runs. */
  readonly growth: readonly { readonly runs: number; readonly functions: number }[];
}

export type CoverageCounts = Readonly<Record<'functions' | 'functionsReached' | 'lines' | 'linesReached', number>>;

/** Without the folders of a Go package, as in `wal.(*WAL).Save`. */
export const shortName = (name: string): string => name.replace(/^[\w.~%/-]*\/(?!v\d+\.)/, '');

/** Stands for a function that has no symbol. Unlike a name, it holds only for one build of its file. */
export const offsetName = (file: string, address: number): string => `${file}+0x${address.toString(16)}`;

/** Undefined for the name of a function. Of a chain such as `a < b`, the first offset counts. */
export const fileOfOffset = (name: string): string | undefined => /(\S+)\+0x[\da-f]+\b/.exec(name)?.[1];

/** A file with the folder that it is in. */
export const shortFile = (file: string): string => file.split('/').slice(-2).join('/');

/** A user may leave out the beginning of a name, as in `(*WAL).Save` or `Save`, and its type arguments. */
export function isNamed(name: string, typed: string): boolean {
  if (name.endsWith(typed) && /(^|[./: ])$/.test(name.slice(0, -typed.length))) return true;
  const plainer = name.replace(/(?<=\w)(<[^<>]*>|\[[^[\]]*\])/g, '');
  return plainer !== name && isNamed(plainer, typed);
}

/** What is wrong with a name that a user has typed; nothing if one of the binaries has such a function. */
export function functionMistakes(
  typed: string,
  binaries: readonly UserBinary[] = [],
  hasRun = true,
): { problem: string; remedy: string }[] {
  const names = binaries.flatMap((each) => each.code().functions.map(({ name }) => name));
  if (names.some((name) => isNamed(name, typed))) return [];
  const problem = `there is no function ${typed}`;
  if (binaries.length === 0)
    return [{ problem, remedy: 'only the functions of a service with a `command` can be named' }];
  const near = nearestNames(typed, names);
  // Only a run shows which scripts and libraries are loaded. Without one, only a likely typing error is reported.
  if (!hasRun && near.length === 0) return [];
  const remedies = [
    ...(near.length > 0 ? [`the nearest names are ${near.join(', ')}`] : []),
    ...binaries.flatMap((each) => (each.code().lack ? [`${each.path} ${each.code().lack}`] : [])),
    'for a function of a library, list its package under `packages` of the service',
  ];
  return [{ problem, remedy: remedies.join('; ') }];
}

/** The same for a function at whose call a fault is to come. */
export function callMistakes(
  typed: string,
  binaries: readonly UserBinary[] = [],
  hasRun = true,
): ReturnType<typeof functionMistakes> {
  const lack = 'runs on the JVM, whose methods cannot trigger faults';
  return functionMistakes(
    typed,
    binaries.map((each) => (each.placesIn ? withoutCode(each.path, lack) : each)),
    hasRun,
  );
}

export function withoutCode(path: string, lack: string): UserBinary {
  return { path, key: path, code: () => ({ functions: [], places: [], lack }) };
}

export function nearestNames(typed: string, names: readonly string[]): string[] {
  const parts = shortName(typed).split(/\.|::/).length;
  const endings = Map.groupBy(names.map(shortName), (name) =>
    name
      .split(/(?<=\.|::)/)
      .slice(-parts)
      .join(''),
  );
  const near: string[] = [];
  while (near.length < SUGGESTIONS) {
    const ending = nearest(shortName(typed), [...endings.keys()]);
    if (ending === undefined) break;
    near.push(...new Set(endings.get(ending)));
    endings.delete(ending);
  }
  return near.slice(0, SUGGESTIONS);
}
