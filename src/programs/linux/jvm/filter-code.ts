/** The machine code of the filter that bytecode-traps.ts describes, and the layout of its memory. */
import { longBytes, PAGE_BYTES } from '../abi.ts';
import { FILTER_AT, FILTER_CODE_BYTES } from '../tracing/space.ts';
import { SLOT } from './frames.ts';
import { ROW_BYTES, TABLE_BYTES } from './interpreter.ts';

/** A set of addresses is a hash table. An address begins its search at its lower 16 bits, and no search wraps around. */
export const [HOME_SLOTS, SET_SLOTS] = [1 << 16, (1 << 16) + (1 << 13)];
/** The sets of a further stage would not fit below the kernel's own pages. */
const STAGES = 3;

/** The variables have a page of their own, because a write near running code is very slow. */
const VARIABLES_AT = FILTER_AT + FILTER_CODE_BYTES;
const SAVED_RCX = VARIABLES_AT;
const SAVED_R11 = VARIABLES_AT + 8;
const SCRATCH = VARIABLES_AT + 16;
const LOWEST_FRAMES = VARIABLES_AT + 24;
/** The interpreter's table as it was, followed by the address of the row of each of its entries. */
export const TABLE_COPY_AT = VARIABLES_AT + PAGE_BYTES;
const SETS_AT = TABLE_COPY_AT + 2 * TABLE_BYTES;
export const FILTER_BYTES = SETS_AT + STAGES * 8 * SET_SLOTS - FILTER_AT;

export const setOf = (stage: number): number => SETS_AT + stage * 8 * SET_SLOTS;
/** The variable with the negative of the lowest frame pointer at which a stage traps. */
export const lowestFrameOf = (stage: number): number => LOWEST_FRAMES + 8 * stage;

/** Puts instructions together. Each is its bytes in hexadecimal, and may end with the distance to a label or an address. */
class Assembler {
  readonly labels = new Map<string, number>();
  private readonly bytes: number[] = [];
  private readonly references: { readonly end: number; readonly size: number; readonly to: string | number }[] = [];

  label(name: string): void {
    this.labels.set(name, FILTER_AT + this.bytes.length);
  }

  add(hex: string, to?: string | number, size = 4): void {
    this.bytes.push(...Buffer.from(hex, 'hex'));
    if (to === undefined) return;
    this.bytes.push(...Buffer.alloc(size));
    this.references.push({ end: this.bytes.length, size, to });
  }

  /** No instruction of the filter changes the flags, so this is its only condition. */
  jumpIfRcxIsZero(label: string): void {
    this.add('e3', label, 1);
  }

  finish(): Buffer {
    const code = Buffer.from(this.bytes);
    for (const { end, size, to } of this.references)
      code.writeIntLE((typeof to === 'string' ? this.labels.get(to)! : to) - FILTER_AT - end, end - size, size);
    return code;
  }
}

function save(code: Assembler): void {
  code.add('48890d', SAVED_RCX); // mov [SAVED_RCX], rcx
  code.add('4c891d', SAVED_R11); // mov [SAVED_R11], r11
}

function restore(code: Assembler): void {
  code.add('488b0d', SAVED_RCX); // mov rcx, [SAVED_RCX]
  code.add('4c8b1d', SAVED_R11); // mov r11, [SAVED_R11]
}

/** Looks for the address in r13. A set has the negatives of its addresses, and 0 in its free slots. */
function search(code: Assembler, stage: number, name: string, found: string, missing: string): void {
  code.add('410fb7cd'); // movzx ecx, r13w
  code.add('4c8d1d', setOf(stage)); // lea r11, [SET]
  code.add('4d8d5ccbf8'); // lea r11, [r11 + 8 * rcx - 8]
  code.label(name);
  code.add('4d8d5b08'); // lea r11, [r11 + 8]
  code.add('498b0b'); // mov rcx, [r11]
  code.jumpIfRcxIsZero(missing);
  code.add('4a8d0c29'); // lea rcx, [rcx + r13]
  code.jumpIfRcxIsZero(found);
  code.add('eb', name, 1); // jmp NAME
}

