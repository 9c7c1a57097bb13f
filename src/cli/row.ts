/** One option of a command. */
export interface OptionRow {
  readonly name: string;
  readonly text: string;
  /** True for one without a value. */
  readonly flag: boolean;
  /** One letter that stands for it. */
  readonly short?: string;
  readonly choices?: readonly string[];
  /** The help lists only these of the choices. */
  readonly shown?: readonly string[];
}

/** The help of a command of the main job, without `--all`. */
interface Brief {
  readonly summary: string;
  /** The arguments beside it in the list of commands. */
  readonly typical: string;
  /** The names of its usual options. */
  readonly options: readonly string[];
  readonly notes: string;
}

/** A command as yargs shows it and as we read it; `C` is what it reads. */
export interface Row<C extends { readonly name: string }> {
  readonly name: C['name'];
  readonly usage: string;
  readonly summary: string;
  readonly brief?: Brief;
  readonly positionals: readonly (readonly [name: string, text: string])[];
  readonly options: readonly OptionRow[];
  readonly examples: readonly (readonly [line: string, text: string])[];
  /** The argument that names scenarios by id or path, and whether the command needs no others. */
  readonly scenarios?: { readonly namedBy: string; readonly only: boolean };
  readonly notes: string;
  /** Throws a `UserError` for values that cannot be. */
  readonly read: (values: Record<string, unknown>) => C;
}

/** An option with a value. */
export function value(name: string, text: string, choices?: readonly string[]): OptionRow {
  return choices === undefined ? { name, text, flag: false } : { name, text, flag: false, choices };
}

/** An option without one. */
export function flag(name: string, text: string): OptionRow {
  return { name, text, flag: true };
}

export const SCENARIOS_OPTION = value(
  'scenarios',
  'folder of your own scenarios and alert rules (default: scenarios/SYSTEM)',
);
export const RERUN_FLAG = flag('rerun', 'run the plan even if the bundle has a recording beside it');
export const VERBOSE_FLAG = flag('verbose', 'also print all steps, stacks and counts, and shorten no line');
export const EMULATE_FLAG = flag('emulate', 'run Linux programs in QEMU, even where they could be traced');
export const JSON_FLAG = flag('json', 'print exactly one JSON document on stdout');

/** The text that was given for an option or positional; undefined: none. */
export function text(values: Record<string, unknown>, name: string): string | undefined {
  const found = values[name];
  return typeof found === 'string' ? found : undefined;
}

export function isSet(values: Record<string, unknown>, name: string): boolean {
  return values[name] === true;
}

/** What was given for a positional or option that may be given several times. */
export function list(values: Record<string, unknown>, name: string): string[] {
  const found = values[name];
  if (typeof found === 'string') return [found];
  return Array.isArray(found) ? found : [];
}
