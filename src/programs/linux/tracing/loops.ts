/** Finds out by single steps in what kind of loop a thread is. The steps are the thread's own work, so they change nothing. */
import { createRequire } from 'node:module';
import { PAGE_BYTES } from '../abi.ts';
import { REGISTER, STOP, TRAP_FLAG, type Tracee } from './tracee.ts';

const INSTRUCTION_BYTES_MAX = 15;
const [PUSHF, SYSCALL] = [0x9c, 0x050f];
const REGISTER_BYTES = 8 * (REGISTER.threadPointer + 1);
/** Where a sample begins and ends must not decide which instructions count as the most frequent ones. */
const FREQUENT_SHARE = 0.93;

/** Gives an address from the registers. NaN stands for one that cannot be computed here. */
type Store = (tracee: Tracee) => number;

/** Where an instruction may write. */
function storesOf(code: Buffer, address: number): Store[] {
  const iced: typeof import('iced-x86') = createRequire(import.meta.url)('iced-x86');
  const { Register, OpAccess } = iced;
  const placeOf = (register: number): number | undefined => REGISTER[Register[register]!.toLowerCase() as 'rax'];
  const read = (tracee: Tracee, register: number): number => {
    if (register === Register.None) return 0;
    const place = register === Register.FS ? REGISTER.threadPointer : placeOf(register);
    return place === undefined ? Number.NaN : tracee.get(place);
  };
  const decoder = new iced.Decoder(64, code, iced.DecoderOptions.None);
  decoder.ip = BigInt(address);
  const [instruction, factory] = [decoder.decode(), new iced.InstructionInfoFactory()];
  const info = factory.info(instruction);
  const operands = info.usedMemory();
  const written = operands.filter(({ access }) => access !== OpAccess.Read && access !== OpAccess.CondRead);
  const stores = written.map(({ segment, base, index, scale, displacement }): Store => {
    const offset = Number(BigInt.asIntN(64, displacement));
    const origin = segment === Register.FS || segment === Register.GS ? segment : Register.None;
    return (tracee) => read(tracee, origin) + read(tracee, base) + read(tracee, index) * scale + offset;
  });
  if (instruction.isInvalid || instruction.mnemonic === iced.Mnemonic.Syscall) stores.push(() => Number.NaN);
  for (const each of [...operands, info, factory, instruction, decoder]) each.free();
  return stores;
}

export class Stepper {
  /** STOP.stepped, until the thread has made a system call or has got a signal. No step is taken after that. */
  stop: number = STOP.stepped;
  private readonly tracee: Tracee;
  private readonly instructions = new Map<number, { readonly code: Buffer; stores?: Store[] }>();

  constructor(tracee: Tracee) {
    this.tracee = tracee;
  }

  /** Returns whether it has taken all the steps. */
  step(count = 1): boolean {
    const { tracee } = this;
    for (let taken = 0; taken < count && this.stop === STOP.stepped; taken++) {
      // These two instructions copy the flags, and would show the program that it is being stepped.
      const { code } = this.next();
      if (code.length < 2 || code[0] === PUSHF) return false;
      this.stop = tracee.step();
      if (code.readUInt16LE(0) === SYSCALL) tracee.set(REGISTER.r11, tracee.getInt(REGISTER.r11) & ~TRAP_FLAG);
    }
    return this.stop === STOP.stepped;
  }

  /** A quick test before {@link findCycle}, which most computations fail. */
  repeatsRegisters(stepsMax: number): boolean {
    const first = this.registers();
    for (let taken = 0; taken < stepsMax && this.step(); taken++) if (this.registers() === first) return true;
    return false;
  }

  /**
   * Steps until all registers and all memory are as they were, which proves that the thread will go round for ever unless
   * another one runs. `stepsToStart` leads to a state that is the same wherever in the cycle the search began.
   */
  findCycle(stepsMax: number): { length: number; stepsToStart: number } | undefined {
    const { tracee } = this;
    const [states, vectors] = [[this.registers()], tracee.vectors()];
    const pages = new Map<number, Buffer>();
    const isAsBefore = (): boolean =>
      [...pages].every(([page, bytes]) => bytes.equals(tracee.memory.peek(page, PAGE_BYTES))) &&
      vectors.equals(tracee.vectors());
    while (states.length <= stepsMax && this.keepPages(pages) && this.step()) {
      const state = this.registers();
      if (state === states[0] && isAsBefore()) {
        const start = states.toSorted().find((each, index, all) => each !== all[index - 1] && each !== all[index + 1]);
        return start === undefined ? undefined : { length: states.length, stepsToStart: states.indexOf(start) };
      }
      states.push(state);
    }
    return undefined;
  }

  /** The first of the most frequent instructions in the outermost function that loops. Those that it calls serve others too. */
  addressOfLoop(steps: number): number {
    const { tracee } = this;
    const seen = new Map<number, { address: number; count: number; rsp: number }>();
    let address = tracee.get(REGISTER.rip);
    for (let taken = 0; taken < steps && this.step(); taken++) {
      // A string instruction takes a step for each element.
      if (address === tracee.get(REGISTER.rip)) continue;
      address = tracee.get(REGISTER.rip);
      const { count = 0, rsp = 0 } = seen.get(address) ?? {};
      seen.set(address, { address, count: count + 1, rsp: Math.max(rsp, tracee.get(REGISTER.rsp)) });
    }
    const repeated = [...seen.values()].filter(({ count }) => count > 1);
    const top = Math.max(...repeated.map(({ rsp }) => rsp));
    const outermost = repeated.filter(({ rsp }) => rsp === top).sort((one, other) => one.address - other.address);
    const least = FREQUENT_SHARE * Math.max(...outermost.map(({ count }) => count)) - 1;
    return outermost.find(({ count }) => count >= least)?.address ?? address;
  }

  private registers(): string {
    return this.tracee.state.toString('latin1', 0, REGISTER_BYTES);
  }

  private next(): { readonly code: Buffer; stores?: Store[] } {
    const address = this.tracee.get(REGISTER.rip);
    if (!this.instructions.has(address))
      this.instructions.set(address, { code: this.tracee.memory.peek(address, INSTRUCTION_BYTES_MAX) });
    return this.instructions.get(address)!;
  }

  /** Copies the pages that the next instruction may be the first to change. False if they are not known. */
  private keepPages(pages: Map<number, Buffer>): boolean {
    const { tracee } = this;
    const next = this.next();
    next.stores ??= storesOf(next.code, tracee.get(REGISTER.rip));
    for (const store of next.stores) {
      const first = Math.floor(store(tracee) / PAGE_BYTES) * PAGE_BYTES;
      if (Number.isNaN(first)) return false;
      for (const page of [first, first + PAGE_BYTES])
        if (!pages.has(page)) pages.set(page, tracee.memory.peek(page, PAGE_BYTES));
    }
    return true;
  }
}