/** Another thread may run while one stands at a trap, so the variables hold nothing of it there. */
function addStage(code: Assembler, stage: number): void {
  const at = (name: string): string => `${name} ${stage}`;
  const cache = Buffer.from(Int8Array.of(SLOT.cache).buffer).toString('hex');
  code.label(at('begin'));
  code.add('4c892d', SCRATCH); // mov [SCRATCH], r13
  code.add(`4c8b6d${cache}`); // mov r13, [rbp + SLOT.cache]
  search(code, stage, at('class'), at('known'), at('unknown'));
  code.label(at('unknown'));
  code.add('4c8b2d', SCRATCH); // mov r13, [SCRATCH]
  code.add('eb', at('hit'), 1); // jmp HIT
  code.label(at('known'));
  code.add('4c8b2d', SCRATCH); // mov r13, [SCRATCH]
  search(code, stage, at('bytecode'), at('hit'), at('frame'));
  code.label(at('frame'));
  code.add('488b0d', lowestFrameOf(stage)); // mov rcx, [LOWEST_FRAME]
  code.add('488d0c29'); // lea rcx, [rcx + rbp]
  code.add('480fc9'); // bswap rcx
  code.add('0fb6c9'); // movzx ecx, cl
  code.jumpIfRcxIsZero(at('hit'));
  code.add('eb', at('end'), 1); // jmp END
  code.label(at('hit'));
  restore(code);
  code.label(at('trap'));
  code.add('90'); // nop
  save(code);
  code.label(at('end'));
}

export interface FilterCode {
  readonly bytes: Buffer;
  /** What the interpreter's tables must have for the filter to run. */
  readonly table: Buffer;
  /** By stage, the address of a `nop` that a thread passes only if it is to be trapped. */
  readonly traps: readonly number[];
}

const OFFSETS = Array.from({ length: TABLE_BYTES / 8 }, (_, index) => 8 * index);

/** What belongs at TABLE_COPY_AT, for a table at this address. */
export function tableCopy(table: Buffer, address: number): Buffer {
  return Buffer.concat([table, ...OFFSETS.map((offset) => longBytes(address + offset - (offset % ROW_BYTES)))]);
}

/**
 * Each entry of the table leads to a stub that puts the address of its copy into r10. The interpreter usually comes with
 * the row in r10 and the bytecode in rbx, but not on its way to the handler of an exception.
 */
function assemble(): FilterCode {
  const code = new Assembler();
  const stages = Array.from({ length: STAGES }, (_, stage) => stage);
  code.label('filter');
  save(code);
  for (const stage of stages) addStage(code, stage);
  code.add('4d8b1a'); // mov r11, [r10]
  code.add('4c891d', SCRATCH); // mov [SCRATCH], r11
  code.add(`4d8b92${longBytes(TABLE_BYTES).toString('hex', 0, 4)}`); // mov r10, [r10 + TABLE_BYTES]
  restore(code);
  code.add('ff25', SCRATCH); // jmp [SCRATCH]
  for (const offset of OFFSETS) {
    code.label(`stub ${offset}`);
    code.add('4c8d15', TABLE_COPY_AT + offset); // lea r10, [COPY]
    code.add('e9', 'filter'); // jmp FILTER
  }
  const addressOf = (label: string): number => code.labels.get(label)!;
  return {
    bytes: code.finish(),
    table: Buffer.concat(OFFSETS.map((offset) => longBytes(addressOf(`stub ${offset}`)))),
    traps: stages.map((stage) => addressOf(`trap ${stage}`)),
  };
}

let known: FilterCode | undefined;

/** It is the same for every JVM. */
export const filterCode = (): FilterCode => (known ??= assemble());
