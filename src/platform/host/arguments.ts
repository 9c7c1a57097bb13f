import { type Problem, readOptions, type Takes } from '../options/read-options.ts';
import { Ending, missing, misused, unknownOption } from './misuse.ts';

/** How a tool that exists outside the simulation is called. */
export interface Syntax {
  /** With its subcommands, as in real-options.ts: `kubectl get`. */
  readonly name: string;
  /**
   * The options that are modelled, such as `-q,--quiet -n,--lines= --ids=*!`: the spellings of each; then `=` for a value,
   * `=?` for one that may be left out, `=*` for several words; then `!` when it is required.
   */
  readonly options?: string;
  /** As in a usage line: `HOST [PORT...]`. */
  readonly operands?: string;
  /** The first operand ends the options: a command of its own follows. */
  readonly stops?: boolean;
}

interface Option {
  readonly spellings: readonly string[];
  readonly takes: Takes;
  readonly required: boolean;
}

export function optionsOf(text = ''): Option[] {
  return [...text.matchAll(/([^\s=!]+)(=[?*]?)?(!)?/g)].map(([, names = '', takes = '', required]) => ({
    spellings: names.split(','),
    takes: takes as Takes,
    required: required !== undefined,
  }));
}

/** The operands of a usage line that a call lacks, and the first one that it has too many. */
export function operandsAgainst(
  usage: string | undefined,
  given: readonly string[],
): { absent: string[]; extra: string | undefined } {
  const names = usage?.match(/\S+/g) ?? [];
  const absent = names.slice(given.length).filter((name) => !name.startsWith('['));
  return { absent, extra: usage?.includes('...') === true ? undefined : given[names.length] };
}

/** The arguments of one call. An option is asked for by any of its spellings. Throws an {@link Ending} when they are wrong. */
export class Arguments {
  readonly name: string;
  readonly operands: string[];
  private readonly known: readonly Option[];
  private readonly given: readonly (readonly [Option, string])[];

  constructor(syntax: Syntax, argv: readonly string[]) {
    this.name = syntax.name;
    this.known = optionsOf(syntax.options);
    const { given, operands } = readOptions<Option>(
      {
        find: (spelling) => this.known.find(({ spellings }) => spellings.includes(spelling)),
        reject: (problem, spelling) => this.reject(problem, spelling),
        stops: syntax.stops,
        hasWords: this.known.some(({ spellings }) => /^-\w\w/.test(spellings[0] ?? '')),
        isGo: true,
        isValue: ({ takes }, word) => takes !== '=?' || /^(-?\d+|all)$/.test(word),
      },
      argv,
    );
    this.given = given;
    this.operands = operands;
    this.check(syntax.operands);
  }

  has(...spellings: readonly string[]): boolean {
    return spellings.some((spelling) => this.all(spelling).length > 0);
  }

  all(spelling: string): string[] {
    return this.given.filter(([option]) => option.spellings.includes(spelling)).map(([, value]) => value);
  }

  /** All values, each cut at its commas. */
  list(spelling: string): string[] {
    return this.all(spelling).flatMap((value) => value.split(','));
  }

  /** The first spelling of each option that was given. */
  inOrder(): string[] {
    return this.given.map(([option]) => option.spellings[0] as string);
  }

  text(spelling: string): string | undefined {
    return this.all(spelling).at(-1);
  }

  number(spelling: string): number | undefined {
    const text = this.text(spelling);
    if (text === undefined) return undefined;
    if (/^(\d{1,12}|\d{0,12}\.\d+)$/.test(text)) return Number(text);
    throw new Ending(misused(this.name, `${this.name}: invalid argument for ${spelling}: '${text}'`));
  }

  private reject(problem: Problem, spelling: string): never {
    if (problem === 'unknown') throw new Ending(unknownOption(this.name, spelling));
    const why = problem === 'lacks-value' ? 'requires an argument' : "doesn't allow an argument";
    throw new Ending(misused(this.name, `${this.name}: option '${spelling}' ${why}`));
  }

  private check(usage?: string): void {
    const { absent: operands, extra } = operandsAgainst(usage, this.operands);
    const absent = [
      ...this.known
        .filter(({ required, spellings }) => required && !this.has(...spellings))
        .map(({ spellings }) => spellings[0]),
      ...operands,
    ];
    if (absent.length > 0) throw new Ending(missing(this.name, absent.join(', ')));
    if (extra !== undefined) {
      throw new Ending(misused(this.name, `${this.name}: extra operand '${extra}'`));
    }
  }
}
