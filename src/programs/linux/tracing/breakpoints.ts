import type { Memory } from './memory.ts';

export const INT3 = 0xcc;
/** Breakpoints that are at most so far apart are written together. */
const GAP_BYTES_MAX = 4_096;

/** The index of the last of these ascending numbers that is at most `value`, or -1. */
export function lastAtMost(sorted: ArrayLike<number>, value: number): number {
  let [low, high] = [-1, sorted.length - 1];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (sorted[middle]! <= value) low = middle;
    else high = middle - 1;
  }
  return low;
}

interface Group<Owner> {
  readonly owner: Owner;
  readonly addresses: ArrayLike<number>;
  /** The byte that each breakpoint has replaced, or INT3 where there is no breakpoint any more. */
  readonly originals: Uint8Array;
}

function indexIn({ addresses, originals }: Group<unknown>, address: number): number {
  const index = lastAtMost(addresses, address);
  return addresses[index] === address && originals[index] !== INT3 ? index : -1;
}

/** The breakpoints of one address space. Several owners may have one at the same address. */
export class Breakpoints<Owner> {
  private groups: Group<Owner>[] = [];
  /** The address whose instruction has been put back for one step, or 0. */
  private lifted = 0;

  /** The addresses ascend, and each is the first byte of an instruction. Those that are not mapped are left out. */
  set(memory: Memory, addresses: ArrayLike<number>, owner: Owner): void {
    const originals = new Uint8Array(addresses.length).fill(INT3);
    for (let first = 0, end = 1; first < addresses.length; first = end++) {
      while (end < addresses.length && addresses[end]! - addresses[end - 1]! <= GAP_BYTES_MAX) end++;
      const from = addresses[first]!;
      const code = memory.peek(from, addresses[end - 1]! + 1 - from);
      for (let index = first; index < end; index++) {
        const address = addresses[index]!;
        const byte = code[address - from] ?? INT3;
        originals[index] = byte === INT3 ? this.originalAt(address) : byte;
        code[address - from] = INT3;
      }
      memory.patch(from, code);
    }
    this.groups.push({ owner, addresses, originals });
  }

  /** The owner of the breakpoints that were set last hears of a hit before the others. */
  putNewestFirst(): void {
    this.groups.unshift(this.groups.pop()!);
  }

  remove(memory: Memory, address: number, owner: Owner): void {
    const original = this.originalAt(address);
    for (const group of this.groups) if (group.owner === owner) group.originals[indexIn(group, address)] = INT3;
    if (original !== INT3 && !this.has(address)) memory.patch(address, Uint8Array.of(original));
  }

  /** To be called when other code has been mapped over a range. */
  forget(from: number, to: number): void {
    for (const { addresses, originals } of this.groups)
      originals.fill(INT3, lastAtMost(addresses, from - 1) + 1, lastAtMost(addresses, to - 1) + 1);
  }

  has(address: number): boolean {
    return this.originalAt(address) !== INT3;
  }

  /** Each owner of a breakpoint at this address, with the index of the address among those that it has set. */
  at(address: number): { owner: Owner; index: number }[] {
    return this.groups
      .map((group) => ({ owner: group.owner, index: indexIn(group, address) }))
      .filter(({ index }) => index >= 0);
  }

  /** Puts the instruction back until {@link lower} is called. */
  lift(memory: Memory, address: number): void {
    if (!this.has(address)) return;
    memory.patch(address, Uint8Array.of(this.originalAt(address)));
    this.lifted = address;
  }

  lower(memory: Memory): void {
    if (this.lifted !== 0 && this.has(this.lifted)) memory.patch(this.lifted, Uint8Array.of(INT3));
    this.lifted = 0;
  }

  /** For the child of a fork, whose memory is a copy too. */
  copy(): Breakpoints<Owner> {
    const copy = new Breakpoints<Owner>();
    copy.groups = this.groups.map((group) => ({ ...group, originals: group.originals.slice() }));
    copy.lifted = this.lifted;
    return copy;
  }

  /** The byte that a breakpoint has replaced, or that of `int3` where there is none. */
  originalAt(address: number): number {
    for (const group of this.groups) {
      const index = indexIn(group, address);
      if (index >= 0) return group.originals[index]!;
    }
    return INT3;
  }
}
