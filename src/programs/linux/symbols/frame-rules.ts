/** Runs the call frame instructions of one function. Their numbers are those of section 7.24 of DWARF 5. */
import { Cursor } from './dwarf-forms.ts';

/** The caller's stack pointer is `offset` above a register. Its `rbp` is saved at `savedRbp` from there, unless that is 0. */
export interface FrameRule {
  readonly register: 'rsp' | 'rbp';
  readonly offset: number;
  readonly savedRbp: number;
}

export interface FrameProgram {
  readonly from: number;
  readonly codeFactor: number;
  readonly dataFactor: number;
  readonly returnRegister: number;
  /** The instructions that give the rules at the function's first address. */
  readonly initial: Buffer;
  readonly instructions: Buffer;
}

const [RBP, RSP] = [6, 7];
/** These have an operand in their low six bits. */
const [ADVANCE, OFFSET, RESTORE] = [0x40, 0x80, 0xc0];
// biome-ignore format: a table
const OP = {
  nop: 0, advance1: 2, advance2: 3, advance4: 4, offset: 5, restore: 6, undefined: 7, sameValue: 8, register: 9,
  remember: 10, recall: 11, cfa: 12, cfaRegister: 13, cfaOffset: 14, cfaExpression: 15, expression: 16, signedOffset: 17,
  signedCfa: 18, signedCfaOffset: 19, valueOffset: 20, signedValueOffset: 21, valueExpression: 22, argumentsSize: 0x2e,
} as const;

interface Row {
  /** With `offset`, it gives the canonical frame address, unless an expression does. */
  register: number;
  offset: number;
  isComputed: boolean;
  /** By register: where it is saved, from that address. A register with any other rule has no entry. */
  readonly saved: Map<number, number | undefined>;
}

const copyOf = (row: Row): Row => ({ ...row, saved: new Map(row.saved) });

function skipExpression(cursor: Cursor): void {
  cursor.at = cursor.varying() + cursor.at;
}

class Interpreter {
  row: Row = { register: -1, offset: 0, isComputed: false, saved: new Map() };
  private first = this.row;
  private readonly remembered: Row[] = [];
  private readonly program: FrameProgram;

  constructor(program: FrameProgram) {
    this.program = program;
  }

  /** Returns false at an unknown instruction, such as `DW_CFA_set_loc`, which no assembler for x86-64 writes. */
  runUntil(instructions: Buffer, address: number): boolean {
    const cursor = new Cursor(instructions, 0);
    this.first = copyOf(this.row);
    for (let location = this.program.from; location <= address && cursor.at < instructions.length;) {
      const code = cursor.fixed(1);
      if (code >= RESTORE) this.restore(code - RESTORE);
      else if (code >= OFFSET) this.row.saved.set(code - OFFSET, cursor.varying() * this.program.dataFactor);
      else if (code >= ADVANCE) location += (code - ADVANCE) * this.program.codeFactor;
      else if (code >= OP.advance1 && code <= OP.advance4)
        location += cursor.fixed(2 ** (code - OP.advance1)) * this.program.codeFactor;
      else if (!this.changeFrame(code, cursor) && !this.changeRegister(code, cursor)) return false;
    }
    return true;
  }

  private restore(register: number): void {
    this.row.saved.set(register, this.first.saved.get(register));
  }

  private changeFrame(code: number, cursor: Cursor): boolean {
    const { row } = this;
    if (code === OP.cfa || code === OP.signedCfa || code === OP.cfaRegister) {
      row.register = cursor.varying();
      row.isComputed = false;
    }
    if (code === OP.cfa || code === OP.cfaOffset) row.offset = cursor.varying();
    else if (code === OP.signedCfa || code === OP.signedCfaOffset)
      row.offset = cursor.signed() * this.program.dataFactor;
    else if (code === OP.cfaExpression) {
      skipExpression(cursor);
      row.isComputed = true;
    } else if (code === OP.remember) this.remembered.push(copyOf(row));
    else if (code === OP.recall) this.row = this.remembered.pop() ?? row;
    else if (code === OP.argumentsSize) cursor.varying();
    else return code === OP.nop || code === OP.cfaRegister;
    return true;
  }

  private changeRegister(code: number, cursor: Cursor): boolean {
    const { saved } = this.row;
    const register = cursor.varying();
    saved.delete(register);
    if (code === OP.offset) saved.set(register, cursor.varying() * this.program.dataFactor);
    else if (code === OP.signedOffset) saved.set(register, cursor.signed() * this.program.dataFactor);
    else if (code === OP.restore) this.restore(register);
    else if (code === OP.expression || code === OP.valueExpression) skipExpression(cursor);
    else if (code === OP.register || code === OP.valueOffset || code === OP.signedValueOffset) cursor.varying();
    else return code === OP.undefined || code === OP.sameValue;
    return true;
  }
}

/** Undefined where the frame is not one that a plain call has made, as in a signal handler or at the end of a stack. */
export function ruleOf(program: FrameProgram, address: number): FrameRule | undefined {
  const interpreter = new Interpreter(program);
  if (!interpreter.runUntil(program.initial, Infinity) || !interpreter.runUntil(program.instructions, address))
    return undefined;
  const { register, offset, isComputed, saved } = interpreter.row;
  if (isComputed || offset < 0 || saved.get(program.returnRegister) !== -8) return undefined;
  if (register !== RSP && register !== RBP) return undefined;
  return { register: register === RSP ? 'rsp' : 'rbp', offset, savedRbp: Math.min(0, saved.get(RBP) ?? 0) || 0 };
}
