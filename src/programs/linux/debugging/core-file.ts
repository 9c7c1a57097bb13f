/** Writes a core file as in core(5). Linux cannot do that here, because each simulated thread is a real process of its own. */
import { ftruncateSync, writeSync } from 'node:fs';
import { ints, longBytes, PAGE_BYTES, padded } from '../abi.ts';
import { roundUp } from '../struct.ts';
import { EHDR, PHDR } from '../symbols/elf.ts';
import type { Process, Thread } from '../tasks/tasks.ts';
import type { Tracee } from '../tracing/tracee.ts';

const NT = { PRSTATUS: 1, FPREGSET: 2, PRPSINFO: 3, AUXV: 6, FILE: 0x4649_4c45 };
const [ET_CORE, EM_X86_64, PT_LOAD, PT_NOTE] = [4, 62, 1, 4];
const IDENT = [...Buffer.from('\x7fELF\x02\x01\x01')];
/** Sizes and offsets in `elf_prstatus` and `elf_prpsinfo`. */
const PRSTATUS = { size: 336, si_signo: 0, pr_cursig: 12, pr_pid: 32, pr_reg: 112 };
const PRPSINFO = { size: 136, pr_pid: 24, pr_fname: 40, pr_psargs: 56 };
const [REGISTER_BYTES, FXSAVE_BYTES, CHUNK_BYTES] = [216, 512, 1 << 16];

function note(type: number, content: Buffer): Buffer {
  const owner = Buffer.from('CORE\0');
  return Buffer.concat([
    ints(owner.length, content.length, type),
    padded(8, owner),
    padded(roundUp(content.length, 4), content),
  ]);
}

function threadNotes({ tid, tracee }: Thread, signal: number): Buffer[] {
  const status = Buffer.alloc(PRSTATUS.size);
  status.writeInt32LE(signal, PRSTATUS.si_signo);
  status.writeInt16LE(signal, PRSTATUS.pr_cursig);
  status.writeInt32LE(tid, PRSTATUS.pr_pid);
  tracee.state.copy(status, PRSTATUS.pr_reg, 0, REGISTER_BYTES);
  return [note(NT.PRSTATUS, status), note(NT.FPREGSET, padded(FXSAVE_BYTES, tracee.vectors()))];
}

function processNote({ pid, argv }: Process, name: string): Buffer {
  const info = Buffer.alloc(PRPSINFO.size);
  info.writeInt32LE(pid, PRPSINFO.pr_pid);
  info.write(name, PRPSINFO.pr_fname, 15);
  info.write(argv.join(' '), PRPSINFO.pr_psargs, 79);
  return note(NT.PRPSINFO, info);
}

function regionsOf(tracee: Tracee) {
  return tracee
    .mappings()
    .filter(({ rights }) => rights.startsWith('r'))
    .map(({ from, to, rights, offset, path }) => {
      const file = path.startsWith('/') && !path.endsWith('(deleted)') ? path : '';
      const flags = 4 | (rights.includes('w') ? 2 : 0) | (rights.includes('x') ? 1 : 0);
      // A debugger takes code from its file, where it has no breakpoints of ours.
      const size = file !== '' && rights.startsWith('r-x') ? 0 : to - from;
      return { from, to, file, flags, size, page: offset / PAGE_BYTES };
    });
}

function fileNote(regions: ReturnType<typeof regionsOf>): Buffer {
  const mapped = regions.filter(({ file }) => file !== '');
  const numbers = [mapped.length, PAGE_BYTES, ...mapped.flatMap(({ from, to, page }) => [from, to, page])];
  return note(
    NT.FILE,
    Buffer.concat([...numbers.map(longBytes), ...mapped.map(({ file }) => Buffer.from(`${file}\0`))]),
  );
}

/** `fd` is an empty file. Memory that holds only zeros becomes a hole in it. A debugger opens on the thread `first`. */
export function writeCore(first: Thread, signal: number, fd: number): void {
  const { process } = first;
  const threads = [...new Set([first, ...process.threads])];
  const { tracee, name } = first;
  const regions = regionsOf(tracee);
  const ofProcess = [processNote(process, name), note(NT.AUXV, tracee.space.auxiliary), fileNote(regions)];
  const notes = Buffer.concat([...ofProcess, ...threads.flatMap((thread) => threadNotes(thread, signal))]);
  const phnum = regions.length + 1;
  const notesAt = EHDR.size + phnum * PHDR.size;
  const sizes = { phoff: EHDR.size, ehsize: EHDR.size, phentsize: PHDR.size, phnum };
  const headers = [
    EHDR.encode({ ident: IDENT, type: ET_CORE, machine: EM_X86_64, version: 1, ...sizes }),
    PHDR.encode({ type: PT_NOTE, offset: notesAt, size: notes.length }),
  ];
  const zeros = Buffer.alloc(CHUNK_BYTES);
  let offset = roundUp(notesAt + notes.length, PAGE_BYTES);
  for (const { from, to, flags, size } of regions) {
    headers.push(PHDR.encode({ type: PT_LOAD, flags, offset, address: from, size, memsz: to - from }));
    for (let done = 0; done < size; done += CHUNK_BYTES) {
      const bytes = tracee.memory.peek(from + done, Math.min(CHUNK_BYTES, size - done));
      if (!bytes.equals(zeros)) writeSync(fd, bytes, 0, bytes.length, offset + done);
    }
    offset += size;
  }
  writeSync(fd, Buffer.concat([...headers, notes]));
  ftruncateSync(fd, offset);
}
