/**
 * Gives a program the same addresses and the same answers about its memory on every kernel. Releases of Linux and its file
 * systems differ in the place of the heap and of large mappings, and in the advice that they know.
 */
import { ERRNO, MAP, PAGE_BYTES, PROT } from '../abi.ts';
import { roundUp } from '../struct.ts';
import { CALL_NUMBERS } from './call-names.ts';
import { LARGE_BYTES } from './filter.ts';
import { protect, withWatch } from './generated-code.ts';
import { KERNEL_PAGES_AT, MAPPINGS_TOP, STACK_BYTES, STACK_TOP } from './space.ts';
import { type Mapping, REGISTER, type Tracee } from './tracee.ts';

const [MREMAP_MAYMOVE, MREMAP_FIXED] = [1, 2];
/** The range of MAP_32BIT, and the lowest address of other mappings without a hint. */
const [LOW_FROM, LOW_TO, HIGH_FROM] = [2 ** 30, 2 ** 31, 2 ** 32];
/** Machines set `vm.mmap_min_addr` to this or less. */
const HINT_MIN = 65_536;
/** The flags and the size with which runtimes begin to use a part of the heap that they have reserved. */
const [HEAP_FLAGS, HEAP_BYTES_MIN] = [MAP.PRIVATE | MAP.FIXED | MAP.ANONYMOUS, 4 << 20];
const MADV = { NORMAL: 0, DONTNEED: 4, REMOVE: 9, HUGEPAGE: 14 };
/** The advice of Linux 6.1, by what is done for it. MADV_FREE would keep or drop a page by the real machine's load. */
// biome-ignore format: a table
const ADVICE = new Map<number, number>([
  ...[0, 1, 2, 3, 12, 13, 14, 15, 16, 17, 20, 21, 22, 23, 25].map((hint) => [hint, MADV.NORMAL] as const),
  ...[4, 8, 24].map((freeing) => [freeing, MADV.DONTNEED] as const),
  ...[10, 11, 18, 19].map((acting) => [acting, acting] as const),
]);
/** ARCH_GET_XCOMP_SUPP, ARCH_GET_XCOMP_PERM and ARCH_REQ_XCOMP_PERM. */
const STATE_REQUESTS = [0x1021, 0x1022, 0x1023];

/** The highest free place that is aligned for huge pages, or 0. */
function freePlace(tracee: Tracee, length: number, isLow = false): number {
  const [bottom, top] = isLow ? [LOW_FROM, LOW_TO] : [HIGH_FROM, KERNEL_PAGES_AT];
  const taken = tracee.mappings().filter(({ from, to }) => from < top && to > bottom);
  let end = top;
  for (const { from, to } of [...taken.reverse(), { from: 0, to: bottom }]) {
    const at = Math.floor((end - length) / LARGE_BYTES) * LARGE_BYTES;
    if (at >= to) return at;
    end = from;
  }
  return 0;
}

/** A real `mmap`. Whether it succeeds must not depend on the memory of the machine. */
export function map(
  tracee: Tracee,
  hint: number,
  length: number,
  rights: number,
  asked: number,
  fd = -1,
  offset = 0,
): number {
  // bbolt has all pages of its mostly empty file filled at each start, which changes nothing that it can see.
  const flags = (asked | MAP.NORESERVE) & ~(MAP.POPULATE | MAP.LOCKED);
  const mapAt = (at: number, more = 0): number => tracee.perform('mmap', at, length, rights, flags | more, fd, offset);
  const bytes = roundUp(length, PAGE_BYTES);
  if (bytes < LARGE_BYTES || flags & (MAP.FIXED | MAP.FIXED_NOREPLACE)) return mapAt(hint);
  const wanted = hint - (hint % PAGE_BYTES);
  if (wanted >= HINT_MIN && wanted + bytes <= MAPPINGS_TOP) {
    const result = mapAt(wanted, MAP.FIXED_NOREPLACE);
    if (result !== -ERRNO.EEXIST) return result;
  }
  const at = freePlace(tracee, bytes, (flags & MAP['32BIT']) !== 0);
  return at === 0 ? -ERRNO.ENOMEM : mapAt(at, MAP.FIXED_NOREPLACE);
}

function mapAnonymous(tracee: Tracee, hint: number, length: number, rights: number, flags: number): number {
  const at = withWatch(tracee, length, rights, (given) => map(tracee, hint, length, given, flags));
  // A process lives for only a moment of real time, in which the page faults of its heap are a large cost.
  if (at >= 0 && flags === HEAP_FLAGS && length >= HEAP_BYTES_MIN) tracee.perform('madvise', at, length, MADV.HUGEPAGE);
  return at;
}

