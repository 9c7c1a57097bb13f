import { PAGE_BYTES } from '../abi.ts';
import { EHDR, PHDR } from '../symbols/elf.ts';
import { GATE, GATE_OFFSET, SHARED_AT } from './addon.ts';

const IDENT = [0x7f, 0x45, 0x4c, 0x46, 2, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0];
const [ET_EXEC, EM_X86_64, PT_LOAD, PT_GNU_STACK] = [2, 62, 1, 0x6474_e551];
const [READ_AND_EXECUTE, READ_AND_WRITE] = [5, 6];

/** The executable with which every real process begins. It holds only the gate, and the shared memory then replaces it. */
export function emptyProgram(): Buffer {
  const size = 2 * PAGE_BYTES;
  const sizes = { phoff: EHDR.size, ehsize: EHDR.size, phentsize: PHDR.size, phnum: 2 };
  const headers = [
    EHDR.encode({
      ident: IDENT,
      type: ET_EXEC,
      machine: EM_X86_64,
      version: 1,
      entry: SHARED_AT + GATE_OFFSET,
      ...sizes,
    }),
    PHDR.encode({ type: PT_LOAD, flags: READ_AND_EXECUTE, address: SHARED_AT, size, memsz: size }),
    PHDR.encode({ type: PT_GNU_STACK, flags: READ_AND_WRITE }),
  ];
  const bytes = Buffer.concat(headers, size);
  bytes.set(GATE, GATE_OFFSET);
  return bytes;
}
