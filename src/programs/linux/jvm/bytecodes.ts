/** Steps through the bytecodes of a method, as a class file has them or as HotSpot has rewritten them in memory. */
import { ACCESS, type JavaClass, type LineTable } from './classes.ts';
import type { JavaFrame } from './frames.ts';
import type { Jvm } from './jvm.ts';

export const OPCODE = {
  iinc: 0x84,
  tableSwitch: 0xaa,
  throw: 0xbf,
  monitorEnter: 0xc2,
  monitorExit: 0xc3,
  wide: 0xc4,
} as const;

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, at) => from + at);

/** The opcodes from 203 on are HotSpot's own. One that stands for two bytecodes leaves the second in its place. */
const CALLS = new Set([...range(182, 185), 227]);
const SWITCHES = new Set([170, 171, 228, 229]);
const SHORT_JUMPS = new Set([...range(153, 168), 198, 199]);
const LONG_JUMPS = new Set([200, 201]);
// biome-ignore format: a table
const LENGTHS = new Map(
  Object.entries({
    2: [16, 18, ...range(21, 25), ...range(54, 58), 169, 188, ...range(224, 226), 230, 237],
    3: [17, 19, 20, 132, ...SHORT_JUMPS, ...range(178, 184), 187, 189, 192, 193, ...range(203, 219), 227, 231, ...range(233, 235)],
    4: [197],
    5: [185, 186, ...LONG_JUMPS],
  }).flatMap(([length, opcodes]) => opcodes.map((opcode) => [opcode, Number(length)] as const)),
);

/** The class has dots in its name. */
export type Callee = Readonly<Record<'holder' | 'name' | 'signature', string>>;

export interface MethodCode {
  readonly name: string;
  readonly flags: number;
  readonly code: Buffer;
  readonly lines: LineTable;
  /** The method that the call at this bci names. */
  calleeAt(bci: number): Callee;
}

export interface Instruction {
  readonly bci: number;
  readonly opcode: number;
  readonly next: number;
  /** Where it may jump. */
  readonly targets: readonly number[];
}

/** `invokedynamic` and the calls of method handles are left out. They name no method, and add an argument. */
export const isCall = (opcode: number): boolean => CALLS.has(opcode);

function switchAt(code: Buffer, bci: number, opcode: number): Instruction {
  const start = (bci + 4) & ~3;
  const int = (index: number): number => code.readInt32BE(start + 4 * index);
  // Both begin with the default. A table goes on with its range and its jumps, and the other with its count and its pairs.
  const isTable = opcode === OPCODE.tableSwitch;
  const count = isTable ? int(2) - int(1) + 1 : int(1);
  const cases = Array.from({ length: count }, (_, index) => int(3 + (isTable ? index : 2 * index)));
  const next = start + 4 * (isTable ? 3 + count : 2 + 2 * count);
  return { bci, opcode, next, targets: [int(0), ...cases].map((distance) => bci + distance) };
}

export function instructionAt(code: Buffer, bci: number): Instruction {
  const opcode = code[bci]!;
  if (SWITCHES.has(opcode)) return switchAt(code, bci, opcode);
  const wideLength = code[bci + 1] === OPCODE.iinc ? 6 : 4;
  const next = bci + (opcode === OPCODE.wide ? wideLength : (LENGTHS.get(opcode) ?? 1));
  const isJump = SHORT_JUMPS.has(opcode) || LONG_JUMPS.has(opcode);
  return { bci, opcode, next, targets: isJump ? [bci + code.readIntBE(bci + 1, next - bci - 1)] : [] };
}

export function instructionsOf(code: Buffer): Instruction[] {
  const all: Instruction[] = [];
  for (let bci = 0; bci < code.length; bci = all.at(-1)!.next) all.push(instructionAt(code, bci));
  return all;
}

/** For the top frame of a thread that waits. The interpreter moves past `monitorenter` before it takes the monitor. */
export function isEnteringMonitor({ vm }: Jvm, { method, bci, compiled }: JavaFrame): boolean {
  if (bci === 0) return (method.flags & ACCESS.synchronized) !== 0;
  return vm.u8(method.codeAt + bci - (compiled === undefined ? 1 : 0)) === OPCODE.monitorEnter;
}

/** HotSpot has replaced the operand of a call by an index into a cache, whose entry knows the place in the constant pool. */
function poolIndexOf({ vm }: Jvm, pool: number, operand: number): number {
  const { tables } = vm;
  const cache = vm.follow(pool, 'ConstantPool._cache');
  if (!tables.has('ResolvedMethodEntry')) {
    const entry = cache + tables.of('ConstantPoolCache') + operand * tables.of('ConstantPoolCacheEntry');
    return vm.u16(entry + tables.of('ConstantPoolCacheEntry._indices'));
  }
  const entries = vm.follow(cache, 'ConstantPoolCache._resolved_method_entries');
  const entry = entries + tables.of('Array<ResolvedMethodEntry>._data') + operand * tables.of('ResolvedMethodEntry');
  return vm.u16(entry + tables.of('ResolvedMethodEntry._cpool_index'));
}

function calleeOf(jvm: Jvm, pool: number, operand: number): Callee {
  const { vm, classes } = jvm;
  const method = classes.entryOf(pool, poolIndexOf(jvm, pool, operand));
  const nameAndType = classes.entryOf(pool, vm.u16(method + 2));
  return {
    holder: classes.classNameIn(pool, vm.u16(method)),
    name: classes.textIn(pool, vm.u16(nameAndType)),
    signature: classes.textIn(pool, vm.u16(nameAndType + 2)),
  };
}

/** The methods of a class that has begun to run, each with the address of its bytecodes. */
export function codeOf(jvm: Jvm, holder: JavaClass): (MethodCode & { address: number; codeAt: number })[] {
  const callees = new Map<number, Callee>();
  return jvm.classes.methodsOf(holder).map((method) => {
    const code = jvm.vm.bytes(method.codeAt, method.codeBytes);
    const calleeAt = (bci: number): Callee => {
      const operand = code.readUInt16LE(bci + 1);
      if (!callees.has(operand)) callees.set(operand, calleeOf(jvm, holder.pool, operand));
      return callees.get(operand)!;
    };
    return { ...method, code, calleeAt };
  });
}
