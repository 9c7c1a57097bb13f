/** Writes the arguments, the environment and the auxiliary vector to the stack of a new program, as execve does. */
import { fail, longBytes, PAGE_BYTES } from '../abi.ts';
import { PHDR } from '../symbols/elf.ts';
import { SHARED_AT } from '../tracing/addon.ts';
import { BASIC_D } from '../tracing/processor.ts';
import { STACK_BYTES, STACK_TOP } from '../tracing/space.ts';
import { REGISTER, type Tracee } from '../tracing/tracee.ts';
import type { Ids } from './credentials.ts';

// biome-ignore format: a table
const AT = {
  NULL: 0, PHDR: 3, PHENT: 4, PHNUM: 5, PAGESZ: 6, BASE: 7, FLAGS: 8, ENTRY: 9, UID: 11, EUID: 12, GID: 13, EGID: 14,
  PLATFORM: 15, HWCAP: 16, CLKTCK: 17, SECURE: 23, RANDOM: 25, HWCAP2: 26, EXECFN: 31, SYSINFO_EHDR: 33, MINSIGSTKSZ: 51,
} as const;
/** Linux's limits for one word and for all of them. */
const [WORD_BYTES_MAX, WORDS_BYTES_MAX] = [32 * PAGE_BYTES, STACK_BYTES / 4];
/** What Linux reports with the registers of AVX-512, for which our signal frames have room. */
const SIGNAL_STACK_BYTES_MIN = 3_632;
const TICKS_PER_SECOND = 100;
const NUL = Buffer.alloc(1);

/** Where a program has been mapped. */
export interface Loaded {
  readonly headersAt: number;
  readonly headerCount: number;
  readonly loaderBase: number;
  readonly entry: number;
}

interface Start extends Loaded {
  readonly path: string;
  readonly argv: readonly Buffer[];
  readonly env: readonly Buffer[];
  /** 16 bytes. */
  readonly random: Buffer;
  readonly user: Ids;
  readonly group: Ids;
}

export function checkSizeOfWords(words: readonly Buffer[]): void {
  const bytes = words.reduce((sum, { length }) => sum + length + 1 + 8, 0);
  if (bytes > WORDS_BYTES_MAX || words.some(({ length }) => length >= WORD_BYTES_MAX)) fail('E2BIG');
}

function auxiliaryVector(start: Start, randomAt: number, platformAt: number, pathAt: number): Buffer {
  const { user, group } = start;
  // biome-ignore format: a table
  const pairs = [
    [AT.SYSINFO_EHDR, SHARED_AT], [AT.MINSIGSTKSZ, SIGNAL_STACK_BYTES_MIN], [AT.HWCAP, BASIC_D], [AT.PAGESZ, PAGE_BYTES],
    [AT.CLKTCK, TICKS_PER_SECOND], [AT.PHDR, start.headersAt], [AT.PHENT, PHDR.size], [AT.PHNUM, start.headerCount],
    [AT.BASE, start.loaderBase], [AT.FLAGS, 0], [AT.ENTRY, start.entry], [AT.UID, user.real], [AT.EUID, user.effective],
    [AT.GID, group.real], [AT.EGID, group.effective], [AT.SECURE, 0], [AT.RANDOM, randomAt], [AT.HWCAP2, 0],
    [AT.EXECFN, pathAt], [AT.PLATFORM, platformAt], [AT.NULL, 0],
  ];
  return Buffer.concat(pairs.flat().map(longBytes));
}

export function writeFirstStack(tracee: Tracee, start: Start): void {
  const { argv, env } = start;
  const texts = [start.random, Buffer.from('x86_64'), ...argv, ...env, Buffer.from(start.path)];
  const strings = Buffer.concat([...texts.flatMap((text) => [text, NUL]), Buffer.alloc(8)]);
  let next = STACK_TOP - strings.length;
  const [randomAt, platformAt, ...addresses] = texts.map(({ length }) => (next += length + 1) - length - 1);
  tracee.space.auxiliary = auxiliaryVector(start, randomAt!, platformAt!, addresses.pop()!);
  const lists = [argv.length, ...addresses.slice(0, argv.length), 0, ...addresses.slice(argv.length), 0];
  const table = Buffer.concat([...lists.map(longBytes), tracee.space.auxiliary]);
  const rsp = Math.floor((randomAt! - table.length) / 16) * 16;
  // The page below is cleared too, because Linux has left its own words there.
  const stack = Buffer.alloc(STACK_TOP - rsp + PAGE_BYTES);
  table.copy(stack, PAGE_BYTES);
  strings.copy(stack, stack.length - strings.length);
  tracee.memory.write(rsp - PAGE_BYTES, stack);
  tracee.set(REGISTER.rsp, rsp);
}