function mremap(tracee: Tracee, from: number, before: number, length: number, flags: number, to: number): number {
  if (flags !== MREMAP_MAYMOVE || length < LARGE_BYTES - PAGE_BYTES)
    return tracee.perform('mremap', from, before, length, flags, to);
  const inPlace = before === 0 ? -ERRNO.ENOMEM : tracee.perform('mremap', from, before, length, 0);
  const at = inPlace === -ERRNO.ENOMEM ? freePlace(tracee, roundUp(length, PAGE_BYTES)) : 0;
  return at === 0 ? inPlace : tracee.perform('mremap', from, before, length, MREMAP_MAYMOVE | MREMAP_FIXED, at);
}

function brk(tracee: Tracee, wanted: number): number {
  const { space } = tracee;
  if (wanted < space.heapStart) return space.heapEnd;
  const [was, is] = [roundUp(space.heapEnd, PAGE_BYTES), roundUp(wanted, PAGE_BYTES)];
  const flags = MAP.PRIVATE | MAP.ANONYMOUS | MAP.FIXED_NOREPLACE;
  if (is > was && map(tracee, was, is - was, PROT.READ | PROT.WRITE, flags) < 0) return space.heapEnd;
  if (is < was) tracee.perform('munmap', is, was - is);
  space.heapEnd = wanted;
  return wanted;
}

function madvise(tracee: Tracee, at: number, length: number, advice: number): number {
  const done = ADVICE.get(advice);
  if (advice === MADV.HUGEPAGE) tracee.perform('madvise', at, length, advice);
  return done === undefined ? -ERRNO.EINVAL : tracee.perform('madvise', at, length, done);
}

function archPrctl(tracee: Tracee, request: number, value: number): number {
  const isPassed = tracee.space.seesRealProcessor && STATE_REQUESTS.includes(request);
  return isPassed ? tracee.perform('arch_prctl', request, value) : -ERRNO.EINVAL;
}

const [MMAP, MREMAP, BRK, MPROTECT, MADVISE, ARCH_PRCTL] = 'mmap mremap brk mprotect madvise arch_prctl'
  .split(' ')
  .map((name) => CALL_NUMBERS.get(name));

/** Carries out the call at which a thread stands, if that changes only its own memory. Otherwise returns undefined. */
export function memoryCall(tracee: Tracee): number | undefined {
  const { call, rdi, rsi, rdx, r10, r8 } = REGISTER;
  switch (tracee.getInt(call)) {
    case MMAP:
      if ((tracee.getInt(r10) & (MAP.ANONYMOUS | MAP.HUGETLB)) !== MAP.ANONYMOUS) return undefined;
      return mapAnonymous(tracee, tracee.get(rdi), tracee.get(rsi), tracee.getInt(rdx), tracee.getInt(r10));
    case MREMAP:
      return mremap(tracee, tracee.get(rdi), tracee.get(rsi), tracee.get(rdx), tracee.getInt(r10), tracee.get(r8));
    case BRK:
      return brk(tracee, tracee.get(rdi));
    case MPROTECT:
      return protect(tracee, tracee.get(rdi), tracee.get(rsi), tracee.getInt(rdx));
    case MADVISE:
      // This advice changes a file.
      if (tracee.getInt(rdx) === MADV.REMOVE) return undefined;
      return madvise(tracee, tracee.get(rdi), tracee.get(rsi), tracee.getInt(rdx));
    case ARCH_PRCTL:
      return archPrctl(tracee, tracee.getInt(rdi), tracee.get(rsi));
    default:
      return undefined;
  }
}

/** The mappings without the kernel's own pages. Kernels also differ in which neighbours they join, so all are joined. */
export function shownMappings(tracee: Tracee): Mapping[] {
  const isOwn = ({ from, to }: Mapping): boolean => to <= KERNEL_PAGES_AT || (from >= MAPPINGS_TOP && to <= STACK_TOP);
  const shown: Mapping[] = [];
  for (const real of tracee.mappings()) {
    // An inaccessible mapping may have been joined with the filling above it.
    const next = real.from < KERNEL_PAGES_AT ? { ...real, to: Math.min(real.to, KERNEL_PAGES_AT) } : { ...real };
    if (!isOwn(next) || next.from >= STACK_TOP - STACK_BYTES) continue;
    if (next.inode === 0) next.path = '';
    if (tracee.space.isWatched(next.from) && /^r(w-|-x)/.test(next.rights)) next.rights = `rwx${next.rights[3]}`;
    const last = shown.at(-1);
    const goesOn = last?.to === next.from && last.rights === next.rights && last.inode === next.inode;
    if (goesOn && (next.inode === 0 || last.offset + last.to - last.from === next.offset)) last.to = next.to;
    else shown.push(next);
  }
  return [
    ...shown,
    { from: STACK_TOP - STACK_BYTES, to: STACK_TOP, rights: 'rw-p', offset: 0, inode: 0, path: '[stack]' },
  ];
}
