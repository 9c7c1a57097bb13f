/** The user's own classes in a JVM with JaCoCo's agent, in the form in which coverage knows a binary. */
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CodeFunction, CodeLine, OwnCode, UserBinary } from '../../plan/own-code.ts';
import { UserError } from '../../plan/user-error.ts';

const PROGRAM = fileURLToPath(new URL('./JvmCoverage.java', import.meta.url));
const JAVA_OPTIONS = [
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-Dfile.encoding=UTF-8',
  '-Dstdout.encoding=UTF-8',
];
const OUTPUT_BYTES_MAX = 500_000_000;
const SAMPLED = 'is asked for its coverage twice a second, so the last half second of each JVM is missing';

/** How a JVM was started. All paths are real. */
export interface Jvm {
  readonly java: string;
  readonly agent: string;
  /** JaCoCo's command-line tool, if it is beside the agent. */
  readonly cli: string | undefined;
  /** How messages name the agent and the main class or file. */
  readonly shown: { readonly agent: string; readonly main: string };
  /** The main class, or the JAR file that names it. */
  readonly main: string;
  readonly packages: readonly string[] | undefined;
  /** The agent's options of these names. */
  readonly includes: string | undefined;
  readonly excludes: string | undefined;
}

const anyOf = (wildcards: readonly string[]): string =>
  wildcards
    .map((each) =>
      each
        .replace(/[^\p{L}\d*?]/gu, '\\$&')
        .replaceAll('*', '.*')
        .replaceAll('?', '.'),
    )
    .join('|');

/** A class that the agent leaves alone would look untested. */
function classPattern({ includes = '*', excludes = '' }: Jvm): string {
  const [included, excluded] = [includes, excludes].map((each) => anyOf(each.replaceAll('/', '.').split(':')));
  return `(?=(${included})$)(?!(${excluded})$)`;
}

/** A row has a class, a method, a source file and lines. Line 0 stands for the method itself. */
function methodIn(row: string): { own: CodeFunction; lines: number[] } {
  const [type = '', method, source = '', ...numbers] = row.split('\t');
  const own = {
    name: `${type.replaceAll('/', '.')}.${method}`,
    package: type.split('/').slice(0, -1).join('.') || '(default package)',
    file: source && join(dirname(type), source),
    line: Number(numbers[0] ?? 0),
    bytes: 0,
  };
  return { own, lines: [0, ...numbers.map(Number)] };
}

export class JvmClasses implements UserBinary {
  readonly path: string;
  readonly key: string;
  private readonly jvm: Jvm;
  private readonly files: readonly string[];
  private readonly cli: string | undefined;
  private readonly placeIndexes = new Map<string, number>();
  private known: OwnCode | undefined;

  /** `files` are the JAR files and class files that the JVM has opened. */
  constructor(jvm: Jvm, files: readonly string[]) {
    this.path = jvm.shown.main;
    this.key = JSON.stringify(jvm);
    this.jvm = jvm;
    this.files = files;
    this.cli = jvm.cli;
  }

  code(): OwnCode {
    this.known ??= this.read();
    return this.known;
  }

  placesIn(execFiles: readonly string[]): number[][] {
    if (this.code().functions.length === 0) return [];
    const [, ...runs] = this.analyse(execFiles);
    return runs.map((methods) =>
      methods.flatMap(({ own, lines }) => lines.flatMap((line) => this.placeIndexes.get(`${own.name} ${line}`) ?? [])),
    );
  }

  private read(): OwnCode {
    if (this.cli === undefined)
      return {
        functions: [],
        places: [],
        lack: `needs JaCoCo's jacococli.jar in the folder of ${this.jvm.shown.agent}`,
      };
    const methods = this.analyse([])[0]!;
    const places: CodeLine[][] = [];
    for (const [index, { own, lines }] of methods.entries())
      for (const line of lines) this.placeIndexes.set(`${own.name} ${line}`, places.push([[index, line]]) - 1);
    const lack = methods.length > 0 ? SAMPLED : "has no chosen class; check `packages` and the agent's `includes`";
    return { functions: methods.map(({ own }) => own), places, lack, hasNoInlining: true };
  }

  /** All methods, and then for each run those in which it has reached more. */
  private analyse(execFiles: readonly string[]): ReturnType<typeof methodIn>[][] {
    const { java, main, packages, includes } = this.jvm;
    const chosen = [includes && !packages ? '' : main, packages ? `|(${anyOf(packages)})\\b` : ''];
    const args = [...JAVA_OPTIONS, '-cp', this.cli!, PROGRAM, classPattern(this.jvm), ...chosen];
    const input = [...this.files, ...execFiles].join('\n');
    // The user's variables could start the agent in this JVM too.
    const options = {
      env: { LC_ALL: 'C.UTF-8', PATH: process.env['PATH'] },
      input,
      encoding: 'utf8',
      maxBuffer: OUTPUT_BYTES_MAX,
    } as const;
    const { stdout, stderr, status, error } = spawnSync(java, args, options);
    if (status === 0) return stdout.split(/^run\n/m).map((rows) => rows.split('\n').slice(0, -1).map(methodIn));
    throw new UserError(
      `${this.cli} cannot read the classes of ${this.path}: ${stderr?.split('\n')[0] || error?.message}`,
      'run the service with a whole JDK 17 or newer, or for an image put one in PATH, and use a JaCoCo that supports its version',
    );
  }
}
