/** The functions that have led to a system call, by names that stay the same when the program is built again. */
import { basename } from 'node:path';
import { shortName } from '../../plan/own-code.ts';
import { type StackFrame, stackOf } from '../../programs/linux/debugging/stacks.ts';
import { ignoreUnreadable } from '../../programs/linux/symbols/elf.ts';
import type { Thread } from '../../programs/linux/tasks/tasks.ts';
import { ownBinaryIn } from './own-binary.ts';
import { type Callers, UNKNOWN_CALLERS } from './stack-reader.ts';

const C_LIBRARY = /^(libc|libpthread|libstdc\+\+|libc\+\+|ld-musl)[.-]/;
const GO_PLUMBING = /^(runtime|syscall|os|io|bufio|internal|encoding|sync|golang\.org\/x\/sys)[./]/;
const NATIVE_PLUMBING = /^(_start$|__|<?&?(std|core|alloc)::)/;
/** Compilers number closures and the copies of functions anew in each build. */
const NUMBERED = /(\.(func|gowrap|deferwrap|constprop|isra|part|cold|llvm|lto_priv)[.\d]*)+$/;
const RUST_ESCAPES: Readonly<Record<string, string>> = { LT: '<', GT: '>', RF: '&', u20: ' ', u7b: '{', u7d: '}' };

/** The path of a C++ or Rust function, without the types of its arguments and the hashes of its build. */
export function plainName(symbol: string): string {
  const name = symbol.replace(NUMBERED, '');
  if (!/^_[ZR]/.test(name)) return name;
  const isRustV0 = name.startsWith('_R');
  const length = isRustV0 ? /^(?:[sB][\da-zA-Z]*_|[\D0])*([1-9]\d*)_?/ : /^(?:_ZZ?N?K?(?:St)?)?L?(\d+)/;
  const parts = /^_ZN?K?St/.test(name) ? ['std'] : [];
  let rest = name;
  for (let match = length.exec(rest); match !== null; match = length.exec(rest)) {
    const end = match[0].length + Number(match[1]);
    parts.push(rest.slice(match[0].length, end));
    rest = rest.slice(end);
  }
  const path = parts.filter((part) => !/^h[\da-f]{16}$/.test(part)).join('::');
  return path.replace(/(?:\b_)?\$(\w+?)\$/g, (_, code) => RUST_ESCAPES[code] ?? '').replaceAll('..', '::') || name;
}

/** A node in the tree of the stacks that have been seen. Each frame is two steps: its binary, and its address. */
interface Seen {
  readonly next: Map<object | number, Seen>;
  callers?: Callers;
}

function stepOf({ next }: Seen, key: object | number): Seen {
  return next.get(key) ?? next.set(key, { next: new Map() }).get(key)!;
}

export class CallerNames {
  private readonly stacks: Seen = { next: new Map() };
  private readonly bySymbol = new Map<string, string>();
  private isBroken = false;
  private readsInlined: boolean;

  constructor(readsInlined: boolean) {
    this.readsInlined = readsInlined;
  }

  /** Equal stacks give the same object. */
  of(thread: Thread): Callers {
    if (this.isBroken) return UNKNOWN_CALLERS;
    try {
      return thread.process.code.some((code) => ownBinaryIn(thread, code)) ? this.read(thread) : UNKNOWN_CALLERS;
    } catch (error) {
      ignoreUnreadable(error);
      this.isBroken = true;
      return UNKNOWN_CALLERS;
    }
  }

  private read(thread: Thread): Callers {
    const frames = stackOf(thread);
    let seen = this.stacks;
    for (const { code, binary, address } of frames)
      seen = stepOf(stepOf(seen, ownBinaryIn(thread, code) ?? binary), address);
    seen.callers ??= this.callersIn(thread, frames);
    return seen.callers;
  }

  private callersIn(thread: Thread, frames: readonly StackFrame[]): Callers {
    const own = frames.filter(({ code }) => ownBinaryIn(thread, code) !== undefined);
    // A set makes all depths of a recursion alike.
    const names = [...new Set(own.map((frame) => this.nameOf(frame)))].filter((name) => name !== '');
    const innermost = frames.find(({ code }) => !C_LIBRARY.test(basename(code.path)));
    const inlined = new Map(own.toReversed().map((frame) => [this.nameOf(frame), this.inlinedAt(thread, frame)]));
    return { names, inlined, areKnown: names.length > 0 && innermost === own[0] };
  }

  /** Go inlines only tiny functions, which is not worth reading all lines of its large binaries. */
  private inlinedAt(thread: Thread, frame: StackFrame): string[] {
    if (!this.readsInlined || frame.binary.isGo) return [];
    try {
      const functions = ownBinaryIn(thread, frame.code)!.functionsAt(frame.address);
      return functions.slice(0, -1).map(({ name }) => shortName(name));
    } catch (error) {
      // The symbols still name the sites where the lines cannot be read.
      ignoreUnreadable(error);
      this.readsInlined = false;
      return [];
    }
  }

  private nameOf({ binary, address }: StackFrame): string {
    const symbol = binary.routineAt(address)?.name ?? '';
    if (!this.bySymbol.has(symbol)) {
      const name = plainName(symbol);
      this.bySymbol.set(symbol, (binary.isGo ? GO_PLUMBING : NATIVE_PLUMBING).test(name) ? '' : shortName(name));
    }
    return this.bySymbol.get(symbol)!;
  }
}
