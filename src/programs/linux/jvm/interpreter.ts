/** Finds the tables by which HotSpot's interpreter goes from one bytecode to the next. Its library does not export them. */
import { readLong } from '../struct.ts';
import type { CodeCache } from './code-cache.ts';
import { UnreadableJvm } from './tables.ts';
import type { Vm } from './vm.ts';

/** A table has a row for each type that the top operand can have in a register. The last row is for none. */
const [STATES, OBJECT_STATE, NO_OPERAND_STATE] = [10, 8, 9];
export const ROW_BYTES = 8 * 256;
export const TABLE_BYTES = STATES * ROW_BYTES;

/** `mov r10, ROW` and `jmp [r10 + 8 * rbx]` end every bytecode. */
const [LOAD_ROW, JUMP] = [Buffer.from('49ba', 'hex'), Buffer.from('41ff24da', 'hex')];
const LOAD_BYTES = LOAD_ROW.length + 8;
/** Where the interpreter polls for a safepoint, it loads another row and jumps over the usual one. */
const SKIP_LOAD = Buffer.from([0xeb, LOAD_BYTES]);
const ATHROW = 0xbf;
/** The code of `athrow` checks for null, and then has this jump. */
const LONG_JUMP = 0xe9;

export class Interpreter {
  /** The table that bytecodes use, and the one that leads back to a bytecode after a safepoint. */
  readonly tables: readonly [active: number, normal: number];
  private readonly vm: Vm;
  private readonly safepointTable: number;
  private readonly throwingAt: number;

  constructor(vm: Vm, { interpreter: { from, to } }: CodeCache) {
    const code = vm.bytes(from, to - from);
    const uses = new Map<number, number>();
    let safepointRow = 0;
    for (let at = code.indexOf(JUMP); at >= 0; at = code.indexOf(JUMP, at + 1)) {
      const load = at - LOAD_BYTES;
      if (!hasAt(code, load, LOAD_ROW)) continue;
      const row = readLong(code, at - 8);
      uses.set(row, (uses.get(row) ?? 0) + 1);
      const poll = load - SKIP_LOAD.length - LOAD_BYTES;
      if (hasAt(code, poll, LOAD_ROW) && hasAt(code, load - SKIP_LOAD.length, SKIP_LOAD))
        safepointRow = Math.max(safepointRow, readLong(code, poll + LOAD_ROW.length));
    }
    // Most bytecodes leave no operand in a register, and so does every safepoint.
    const rows = [...uses.keys()].sort((one, other) => uses.get(other)! - uses.get(one)!);
    const tableOf = (row = 0): number => row - NO_OPERAND_STATE * ROW_BYTES;
    const active = tableOf(rows[0]);
    const others = rows.filter((row) => row < active || row >= active + TABLE_BYTES);
    this.vm = vm;
    this.tables = [active, tableOf(others[0])];
    this.safepointTable = tableOf(safepointRow);
    const [first, second] = this.tables.map((table) => vm.bytes(table, TABLE_BYTES));
    if (safepointRow === 0 || !first!.equals(second!)) throw new UnreadableJvm('its interpreter is of an unknown form');
    this.throwingAt = readLong(first!, OBJECT_STATE * ROW_BYTES + 8 * ATHROW);
  }

  /**
   * The code that lets a pending garbage collection happen, and then begins the same bytecode again. `offset` is that of the
   * entry of a table which the thread was about to use. Without it, all operands must be on the stack.
   */
  safepointEntry(offset = NO_OPERAND_STATE * ROW_BYTES): number {
    return this.vm.long(this.safepointTable + offset);
  }

  /** An exception passes this address in each interpreted frame that it reaches. It is then in rax. */
  exceptionEntry(): number {
    const code = this.vm.bytes(this.throwingAt, 16);
    const jump = code.indexOf(LONG_JUMP);
    return this.throwingAt + jump + 5 + code.readInt32LE(jump + 1);
  }
}

const hasAt = (code: Buffer, at: number, bytes: Buffer): boolean =>
  at >= 0 && code.subarray(at, at + bytes.length).equals(bytes);
