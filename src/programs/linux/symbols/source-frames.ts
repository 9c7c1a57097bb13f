/** Asks addr2line for the functions and lines at addresses, and corrects what it gets wrong in C and C++. */
import { basename, extname, normalize } from 'node:path';
import { binutil } from './binutils.ts';
import type { Frame } from './code-map.ts';
import type { Elf } from './elf.ts';

export const LIBRARY_NAME = /^(_|std::|(de)?register_tm_clones|frame_dummy)/;
const FRAME_PARTS = /(.*)\n(.*):(\d+|\?).*\n/;
const FRAME = new RegExp(FRAME_PARTS, 'g');

/** A row of the line table, whose file has no folder. */
interface Row {
  readonly address: number;
  readonly file: string;
}

/** Without parameters, Rust's hashes and traits, and the endings of the copies that a compiler makes. */
export function demangled(names: readonly string[]): Map<string, string> {
  const unique = [...new Set(names)];
  const plain = unique.map((name) => name.replace(/(\.(cold|part|isra|constprop|llvm|lto_priv|\d+))+$/, ''));
  const lines = binutil('c++filt', ['--no-params', '--no-verbose'], plain).split('\n');
  return new Map(unique.map((name, index) => [name, lines[index]!.replace(/^<([\w:]+)(<.*?>)? as .*>(?=::)/, '$1')]));
}

/** The name is still mangled. */
function frameIn(text: string): { name: string; file: string; line: number } {
  const [, name, file, line] = FRAME_PARTS.exec(text)!;
  return { name: name!, file: normalize(file!), line: Number(line) };
}

function ask(elf: Elf, rows: readonly Row[]): Frame[][] {
  // In C++, the first answer for an inlined static function or lambda has the name of its caller.
  const input = rows.flatMap(({ address, file }) => Array(/\.(rs|c)$/.test(file) ? 1 : 2).fill(address.toString(16)));
  const output = binutil('addr2line', ['--addresses', '--functions', '--inlines', '-e', elf.path], input);
  const blocks = output
    .split(/^0x[\da-f]+\n/m)
    .slice(1)
    .filter((_, index) => input[index] !== input[index + 1]);
  // An optimised program repeats the same frames in very many rows, so equal ones are one object.
  const known = new Map<string, ReturnType<typeof frameIn>>();
  const frameOf = (text: string): Frame => known.get(text) ?? known.set(text, frameIn(text)).get(text)!;
  const found = blocks.map((block) => block.match(FRAME)?.map(frameOf) ?? []);
  const names = demangled([...known.values()].map(({ name }) => name));
  for (const frame of known.values()) frame.name = names.get(frame.name)!;
  return found;
}

/** addr2line 2.40 takes the first file of a DWARF 5 table, which is often a header, for the file that was compiled. */
function withFilesOf(rows: readonly Row[], found: readonly Frame[][]): Frame[][] {
  const paths = new Map(found.flat().map(({ file }) => [basename(file), file]));
  return found.map((frames, index) => {
    const [first, ...callers] = frames;
    const file = basename(rows[index]!.file);
    if (first === undefined || basename(first.file) === file || !/\.(c|cc|cpp|cxx)$/.test(first.file)) return frames;
    const isOfLibrary = !paths.has(file) && (LIBRARY_NAME.test(first.name) || extname(file) === '');
    return isOfLibrary ? callers : [{ ...first, file: paths.get(file) ?? file }, ...callers];
  });
}

/** Inlined copies of a static function in C++ lack its scope, or have their caller's name. Its own symbol has the right one. */
function withWholeNames(found: readonly Frame[][]): Frame[][] {
  const lineOf = ({ file, line }: Frame): string => `${line} ${file}`;
  const symbols = new Map(found.flatMap((frames) => frames.slice(-1)).map((frame) => [lineOf(frame), frame.name]));
  return found.map((frames) =>
    frames.map((frame, depth) => {
      const name = symbols.get(lineOf(frame));
      if (name === undefined || depth === frames.length - 1) return frame;
      return name.endsWith(`::${frame.name}`) || frame.name === frames.at(-1)!.name ? { ...frame, name } : frame;
    }),
  );
}

/** By address. The innermost frame comes first. */
export function framesAt(elf: Elf, rows: readonly Row[]): Map<number, Frame[]> {
  const found = withWholeNames(withFilesOf(rows, ask(elf, rows)));
  return new Map(found.map((frames, index) => [rows[index]!.address, frames.filter(({ line }) => line > 0)]));
}
