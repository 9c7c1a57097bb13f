import { parseEnv } from 'node:util';
import { OPEN } from '../../syscalls.ts';
import { abortError, coded } from '../runtime/errors.ts';
import { currentProcess, print } from '../runtime/process.ts';
import { call, type Path, placed, runNow, type Steps, sought } from './steps.ts';

/** The operations of `node:fs` on what files hold. */

/** Node's `writeFile` writes so much with one call. */
const CHUNK_BYTES = 512 * 1_024;

export interface Options {
  readonly encoding?: BufferEncoding | null;
  readonly flag?: string | number;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
}

type File = Path | number | { readonly fd: number };

export function optionsOf<Given extends Options>(options: Given | BufferEncoding | null | undefined): Given {
  return (typeof options === 'string' ? { encoding: options } : (options ?? {})) as Given;
}

export function bytesOf(data: unknown, encoding?: BufferEncoding | null): Buffer {
  if (typeof data === 'string') return Buffer.from(data, encoding ?? 'utf8');
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  throw coded(
    'ERR_INVALID_ARG_TYPE',
    'The "data" argument must be of type string or an instance of Buffer, TypedArray, or DataView',
    TypeError,
  );
}

function flagsOf(flags: string | number): number {
  if (typeof flags === 'number') return flags;
  if (!/^[xs]?[rwa][xs]?\+?$/.test(flags))
    throw coded('ERR_INVALID_ARG_VALUE', `The argument 'flags' is invalid. Received '${flags}'`, TypeError);
  const bits = (letter: string, value: number): number => (flags.includes(letter) ? value : 0);
  const access = bits('+', OPEN.O_RDWR) || (flags.includes('r') ? OPEN.O_RDONLY : OPEN.O_WRONLY);
  return (
    access |
    bits('w', OPEN.O_CREAT | OPEN.O_TRUNC) |
    bits('a', OPEN.O_CREAT | OPEN.O_APPEND) |
    bits('x', OPEN.O_EXCL) |
    bits('s', OPEN.O_SYNC)
  );
}

export const pathToOpen = (path: Path, flags: string | number): string =>
  flagsOf(flags) & OPEN.O_CREAT ? placed(path) : sought(path);

const open = (path: Path, flags?: string | number | null) =>
  call('open', pathToOpen(path, flags ?? 'r'), flagsOf(flags ?? 'r'));

function* using<Result>(file: File, flags: string | number, use: (fd: number) => Steps<Result>): Steps<Result> {
  const given: unknown = typeof file === 'number' ? file : Object(file).fd;
  if (typeof given === 'number') return yield* use(given);
  const fd = yield* open(file as Path, flags);
  try {
    return yield* use(fd);
  } finally {
    yield ['close', fd];
  }
}

/** The part of a buffer and the position that `read` and `write` are given, as arguments or as options. */
function rangeOf(buffer: unknown, args: unknown[]): [Buffer, number] {
  const isNamed = typeof args[0] === 'object' && args[0] !== null;
  const [offset, length, position] = isNamed
    ? ['offset', 'length', 'position'].map((key) => Object(args[0])[key])
    : args;
  const rest = bytesOf(buffer).subarray(Number(offset ?? 0));
  if (Number(length) > rest.length)
    throw coded('ERR_OUT_OF_RANGE', 'The value of "length" is out of range.', RangeError);
  return [rest.subarray(0, Number(length ?? rest.length)), Number(position ?? -1)];
}

function* read(fd: number, buffer: unknown, ...args: unknown[]): Steps<number> {
  const [into, position] = rangeOf(buffer, args);
  const bytes = yield* call('read', fd, into.length, position);
  into.set(bytes);
  return bytes.length;
}

function* write(fd: number, data: unknown, ...args: unknown[]): Steps<number> {
  const [bytes, position] =
    typeof data === 'string'
      ? [bytesOf(data, args[1] as BufferEncoding), typeof args[0] === 'number' ? args[0] : -1]
      : rangeOf(data, args);
  if (fd !== 1 && fd !== 2) return yield* call('write', fd, bytes, position);
  print(bytes.toString());
  return bytes.length;
}

function* readFile(file: File, options?: Options | BufferEncoding): Steps<Buffer | string> {
  const { encoding, flag = 'r', signal } = optionsOf(options);
  const bytes = bytesOf(yield* using(file, flag, (fd) => call('read', fd, 2 ** 31, -1)));
  if (signal?.aborted) throw abortError(signal);
  return encoding ? bytes.toString(encoding) : bytes;
}

function* writeAll(fd: number, bytes: Buffer, { flush, signal }: Options): Steps {
  for (let at = 0; at < bytes.length; ) {
    if (signal?.aborted) throw abortError(signal);
    at += yield* write(fd, bytes.subarray(at, at + CHUNK_BYTES));
  }
  if (flush) yield* call('fsync', fd);
}

function writeFile(file: File, data: unknown, given?: Options | BufferEncoding): Steps {
  const options = optionsOf(given);
  const bytes = bytesOf(data, options.encoding);
  return using(file, options.flag ?? 'w', (fd) => writeAll(fd, bytes, options));
}

export function loadEnvFile(path: Path = '.env'): void {
  for (const [name, value] of Object.entries(parseEnv(String(runNow(readFile(path))))))
    currentProcess().env[name] ??= value as string;
}

export const CONTENTS = {
  open,
  read,
  write,
  readFile,
  writeFile,
  writev: (fd: number, parts: Uint8Array[], position?: number) => write(fd, Buffer.concat(parts), { position }),
  appendFile: (file: File, data: unknown, options?: Options) =>
    writeFile(file, data, { flag: 'a', ...optionsOf(options) }),
  close: (fd: number) => call('close', fd),
  fsync: (fd: number) => call('fsync', fd),
  fdatasync: (fd: number) => call('fsync', fd),
  ftruncate: (fd: number, size = 0) => call('ftruncate', fd, size),
  truncate: (path: Path, size = 0) => using(path, 'r+', (fd) => call('ftruncate', fd, size)),
  *copyFile(from: Path, to: Path, mode = 0): Steps {
    yield* writeFile(to, yield* readFile(from), { flag: mode & 1 ? 'wx' : 'w' });
  },
};
