/** The own code of a binary in Rust, C or C++. binutils reads its DWARF and demangles its names. */
import { basename } from 'node:path';
import { shortFile } from '../../../plan/own-code.ts';
import { lastAtMost } from '../tracing/breakpoints.ts';
import { binutil, UnreadableDwarf } from './binutils.ts';
import { type CodeChoice, type CodeMap, CodeMapBuilder, type Frame, matcherOf } from './code-map.ts';
import { instructionsOf } from './decoding.ts';
import type { Elf, Routine } from './elf.ts';
import { demangled, framesAt, LIBRARY_NAME } from './source-frames.ts';

const LIBRARY_FILE =
  /^\/(rustc|rust\/deps|usr\/(local\/)?(include|lib))\/|\/(registry\/src|git\/checkouts|rustlib|include\/c\+\+|sysdeps|libgcc|vendor|third[_-]party)\/|^library\//;
/** Rust places its destructors and serde's code at the user's lines. */
const GENERATED = /^(core::ptr::)?drop_in_place|::_::/;
/** binutils would need minutes for more. */
const LINE_TABLE_BYTES_MAX = 24 << 20;
const WITHOUT_LINES = 'so lines are unknown, and a function that also ran inlined may be listed as not reached';
const ONLY_LISTED = 'has debug information only for libraries, so only the code under `packages` counts';

const isInOwnFile = ({ name, file }: Frame): boolean => !LIBRARY_FILE.test(file) && !GENERATED.test(name);

/** For each function, the addresses of the line table with their files' names, and one of them for each file that has code there. */
function rowsIn(elf: Elf, routines: readonly Routine[]) {
  const starts = routines.map(({ from }) => from);
  const all = routines.map((routine) => ({
    routine,
    rows: new Map<number, string>(),
    samples: new Map<string, number>(),
  }));
  const table = binutil('readelf', ['--wide', '--debug-dump=decodedline,no-follow-links', elf.path]);
  for (const [, file, line, digits] of table.matchAll(/^(\S.*?) +(\d+) +(0x[\da-f]+)/gm)) {
    const address = Number(digits);
    const found = all[lastAtMost(starts, address)];
    if (found === undefined || address >= found.routine.to) continue;
    found.rows.set(address, file!);
    if (line !== '0') found.samples.set(file!, address);
  }
  return all.filter(({ rows }) => rows.size > 0);
}

function mapLines(elf: Elf, routines: readonly Routine[], isOwn: (frame: Frame) => boolean): CodeMap {
  const all = rowsIn(elf, routines);
  const framesIn = (chosen: readonly { rows: Map<number, string>; starts: number[] }[]): Map<number, Frame[]> =>
    framesAt(
      elf,
      chosen.flatMap(({ rows, starts }) => starts.map((address) => ({ address, file: rows.get(address)! }))),
    );
  const sampled = framesIn(all.map(({ rows, samples }) => ({ rows, starts: [...new Set(samples.values())] })));
  const own = all
    .filter(({ samples }) => [...samples.values()].some((address) => sampled.get(address)!.some(isOwn)))
    // The rows of code that the linker has dropped can point into the middle of other instructions.
    .map(({ routine, rows }) => ({
      routine,
      rows,
      starts: instructionsOf(elf, routine, (_, address) => rows.has(address)),
    }));
  const frames = framesIn(own);
  const builder = new CodeMapBuilder((frame) => (isOwn(frame) ? shortFile(frame.file) : undefined));
  for (const { routine, starts } of own) {
    const lines = starts.map((address) => ({ address, frames: frames.get(address)! }));
    builder.add({ routine, entry: routine.from, lines });
  }
  return builder.finish('');
}

/** In Rust, the own crates are the one with `main` and those that share its first word, as `kv_server` and `kv_log` do. */
function ownNames(names: readonly string[]): (frame: Frame) => boolean {
  const crates = names.flatMap((name) => /^([a-z\d]+)\w*::main$/.exec(name)?.[1] ?? []);
  if (crates.length === 0) return ({ name }) => !LIBRARY_NAME.test(name);
  return matcherOf(crates.flatMap((word) => [`${word}::`, `${word}_*::`]));
}

function mapSymbols(elf: Elf, routines: readonly Routine[], { hasOwn, patterns }: CodeChoice, lack: string): CodeMap {
  const names = demangled(routines.map(({ name }) => name));
  const [isListed, looksOwn] = [matcherOf(patterns), ownNames([...names.values()])];
  const isOwn = (frame: Frame): boolean => isListed(frame) || (hasOwn && looksOwn(frame));
  const builder = new CodeMapBuilder((frame) =>
    isOwn(frame) ? (/\w+(::[a-z_\d]+)?(?=::)/.exec(frame.name)?.[0] ?? basename(elf.path)) : undefined,
  );
  for (const routine of routines) {
    const frames = [{ name: names.get(routine.name)!, file: '', line: 0 }];
    builder.add({ routine, entry: routine.from, lines: [{ address: routine.from, frames }] });
  }
  return builder.finish(lack);
}

export function mapNative(elf: Elf, routines: readonly Routine[], choice: CodeChoice): CodeMap {
  if (routines.length === 0)
    return new CodeMapBuilder(() => undefined).finish('has no symbols; use a build with -g that is not stripped');
  const bytes = elf.sections.get('.debug_line')?.size ?? 0;
  if (bytes > LINE_TABLE_BYTES_MAX)
    return mapSymbols(elf, routines, choice, `has more than 24 MiB of line tables, ${WITHOUT_LINES}`);
  const isListed = matcherOf(choice.patterns);
  const isOwn = (frame: Frame): boolean => isListed(frame) || (choice.hasOwn && isInOwnFile(frame));
  try {
    const map = bytes > 0 ? mapLines(elf, routines, isOwn) : undefined;
    if (map !== undefined && map.functions.length > 0)
      return !choice.hasOwn || map.functions.some(isInOwnFile) ? map : { ...map, lack: ONLY_LISTED };
  } catch (error) {
    if (!(error instanceof UnreadableDwarf)) throw error;
    const lack = `has debug information that is damaged or too new for binutils (${error.message}), ${WITHOUT_LINES}`;
    return mapSymbols(elf, routines, choice, lack);
  }
  const remedy = "build it with -g, or with debug = 1 in Cargo's profile";
  return mapSymbols(elf, routines, choice, `has no debug information for its own code, ${WITHOUT_LINES}; ${remedy}`);
}
