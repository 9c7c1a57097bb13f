/**
 * Linux looks for a program's loader in the real root. So the loader of an image is started as if it were the program. The
 * program is then mapped beside it, and the auxiliary vector is made to say what Linux would have said.
 */
import { statSync } from 'node:fs';
import { fail, PAGE_BYTES, PROT } from '../abi.ts';
import { readReal } from '../files/plain-files.ts';
import { array, roundUp, type ValueOf } from '../struct.ts';
import { EHDR, PHDR, textAt } from '../symbols/elf.ts';
import { AUXILIARY, REGISTER, type Tracee } from '../tracing/tracee.ts';

const PT = { LOAD: 1, INTERP: 3, GNU_STACK: 0x6474_e551 };
const PF = { X: 1, W: 2, R: 4 };
const ET_DYN = 3;
const EM_X86_64 = 62;
const MAP_PRIVATE_FIXED = 0x12;
const MAP_ANONYMOUS = 0x20;
const PROT_GROWSDOWN = 0x0100_0000;
const PATH_MAX = 4_096;
/** A program lies below the place where Linux may put the heap of a loader that runs by itself. */
const BASE = 0x5554_0000_0000;
const END = 0x5555_0000_0000;

type Segment = ValueOf<typeof PHDR>;
type Headers = ValueOf<typeof EHDR> & { readonly segments: readonly Segment[] };

function headersOf(real: string): Headers {
  const fileBytes = statSync(real).size;
  const isInFile = (offset: number, size: number): boolean => offset >= 0 && size >= 0 && offset + size <= fileBytes;
  const read = (offset: number, size: number): Buffer =>
    isInFile(offset, size) ? readReal(real, offset, size) : fail('ENOEXEC');
  const bytes = read(0, EHDR.size);
  const head = EHDR.read(bytes, 0);
  const isElf = bytes.toString('latin1', 0, 5) === '\x7fELF\x02';
  if (!isElf || head.machine !== EM_X86_64 || head.phentsize !== PHDR.size) fail('ENOEXEC');
  const segments = array(PHDR, head.phnum).read(read(head.phoff, head.phnum * PHDR.size), 0);
  const needed = segments.filter(({ type, size }) => (type === PT.LOAD && size !== 0) || type === PT.INTERP);
  return needed.every(({ offset, size }) => isInFile(offset, size)) ? { ...head, segments } : fail('ENOEXEC');
}

/** The path of the loader that a binary names. A static binary has none. */
export function loaderOf(real: string): string | undefined {
  const named = headersOf(real).segments.find(({ type }) => type === PT.INTERP);
  return named && textAt(readReal(real, named.offset, Math.min(named.size, PATH_MAX)), 0);
}

function mapSegment(tracee: Tracee, fd: number, at: number, { offset, size, memsz, flags }: Segment): void {
  const rights = (flags & PF.R ? PROT.READ : 0) | (flags & PF.W ? PROT.WRITE : 0) | (flags & PF.X ? PROT.EXEC : 0);
  const map = (from: number, to: number, ...rest: number[]): void => {
    if (to > END || tracee.perform('mmap', from, to - from, rights, ...rest) < 0) fail('ENOEXEC');
  };
  const slack = at % PAGE_BYTES;
  const endOfFile = size > 0 ? roundUp(at + size, PAGE_BYTES) : at - slack;
  if (size > 0) map(at - slack, endOfFile, MAP_PRIVATE_FIXED, fd, offset - slack);
  if (size > 0 && memsz > size) tracee.memory.tryWrite(at + size, Buffer.alloc(endOfFile - at - size));
  if (at + memsz > endOfFile) map(endOfFile, at + memsz, MAP_PRIVATE_FIXED | MAP_ANONYMOUS, -1, 0);
}

/** `tracee` is before the first instruction of the loader. Both paths are real. */
export function mapProgram(tracee: Tracee, program: string, loader: string): void {
  const { type, segments, phoff, phnum, entry } = headersOf(program);
  const base = type === ET_DYN ? BASE : 0;
  const loads = segments.filter((each) => each.type === PT.LOAD);
  const holder = loads.find(({ offset, size }) => offset <= phoff && phoff < offset + size) ?? fail('ENOEXEC');
  tracee.withFile(program, 0, (fd) => {
    for (const segment of loads) mapSegment(tracee, fd, base + segment.address, segment);
    return 0;
  });
  if (segments.some((each) => each.type === PT.GNU_STACK && each.flags & PF.X)) {
    const top = roundUp(tracee.get(REGISTER.rsp), PAGE_BYTES);
    tracee.perform('mprotect', top - PAGE_BYTES, PAGE_BYTES, PROT.READ | PROT.WRITE | PROT.EXEC | PROT_GROWSDOWN);
  }
  tracee.setAuxiliary({
    [AUXILIARY.PHDR]: base + holder.address - holder.offset + phoff,
    [AUXILIARY.PHNUM]: phnum,
    [AUXILIARY.BASE]: tracee.get(REGISTER.rip) - headersOf(loader).entry,
    [AUXILIARY.ENTRY]: base + entry,
  });
}
