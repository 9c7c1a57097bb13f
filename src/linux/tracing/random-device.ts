/**
 * Programs in C++ take their randomness from `std::random_device`, which uses `rdseed` where the processor has it. Many
 * processors cannot hide that instruction, so the one function of libstdc++ is replaced in memory by a system call.
 */

import { readFileSync } from 'node:fs';
import { readLong } from '../struct.ts';
import type { Tracee } from './tracee.ts';

const LIBRARY = /\/libstdc\+\+\.so[.\d]*$/;
/** `std::random_device::_M_getval()` */
const SYMBOL = Buffer.from('_ZNSt13random_device9_M_getvalEv\0');
const REPLACEMENT = Buffer.of(
  ...[0x50], // push rax
  ...[0x48, 0x89, 0xe7], // mov rdi, rsp
  ...[0xbe, 4, 0, 0, 0], // mov esi, 4
  ...[0x31, 0xd2], // xor edx, edx
  ...[0xb8, 0x3e, 1, 0, 0], // mov eax, SYS_getrandom
  ...[0x0f, 0x05], // syscall
  ...[0x58], // pop rax
  ...[0xc3], // ret
);
const [SECTION_BYTES, SYMBOL_BYTES, DYNAMIC_SYMBOLS] = [64, 24, 11];
const READ_AND_WRITE = 3;

/** By real path: where in the file the function begins, or -1. */
const offsets = new Map<string, number>();

function offsetIn(elf: Buffer): number {
  const sections = Array.from({ length: elf.readUInt16LE(60) }, (_, index) => {
    const header = elf.subarray(readLong(elf, 40) + index * SECTION_BYTES);
    const [type, link] = [header.readUInt32LE(4), header.readUInt32LE(40)];
    return { type, link, address: readLong(header, 16), offset: readLong(header, 24), size: readLong(header, 32) };
  });
  const table = sections.find(({ type }) => type === DYNAMIC_SYMBOLS);
  if (table === undefined) return -1;
  for (let at = table.offset; at < table.offset + table.size; at += SYMBOL_BYTES) {
    const nameAt = sections[table.link]!.offset + elf.readUInt32LE(at);
    if (!SYMBOL.equals(elf.subarray(nameAt, nameAt + SYMBOL.length)) || readLong(elf, at + 16) < REPLACEMENT.length)
      continue;
    const code = sections[elf.readUInt16LE(at + 6)]!;
    return readLong(elf, at + 8) - code.address + code.offset;
  }
  return -1;
}

interface CodeMapping {
  /** As the program sees it, and on the real machine. */
  readonly path: string;
  readonly real: string;
  readonly address: number;
  readonly length: number;
  readonly offset: number;
  readonly rights: number;
}

/** To be called when a thread has mapped code from a real file. The mapping is private, so the file stays as it is. */
export function replaceRandomDevice(
  tracee: Tracee,
  { path, real, address, length, offset, rights }: CodeMapping,
): void {
  if (!LIBRARY.test(path)) return;
  if (!offsets.has(real)) offsets.set(real, offsetIn(readFileSync(real)));
  const at = offsets.get(real)! - offset;
  if (at < 0 || at + REPLACEMENT.length > length || tracee.perform('mprotect', address, length, READ_AND_WRITE) < 0)
    return;
  tracee.memory.write(address + at, REPLACEMENT);
  tracee.perform('mprotect', address, length, rights);
}
