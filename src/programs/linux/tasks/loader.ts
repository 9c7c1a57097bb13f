/**
 * Puts a program and its loader into an empty process, as execve does. Linux would choose other addresses in each release,
 * and would take the loader from the real root, even for a program from an image or a pack.
 */
import { statSync } from 'node:fs';
import { ERRNO, fail, LimitReached, MAP, PAGE_BYTES, PROT } from '../abi.ts';
import { readReal } from '../files/plain-files.ts';
import { array, roundUp, type ValueOf } from '../struct.ts';
import { EHDR, PHDR, textAt } from '../symbols/elf.ts';
import { KERNEL_PAGES_AT, STACK_TOP } from '../tracing/space.ts';
import { REGISTER, type Tracee } from '../tracing/tracee.ts';
import type { Loaded } from './first-stack.ts';
import type { CodeMapping } from './tasks.ts';

const PT = { LOAD: 1, INTERP: 3, GNU_STACK: 0x6474_e551 };
const PF = { X: 1, W: 2, R: 4 };
const ET_DYN = 3;
const EM_X86_64 = 62;
const PRIVATE_FIXED = MAP.PRIVATE | MAP.FIXED;
const PROT_GROWSDOWN = 0x0100_0000;
const PATH_MAX = 4_096;
/** Sanitizers expect a position-independent executable near here, where Linux puts it. It is aligned for huge pages. */
const PROGRAM_BASE = 0x5555_5540_0000;

type Segment = ValueOf<typeof PHDR>;

/** A binary for x86-64, by its path in the simulation and its real one. */
export interface Loadable extends ValueOf<typeof EHDR> {
  readonly path: string;
  readonly real: string;
  readonly segments: readonly Segment[];
  /** The path of the loader that it names. A static binary has none. */
  readonly loader: string | undefined;
}

export function loadableAt(path: string, real: string): Loadable {
  const fileBytes = statSync(real).size;
  const isInFile = (offset: number, size: number): boolean => offset >= 0 && size >= 0 && offset + size <= fileBytes;
  const read = (offset: number, size: number): Buffer =>
    isInFile(offset, size) ? readReal(real, offset, size) : fail('ENOEXEC');
  const bytes = read(0, EHDR.size);
  const head = EHDR.read(bytes, 0);
  const isElf = bytes.toString('latin1', 0, 5) === '\x7fELF\x02';
  if (!isElf || head.machine !== EM_X86_64 || head.phentsize !== PHDR.size) fail('ENOEXEC');
  const segments = array(PHDR, head.phnum).read(read(head.phoff, head.phnum * PHDR.size), 0);
  const loads = segments.filter(({ type }) => type === PT.LOAD);
  if (loads.length === 0 || !loads.every(({ offset, size }) => size === 0 || isInFile(offset, size))) fail('ENOEXEC');
  const named = segments.find(({ type }) => type === PT.INTERP);
  const loader = named && textAt(read(named.offset, Math.min(named.size, PATH_MAX)), 0);
  return { ...head, path, real, segments, loader };
}

const loadsOf = ({ segments }: Loadable): Segment[] => segments.filter(({ type }) => type === PT.LOAD);
const endOf = (file: Loadable): number =>
  roundUp(Math.max(...loadsOf(file).map(({ address, memsz }) => address + memsz)), PAGE_BYTES);

function mapSegment(tracee: Tracee, fd: number, at: number, { offset, size, memsz, flags }: Segment): void {
  const rights = (flags & PF.R ? PROT.READ : 0) | (flags & PF.W ? PROT.WRITE : 0) | (flags & PF.X ? PROT.EXEC : 0);
  const map = (from: number, to: number, how: number, ...rest: number[]): void => {
    const result =
      to > KERNEL_PAGES_AT ? fail('ENOEXEC') : tracee.perform('mmap', from, to - from, rights, how, ...rest);
    if (result === -ERRNO.EPERM && from > 0) throw new LimitReached('lies in a folder that is mounted with noexec');
    if (result < 0) fail('ENOEXEC');
  };
  const slack = at % PAGE_BYTES;
  const endOfFile = size > 0 ? roundUp(at + size, PAGE_BYTES) : at - slack;
  if (size > 0) map(at - slack, endOfFile, PRIVATE_FIXED, fd, offset - slack);
  if (size > 0 && memsz > size) tracee.memory.tryWrite(at + size, Buffer.alloc(endOfFile - at - size));
  if (at + memsz > endOfFile) map(endOfFile, at + memsz, PRIVATE_FIXED | MAP.ANONYMOUS | MAP.NORESERVE, -1, 0);
}

/** Returns the code among what it has mapped. */
function mapFile(tracee: Tracee, file: Loadable, base: number): CodeMapping[] {
  const { path, real } = file;
  tracee.withFile(real, 0, (fd) => {
    for (const segment of loadsOf(file)) mapSegment(tracee, fd, base + segment.address, segment);
    return 0;
  });
  return loadsOf(file)
    .filter(({ flags, size }) => flags & PF.X && size > 0)
    .map(({ address, offset, size }) => {
      const slack = address % PAGE_BYTES;
      const length = roundUp(slack + size, PAGE_BYTES);
      return { path, real, address: base + address - slack, length, offset: offset - slack };
    });
}

/** Leaves the thread before the first instruction. The program's code comes first in the result. */
export function mapProgram(tracee: Tracee, program: Loadable, loader?: Loadable): Loaded & { code: CodeMapping[] } {
  const { type, segments, phoff, phnum, entry } = program;
  const base = type === ET_DYN ? PROGRAM_BASE : 0;
  const loaderBase = loader?.type === ET_DYN ? KERNEL_PAGES_AT - endOf(loader) : 0;
  const code = [...mapFile(tracee, program, base), ...(loader ? mapFile(tracee, loader, loaderBase) : [])];
  if (segments.some((each) => each.type === PT.GNU_STACK && each.flags & PF.X))
    tracee.perform('mprotect', STACK_TOP - PAGE_BYTES, PAGE_BYTES, PROT.READ | PROT.WRITE | PROT.EXEC | PROT_GROWSDOWN);
  tracee.space.heapStart = tracee.space.heapEnd = base + endOf(program);
  tracee.set(REGISTER.rip, loader ? loaderBase + loader.entry : base + entry);
  const loads = loadsOf(program);
  const holder = loads.find(({ offset, size }) => offset <= phoff && phoff < offset + size) ?? loads[0]!;
  const headersAt = base + holder.address - holder.offset + phoff;
  return { code, headersAt, headerCount: phnum, loaderBase, entry: base + entry };
}
