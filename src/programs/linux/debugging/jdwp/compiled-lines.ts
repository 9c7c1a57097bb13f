/**
 * Finds the lines with breakpoints in the code that the JVM has compiled. Only at a call does such code say what its
 * frames are, so a line can stop only before its first call.
 */
import { type JavaMethod, lineAt } from '../../jvm/classes.ts';
import type { Compiled } from '../../jvm/code-cache.ts';
import type { Jvm } from '../../jvm/jvm.ts';
import { ifReadable } from '../../jvm/tables.ts';

/** The instruction `call` with a distance. */
const CALL = 0xe8;
export const CALL_BYTES = 5;

export interface Line {
  readonly method: JavaMethod;
  readonly bci: number;
}

interface Call<Owner> {
  readonly line: Owner;
  readonly compiled: Compiled;
  /** How many inlined frames lie within the frame of the line. */
  readonly depth: number;
}

export class CompiledLines<Owner extends Line> {
  private readonly jvm: Jvm;
  /** Hears of each line that is in compiled code, and whether it has a call there. */
  private readonly onFound: (line: Owner, hasCall: boolean) => void;
  private lines: readonly Owner[] = [];
  /** By the address of a call instruction. */
  private readonly calls = new Map<number, Call<Owner>[]>();
  private readonly searched = new Map<number, number>();
  private isStale = false;

  constructor(jvm: Jvm, onFound: (line: Owner, hasCall: boolean) => void) {
    this.jvm = jvm;
    this.onFound = onFound;
  }

  setLines(lines: readonly Owner[]): void {
    if (lines.length === this.lines.length && lines.every((line, at) => line === this.lines[at])) return;
    this.lines = lines;
    this.calls.clear();
    this.searched.clear();
    this.isStale = true;
  }

  /** To be called when a compiler runs. */
  expectNewCode(): void {
    this.isStale = true;
  }

  addresses(): number[] {
    const { code } = this.jvm;
    if (this.isStale && this.lines.length > 0) {
      this.jvm.refresh();
      for (const compiled of code.newMethods(this.searched)) ifReadable(() => this.search(compiled));
    }
    this.isStale = false;
    for (const [address, [call]] of this.calls) if (!code.stillHas(call!.compiled)) this.calls.delete(address);
    return [...this.calls.keys()];
  }

  at(address: number): readonly Call<Owner>[] {
    return this.calls.get(address) ?? [];
  }

  private search(compiled: Compiled): void {
    const { code } = this.jvm;
    const methods = code.methodsIn(compiled);
    for (const line of this.lines.filter(({ method }) => methods.includes(method.address))) {
      const { address, lines } = line.method;
      // A method may have been inlined at several calls. Each copy has a first call of its own.
      const firstCalls = new Map<string, { address: number; depth: number }>();
      for (const next of compiled.calls.keys()) {
        const scopes = code.scopesAt(compiled, next);
        const depth = scopes.findIndex(
          ({ method, bci }) => method.address === address && lineAt(lines, bci) === lineAt(lines, line.bci),
        );
        const copy = scopes.slice(depth + 1).map(({ bci }) => bci);
        if (depth >= 0 && !firstCalls.has(`${copy}`) && this.callsJava(next))
          firstCalls.set(`${copy}`, { address: next - CALL_BYTES, depth });
      }
      for (const call of firstCalls.values())
        this.calls.set(call.address, [...this.at(call.address), { line, compiled, depth: call.depth }]);
      this.onFound(line, firstCalls.size > 0);
    }
  }

  /** The other calls are those of rare paths, such as the one for a null pointer. */
  private callsJava(next: number): boolean {
    const { vm, code } = this.jvm;
    if (vm.u8(next - CALL_BYTES) !== CALL) return false;
    const { name, compiled } = code.blobAt(next + vm.int(next - 4));
    return compiled !== undefined || /resolve_\w+_call|adapters|vtable|InlineCacheBuffer/.test(name);
  }
}
