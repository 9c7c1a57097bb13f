/** Which machine code belongs to which lines of the user's own code. Coverage, stacks and failpoints all read this map. */
import type { CodeFunction, CodeLine, OwnCode } from '../../../plan/own-code.ts';
import type { Routine } from './elf.ts';

/** Without debug information the file is '' and the line is 0. */
export interface Frame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

/** Plain data, so that it can be cached. */
export interface CodeMap extends OwnCode {
  /** Ascending. The code from each address to the next belongs to one of `places`, or with -1 to none. */
  readonly addresses: Float64Array;
  readonly placeAt: Int32Array;
  /** For each function, the addresses at which it and its inlined copies begin. */
  readonly entries: readonly (readonly number[])[];
}

/** A function of the binary, with the frames from each of its addresses on. */
export interface Listing {
  readonly routine: Routine;
  readonly entry: number;
  readonly lines: readonly { readonly address: number; readonly frames: readonly Frame[] }[];
}

/** The package of a frame of the user's own code, or undefined for any other frame. */
export type PackageOf = (frame: Frame) => string | undefined;

/** Which code of a binary counts. */
export interface CodeChoice {
  /** Whether the code that looks like the user's own does. */
  readonly hasOwn: boolean;
  /** The service's `packages`, which add to that. */
  readonly patterns: readonly string[];
}

/** A pattern matches the beginning of a function's name, or whole names in its file's path. `*` stands for any text. */
export function matcherOf(patterns: readonly string[]): (frame: Frame) => boolean {
  if (patterns.length === 0) return () => false;
  const any = patterns.map((each) => each.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*')).join('|');
  const [ofName, ofFile] = [new RegExp(`^<?(${any})((?<!\\w)|(?!\\w))`), new RegExp(`(^|/)(${any})($|[/@]|-\\d)`)];
  return ({ name, file }) => ofName.test(name) || ofFile.test(file);
}

export class CodeMapBuilder {
  private readonly packageOf: PackageOf;
  private readonly functions: { -readonly [Key in keyof CodeFunction]: CodeFunction[Key] }[] = [];
  private readonly entries: number[][] = [];
  private readonly places: CodeLine[][] = [];
  private readonly placeAt = new Map<number, number>();
  private readonly functionIndexes = new Map<string, Map<string, number>>();
  private readonly placeIndexes = new Map<string, number>();

  constructor(packageOf: PackageOf) {
    this.packageOf = packageOf;
  }

  /** Functions must be added in ascending order. */
  add({ routine, entry, lines }: Listing): void {
    const copies = new Map<string, number>();
    for (const [row, { address, frames }] of lines.entries()) {
      const place: CodeLine[] = [];
      let callers = '';
      for (const frame of frames.toReversed()) {
        const index = this.indexOf(frame);
        const own = this.functions[index];
        if (own !== undefined) {
          const copy = callers + index;
          // The cold part of a function has a symbol of its own, but no call begins there.
          if (!copies.has(copy) && !routine.name.includes('.cold'))
            this.entries[index]!.push(callers ? address : entry);
          copies.set(copy, (copies.get(copy) ?? 0) + (lines[row + 1]?.address ?? routine.to) - address);
          own.bytes = Math.max(own.bytes, copies.get(copy)!);
          if (frame.line > 0) own.line = Math.min(own.line || frame.line, frame.line);
          place.unshift([index, frame.line]);
        }
        callers += `${index}:${frame.line} `;
      }
      this.placeAt.set(address, this.placeOf(place));
    }
    this.placeAt.set(routine.to, -1);
  }

  finish(lack: string): CodeMap {
    const { functions, entries, places, placeAt } = this;
    const addresses = Float64Array.from(placeAt.keys()).sort();
    return {
      functions,
      entries,
      places,
      lack,
      addresses,
      placeAt: Int32Array.from(addresses, (at) => placeAt.get(at)!),
    };
  }

  private indexOf(frame: Frame): number {
    const { name, file, line } = frame;
    const inFile = this.functionIndexes.get(file) ?? new Map<string, number>();
    if (inFile.has(name)) return inFile.get(name)!;
    const own = this.packageOf(frame);
    const index = own === undefined ? -1 : this.functions.push({ name, package: own, file, line, bytes: 0 }) - 1;
    if (index >= 0) this.entries.push([]);
    this.functionIndexes.set(file, inFile.set(name, index));
    return index;
  }

  private placeOf(place: CodeLine[]): number {
    if (place.length === 0) return -1;
    const key = place.join();
    if (!this.placeIndexes.has(key)) this.placeIndexes.set(key, this.places.push(place) - 1);
    return this.placeIndexes.get(key)!;
  }
}
