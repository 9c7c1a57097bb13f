/**
 * A program may ask about the processor in code that it generates, as a JVM does. So such code is at first either writable or
 * executable, and a page is searched when it becomes executable.
 */
import { PAGE_BYTES, PROT } from '../abi.ts';
import { roundUp } from '../struct.ts';
import { questionsIn } from '../symbols/machine-instructions.ts';
import { setTraps } from './instructions.ts';
import { REGISTER, type Tracee } from './tracee.ts';

const ALL_RIGHTS = PROT.READ | PROT.WRITE | PROT.EXEC;
const SI_ADDR_OFFSET = 16;
const INSTRUCTION_BYTES_MAX = 15;
/** The search looks at the instructions on both sides of a question. */
const MARGIN_BYTES = 64;
const SEARCHED_BYTES_MAX = 1 << 20;

function trapQuestions(tracee: Tracee, from: number, length: number): void {
  const { memory } = tracee;
  const before = memory.peek(from - MARGIN_BYTES, MARGIN_BYTES);
  const code = Buffer.concat([before, memory.peek(from, Math.min(length, SEARCHED_BYTES_MAX) + MARGIN_BYTES)]);
  const found = questionsIn(code, from - before.length).filter(
    ({ address }) => from <= address && address < from + length,
  );
  if (found.length === 0) return;
  // A change of a shared mapping would reach its file.
  const shared = tracee.mappings().filter(({ rights }) => rights.endsWith('s'));
  setTraps(
    tracee,
    found.filter(({ address }) => !shared.some((each) => each.from <= address && address < each.to)),
  );
}

/** Gives back the rights that the program has asked for, except where it has since unmapped or closed a range. */
function endWatch(tracee: Tracee): void {
  const { space } = tracee;
  const open = space.watched.length === 0 ? [] : tracee.mappings().filter(({ rights }) => /^r(w-|-x)/.test(rights));
  for (const [start, end] of space.watched)
    for (const mapping of open) {
      const [from, to] = [Math.max(start, mapping.from), Math.min(end, mapping.to)];
      if (from < to) tracee.perform('mprotect', from, to - from, ALL_RIGHTS);
    }
  space.watched = [];
}

function countChange(tracee: Tracee): void {
  if (--tracee.space.changesLeft === 0) endWatch(tracee);
}

/** Has `apply` map or protect a range, with fewer rights if it is to be watched. That returns its address, or an error. */
export function withWatch(tracee: Tracee, length: number, rights: number, apply: (rights: number) => number): number {
  const { space } = tracee;
  const isWatched = space.changesLeft > 0 && (rights | PROT.READ) === ALL_RIGHTS;
  const at = apply(isWatched ? PROT.READ | PROT.WRITE : rights);
  if (at < 0 || space.changesLeft <= 0) return at;
  const end = at + roundUp(length, PAGE_BYTES);
  space.unwatch(at, end);
  if (isWatched) space.watched = [...space.watched, [at, end]];
  return at;
}

export function protect(tracee: Tracee, at: number, length: number, rights: number): number {
  const result = withWatch(tracee, length, rights, (given) => tracee.perform('mprotect', at, length, given) || at);
  if (result < 0) return result;
  if (tracee.space.changesLeft > 0 && (rights | PROT.READ) === (PROT.READ | PROT.EXEC)) {
    trapQuestions(tracee, at, length);
    countChange(tracee);
  }
  return 0;
}

/** Lets a thread run or write the watched page at which it got SIGSEGV. False if the fault has another cause. */
export function changeWatchedPage(tracee: Tracee): boolean {
  if (tracee.space.watched.length === 0) return false;
  const address = Number(tracee.signalInfo.readBigUInt64LE(SI_ADDR_OFFSET));
  // `munmap` and the removal of all rights cause no stop, so the page may no longer be the program's generated code.
  if (!tracee.space.isWatched(address) || tracee.memory.peek(address, 1).length === 0) return false;
  const page = address - (address % PAGE_BYTES);
  const ahead = address - tracee.get(REGISTER.rip);
  const runs = ahead >= 0 && ahead < INSTRUCTION_BYTES_MAX;
  if (runs) trapQuestions(tracee, page, PAGE_BYTES);
  tracee.perform('mprotect', page, PAGE_BYTES, PROT.READ | (runs ? PROT.EXEC : PROT.WRITE));
  countChange(tracee);
  return true;
}
