/**
 * The conditions of breakpoints, which gdb compiles to agent expressions. If gdb had to test each one itself, going backwards
 * would take several runs for every hit whose condition is false.
 */
import { padded } from '../../abi.ts';
import type { Thread } from '../../tasks/tasks.ts';
import { oneRegister } from './registers.ts';

// biome-ignore format: a table
const OP = {
  logNot: 0x0e, bitNot: 0x12, ext: 0x16, ref8: 0x17, ref64: 0x1a, ifGoto: 0x20, goto: 0x21, const8: 0x22, const64: 0x25,
  reg: 0x26, end: 0x27, dup: 0x28, pop: 0x29, zeroExt: 0x2a, swap: 0x2b,
} as const;
const STEPS_MAX = 10_000;

const signed = (value: bigint): bigint => BigInt.asIntN(64, value);

/** By opcode. The values on the stack are unsigned. */
const BINARY: Readonly<Record<number, (left: bigint, right: bigint) => bigint | boolean>> = {
  2: (left, right) => left + right,
  3: (left, right) => left - right,
  4: (left, right) => left * right,
  5: (left, right) => signed(left) / signed(right),
  6: (left, right) => left / right,
  7: (left, right) => signed(left) % signed(right),
  8: (left, right) => left % right,
  9: (left, right) => left << (right & 63n),
  10: (left, right) => signed(left) >> (right & 63n),
  11: (left, right) => left >> (right & 63n),
  15: (left, right) => left & right,
  16: (left, right) => left | right,
  17: (left, right) => left ^ right,
  19: (left, right) => left === right,
  20: (left, right) => signed(left) < signed(right),
  21: (left, right) => left < right,
};

function cannotEvaluate(): never {
  throw new RangeError('the condition cannot be evaluated here');
}

const littleEndian = (bytes: Buffer): bigint => padded(8, bytes).readBigUInt64LE();

function evaluate(code: Buffer, { tracee }: Thread): bigint {
  const stack: bigint[] = [];
  let at = 0;
  const pop = (): bigint => stack.pop() ?? cannotEvaluate();
  const push = (...values: (bigint | boolean)[]): void => {
    for (const value of values) stack.push(BigInt.asUintN(64, BigInt(value)));
  };
  const operand = (bytes: number): bigint => littleEndian(Buffer.from(code.subarray(at, (at += bytes))).reverse());
  const load = (bytes: number): bigint => {
    const value = tracee.memory.peek(Number(pop()), bytes);
    return value.length === bytes ? littleEndian(value) : cannotEvaluate();
  };
  for (let steps = 0; steps < STEPS_MAX; steps++) {
    const op = code[at++] ?? cannotEvaluate();
    const binary = BINARY[op];
    if (binary !== undefined) {
      const right = pop();
      push(binary(pop(), right));
    } else if (op >= OP.const8 && op <= OP.const64) push(operand(1 << (op - OP.const8)));
    else if (op >= OP.ref8 && op <= OP.ref64) push(load(1 << (op - OP.ref8)));
    else if (op === OP.reg) push(littleEndian(oneRegister(tracee, Number(operand(2)))));
    else if (op === OP.logNot) push(pop() === 0n);
    else if (op === OP.bitNot) push(~pop());
    else if (op === OP.ext) push(BigInt.asIntN(Number(operand(1)), pop()));
    else if (op === OP.zeroExt) push(BigInt.asUintN(Number(operand(1)), pop()));
    else if (op === OP.dup) push(stack.at(-1) ?? cannotEvaluate());
    else if (op === OP.swap) push(pop(), pop());
    else if (op === OP.pop) pop();
    else if (op === OP.goto || op === OP.ifGoto) {
      const target = Number(operand(2));
      if (op === OP.goto || pop() !== 0n) at = target;
    } else return op === OP.end ? pop() : cannotEvaluate();
  }
  return cannotEvaluate();
}

/** gdb tests a condition again after the stop, so one that fails here, as by a bad pointer, counts as true. */
function holds(code: Buffer, thread: Thread): boolean {
  try {
    return evaluate(code, thread) !== 0n;
  } catch (error) {
    if (error instanceof RangeError) return true;
    throw error;
  }
}

/** `list` is the end of a `Z0` packet. It has an expression for each breakpoint at the address, or none. */
export function conditionOf(list: string): (thread: Thread) => boolean {
  const codes = [...list.matchAll(/X[\da-f]+,([\da-f]*)/g)].map(([, hex]) => Buffer.from(hex!, 'hex'));
  return (thread) => codes.length === 0 || codes.some((code) => holds(code, thread));
}
