/** Finds the variables that a user has named in a binary. */
import { nearest } from '../../../plan/nearest.ts';
import { UserError } from '../../../plan/user-error.ts';
import { UnreadableDwarf } from './binutils.ts';
import { Dwarf, type Entry, TAG } from './dwarf.ts';
import type { Elf } from './elf.ts';
import { isPointer, PathWalk, typeOf, type Variable } from './variable-paths.ts';

export interface VariableQuery {
  /** Each begins with a global variable, or with a field of the object that the function `of` gets first. */
  readonly paths: readonly string[];
  readonly of: string | undefined;
  readonly until: string | undefined;
  /** The linker leaves out a library's function that the program never calls. */
  readonly mayLackUntil: boolean;
}

export interface Layout {
  /** By path. */
  readonly variables: ReadonlyMap<string, Variable>;
  /** The ascending addresses of the two functions. A constructor or destructor may have several. */
  readonly of: readonly number[];
  readonly until: readonly number[];
}

export interface Lack {
  readonly problem: string;
  readonly remedy: string;
}

export const NO_DEBUG_INFO: Lack = {
  problem: 'it has no debug information',
  remedy:
    "build C and C++ with -g and without -gsplit-dwarf, and Go without -ldflags=-s or -w, and do not strip the binary; or use state: 'adapter'",
};

/** A name may leave out its outer namespaces, or the folders of its package. A whole name goes before such a short one. */
function entriesNamed(byName: ReadonlyMap<string, Entry[]>, wanted: string): Entry[] {
  if (byName.has(wanted)) return byName.get(wanted)!;
  const names = [...byName.keys()].filter(
    (name) => name.endsWith(wanted) && /[./:]/.test(name.at(-wanted.length - 1)!),
  );
  if (names.length > 1) throw new UserError(`${wanted} is ambiguous`, `write one of ${names.slice(0, 5).join(', ')}`);
  return byName.get(names[0]!) ?? [];
}

function globalAt(dwarf: Dwarf, byName: ReadonlyMap<string, Entry[]>, path: string): Variable {
  // The name of a Go variable has dots too, so the longest beginning that names a variable counts.
  for (const { index } of [...path.matchAll(/[.[]|$/g)].reverse()) {
    const [entry, ...others] = entriesNamed(byName, path.slice(0, index));
    if (entry === undefined) continue;
    if (others.some(({ address }) => address !== entry.address))
      throw new UserError(`several source files have a variable ${path.slice(0, index)}`, 'rename one of them');
    return new PathWalk(dwarf, path, typeOf(dwarf, entry), entry.address!).follow(path.slice(index));
  }
  const similar = nearest(path, [...byName.keys()]);
  throw new UserError(
    `${path} does not begin with a global variable`,
    similar
      ? `try ${similar}`
      : 'check that the compiler has kept it; for the fields of an object, name one of its methods under `of`',
  );
}

function functionNamed(
  dwarf: Dwarf,
  elf: Elf,
  wanted: string,
  isOptional = false,
): { addresses: number[]; entries: Entry[] } {
  const byName = Map.groupBy(dwarf.functions, (each) => dwarf.nameOf(each));
  const entries = entriesNamed(byName, wanted);
  // The copies that an optimiser makes have other symbols, and may take other arguments.
  const symbols = new Set(entries.map((each) => dwarf.inherited(each, 'symbol') ?? dwarf.inherited(each, 'name')));
  const addresses = elf.routines().flatMap(({ name, from }) => (symbols.has(name) ? [from] : []));
  if (addresses.length > 0 || isOptional) return { addresses: [...new Set(addresses)], entries };
  throw new UserError(
    `it has no function ${wanted}`,
    'check the name or the preset, and that the function is not inlined',
  );
}

/** The type to which the first argument of a function points. */
function objectOf(dwarf: Dwarf, method: Entry): Entry {
  const first = dwarf.childrenOf(method).find(({ tag }) => tag === TAG.parameter);
  if (first !== undefined && isPointer(typeOf(dwarf, first))) return typeOf(dwarf, typeOf(dwarf, first));
  throw new UserError(
    `the first argument of ${dwarf.nameOf(method)} is no pointer`,
    'name a method of the object that has the state',
  );
}

function findLayout(elf: Elf, { paths, of, until, mayLackUntil }: VariableQuery): Layout | Lack {
  const dwarf = new Dwarf(elf);
  if (dwarf.functions.length === 0) return NO_DEBUG_INFO;
  const method = of === undefined ? undefined : functionNamed(dwarf, elf, of);
  const object = method && objectOf(dwarf, method.entries[0]!);
  const globals = Map.groupBy(dwarf.variables, (each) => dwarf.nameOf(each));
  const variableAt = (path: string): Variable =>
    object ? new PathWalk(dwarf, path, object, 0).follow(path) : globalAt(dwarf, globals, path);
  return {
    variables: new Map(paths.map((path) => [path, variableAt(path)])),
    of: method?.addresses ?? [],
    until: until === undefined ? [] : functionNamed(dwarf, elf, until, mayLackUntil).addresses,
  };
}

/** A lack is no error yet, because a node may run other binaries beside its server. */
export function layoutOf(elf: Elf, query: VariableQuery): Layout | Lack {
  try {
    return findLayout(elf, query);
  } catch (error) {
    if (error instanceof UserError) return { problem: error.problem, remedy: error.remedy };
    const isDamaged = /^(ERR_(BUFFER_)?OUT_OF_|Z_|ZSTD_)/.test(Object(error).code);
    if (!isDamaged && !(error instanceof UnreadableDwarf)) throw error;
    return { ...NO_DEBUG_INFO, problem: `its debug information cannot be read: ${Object(error).message}` };
  }
}
