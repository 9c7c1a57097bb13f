import { OPEN } from '../../../../kernel/calls.ts';
import type { Internal } from '../../../outside.ts';
import { required } from '../../library/library.ts';
import { print } from '../../runtime/ending.ts';
import { coded } from '../../runtime/errors.ts';
import { life, perLife } from '../../runtime/life.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { buffers } from '../net/stream.ts';
import { absolute, call, Failure, type Path, type Steps, unless } from './calls.ts';

/** The operations of Node's binding on descriptors and on what files hold. */

const COPY_EXCLUSIVE = 1;
const COPY_MUST_CLONE = 4;
const CHUNK_BYTES = 1 << 20;

type Position = number | bigint | null | undefined;

/** The binding checks descriptors itself. */
export const checked = (fd: number): number => required('internal/fs/utils').getValidatedFd(fd);

/** The modes of `access` and of `copyFile` both have three bits. */
export function checkedMode(mode: unknown): number {
  if (mode === null || mode === undefined) return 0;
  if (typeof mode !== 'number') throw coded('ERR_INVALID_ARG_TYPE', 'mode must be int32 or null/undefined', TypeError);
  if (mode >= 0 && mode <= 7) return mode | 0;
  throw coded('ERR_OUT_OF_RANGE', `mode is out of range: >= 0 && <= 7. Received ${mode}`, RangeError);
}

const placeOf = (position: Position): number =>
  Number.isSafeInteger(position) || typeof position === 'bigint' ? Math.max(-1, Number(position)) : -1;
const bytesOf = (view: ArrayBufferView, offset = 0, length = view.byteLength - offset): Uint8Array =>
  new Uint8Array(view.buffer, view.byteOffset + offset, length);

/** A character may be cut in two by the end of a write. */
const decoder = perLife((): Internal => new (required('string_decoder').StringDecoder)());

export function* open(path: Path, flags: number, mode = 0o666): Steps<number> {
  const standard = ['/dev/stdin', '/dev/stdout', '/dev/stderr'].indexOf(path as string);
  return standard >= 0 ? standard : yield* call('open', absolute(path), flags, mode & ~life.umask);
}

export function* close(fd: number): Steps {
  if (checked(fd) > 2) yield* call('close', fd);
}

function* readBytes(fd: number, length: number, position: Position): Steps<Uint8Array> {
  if (fd === 0 && life.host.processes.birth?.stdio[0]) unsupported('reading a piped standard input through node:fs');
  // Nobody types at a simulated program.
  return checked(fd) === 0 ? new Uint8Array(0) : yield* call('read', fd, length, placeOf(position));
}

function* writeBytes(fd: number, bytes: Uint8Array, position: Position): Steps<number> {
  if (checked(fd) !== 1 && fd !== 2) return yield* call('write', fd, bytes, placeOf(position));
  const output = life.host.processes.birth?.stdio[fd];
  if (output === undefined || output === 'log') print(decoder().write(bytes));
  else if (!life.isOver) output?.send({ bytes: new Uint8Array(bytes) });
  return bytes.length;
}

export function* writeAll(fd: number, bytes: Uint8Array): Steps {
  for (let at = 0; at < bytes.length;) at += yield* writeBytes(fd, bytes.subarray(at), -1);
}

export function* readAll(fd: number): Steps<Buffer> {
  const parts: Uint8Array[] = [];
  do parts.push(yield* readBytes(fd, CHUNK_BYTES, -1));
  while (parts.at(-1)!.length > 0);
  return buffers().concat(parts);
}

/** Works on a descriptor, which is opened and closed here if a path is given. */
export function* using<Result>(
  file: Path | number,
  [flags, mode]: [flags: number, mode?: number],
  syscall: string,
  work: (fd: number) => Steps<Result>,
): Steps<Result> {
  const fd = typeof file === 'number' ? file : yield* named('open', open(file, flags, mode));
  try {
    return yield* named(syscall, work(fd));
  } finally {
    if (fd !== file) yield* unless('EBADF EIO', close(fd));
  }
}

function* named<Result>(syscall: string, steps: Steps<Result>): Steps<Result> {
  try {
    return yield* steps;
  } catch (error) {
    throw error instanceof Failure && syscall !== '' ? new Failure(error.code, syscall) : error;
  }
}

export function* copyFile(from: Path, to: Path, given?: number): Steps {
  const mode: number = checkedMode(given);
  const source = yield* call('stat', absolute(from));
  if (source.kind === 'folder') throw new Failure('EISDIR');
  if (mode & COPY_MUST_CLONE) throw new Failure('ENOTSUP');
  const target = yield* unless('ENOENT', call('stat', absolute(to)));
  if (target !== undefined && mode & COPY_EXCLUSIVE) throw new Failure('EEXIST');
  if (target?.ino === source.ino) return;
  const bytes = yield* named('copyfile', using(from, [OPEN.O_RDONLY], '', readAll));
  const flags = OPEN.O_WRONLY | OPEN.O_CREAT | OPEN.O_TRUNC;
  const fill = function* (fd: number): Steps {
    yield* writeAll(fd, bytes);
    yield* call('chmod', fd, source.mode);
  };
  yield* named('copyfile', using(to, [flags, source.mode], '', fill));
}

export const CONTENTS = {
  open,
  close,
  copyFile,
  *read(fd: number, view: ArrayBufferView, offset: number, length: number, position: Position): Steps<number> {
    const bytes = yield* readBytes(fd, length, position);
    bytesOf(view, offset, length).set(bytes);
    return bytes.length;
  },
  *readBuffers(fd: number, views: ArrayBufferView[], position: Position): Steps<number> {
    const room = views.reduce((sum, { byteLength }) => sum + byteLength, 0);
    const bytes = yield* readBytes(fd, room, position);
    for (let at = 0, index = 0; at < bytes.length; at += views[index++]!.byteLength)
      bytesOf(views[index]!).set(bytes.subarray(at, at + views[index]!.byteLength));
    return bytes.length;
  },
  writeBuffer: (fd: number, view: ArrayBufferView, offset: number | null, length: number | null, position: Position) =>
    writeBytes(fd, bytesOf(view, offset ?? 0, length ?? undefined), position),
  writeBuffers: (fd: number, views: ArrayBufferView[], position: Position) =>
    writeBytes(fd, buffers().concat(views.map((view) => bytesOf(view))), position),
  writeString: (fd: number, text: string, position: Position, encoding: BufferEncoding) =>
    writeBytes(fd, buffers().from(text, buffers().isEncoding(encoding) ? encoding : 'utf8'), position),
  *readFileUtf8(file: Path | number, flags: number): Steps<string> {
    return (yield* using(file, [flags], 'read', readAll)).toString();
  },
  writeFileUtf8: (file: Path | number, text: string, flags: number, mode: number) =>
    using(file, [flags, mode], 'write', (fd) => writeAll(fd, buffers().from(text))),
  *fsync(fd: number): Steps {
    if (checked(fd) <= 2) throw new Failure('EINVAL');
    yield* call('fsync', fd);
  },
  *fdatasync(fd: number): Steps {
    if (checked(fd) <= 2) throw new Failure('EINVAL');
    yield* call('fsync', fd, { isDataOnly: true });
  },
  ftruncate: (fd: number, size: number) => call('ftruncate', checked(fd), size),
};
