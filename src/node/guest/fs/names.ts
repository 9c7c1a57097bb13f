import { posix } from 'node:path';
import type { FileStatus } from '../../syscalls.ts';
import { coded, refuse } from '../runtime/errors.ts';
import { life } from '../runtime/life.ts';
import { CONTENTS } from './contents.ts';
import { absolute, call, fileError, type Path, placed, type Steps, sought } from './steps.ts';

/** The operations of `node:fs` on names and folders. There is one user, who may do everything, and there are no links. */

export class Dirent {
  readonly #isFolder: boolean;

  constructor(isFolder: boolean, fields: object) {
    this.#isFolder = isFolder;
    Object.assign(this, fields);
  }

  isFile(): boolean {
    return !this.#isFolder;
  }

  isDirectory(): boolean {
    return this.#isFolder;
  }
}
for (const kind of ['SymbolicLink', 'Socket', 'FIFO', 'BlockDevice', 'CharacterDevice']) {
  Reflect.set(Dirent.prototype, `is${kind}`, () => false);
}

export class Stats extends Dirent {}

const fileOf = (file: Path | number): string | number => (typeof file === 'number' ? file : sought(file));

function* stat(
  file: Path | number,
  options?: { throwIfNoEntry?: boolean; bigint?: boolean },
): Steps<Stats | undefined> {
  if (options?.throwIfNoEntry === false && typeof (yield ['stat', fileOf(file)]) === 'string') return undefined;
  const { kind, size, ino, mtimeMs } = yield* call('stat', fileOf(file));
  const isFolder = kind === 'folder';
  const mode = isFolder ? 0o40755 : 0o100644;
  const numbers = {
    dev: 1,
    mode,
    nlink: 1,
    uid: 1_000,
    gid: 1_000,
    blksize: 4_096,
    ino,
    size,
    blocks: Math.ceil(size / 512),
  };
  const numberOf = (value: number) => (options?.bigint ? BigInt(Math.floor(value)) : value);
  const fields: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(numbers)) fields[key] = numberOf(value);
  for (const time of ['atime', 'mtime', 'ctime', 'birthtime']) {
    fields[time] = new Date(mtimeMs);
    fields[`${time}Ms`] = numberOf(mtimeMs);
  }
  return new Stats(isFolder, fields);
}

function* access(file: Path | number): Steps {
  yield* call('stat', fileOf(file));
}

function utimes(file: Path | number, _: unknown, mtime: Date | number | string): Steps {
  return call('utime', fileOf(file), 0, Number(mtime) * (typeof mtime === 'object' ? 1 : 1_000));
}

function* mkdir(path: Path, options?: { recursive?: boolean }): Steps<string | undefined> {
  const whole = absolute(path);
  if (!options?.recursive) return yield* call('mkdir', whole);
  const error = (yield ['mkdir', whole]) as string | undefined;
  if (error === undefined) return whole;
  if (error === 'EEXIST' && (yield* call('stat', whole)).kind === 'folder') return undefined;
  if (error !== 'ENOENT') throw fileError(error, 'mkdir', whole);
  const first = yield* mkdir(posix.dirname(whole), options);
  const last = yield* mkdir(whole, options);
  return first ?? last;
}

function* readdir(path: Path, options?: { withFileTypes?: boolean; recursive?: boolean }): Steps<unknown[]> {
  const whole = sought(path, 'folder');
  const names = [...(yield* call('scandir', whole))];
  if (!options?.withFileTypes && !options?.recursive) return names;
  const entries: Dirent[] = [];
  for (const name of names) {
    const within = life.host.fileNow(['scandir', posix.join(whole, name)]);
    const parentPath = posix.join(typeof path === 'string' ? path : whole, posix.dirname(name));
    entries.push(new Dirent(Array.isArray(within), { name: posix.basename(name), parentPath }));
    if (options.recursive && Array.isArray(within)) names.push(...within.map((each) => `${name}/${each}`));
  }
  return options.withFileTypes ? entries : names;
}

function* rm(path: Path, options?: { recursive?: boolean; force?: boolean }): Steps {
  const whole = (options?.force ? absolute : sought)(path);
  const status = (yield ['stat', whole]) as FileStatus | string;
  let error: unknown = status;
  if (typeof status !== 'string' && status.kind === 'folder') {
    if (!options?.recursive)
      throw coded('ERR_FS_EISDIR', `Path is a directory: rm returned EISDIR (is a directory) ${path}`);
    const names = yield ['scandir', whole];
    for (const name of Array.isArray(names) ? names : [])
      yield* rm(`${whole}/${name}`, { recursive: true, force: true });
    error = yield ['rmdir', whole];
  } else if (typeof status !== 'string') error = yield ['unlink', whole];
  if (typeof error === 'string' && !(error === 'ENOENT' && options?.force)) throw fileError(error, 'rm', whole);
}

function* cp(from: Path, to: Path, options?: { recursive?: boolean }): Steps {
  for (const name of Object.keys(options ?? {})) if (name !== 'recursive') refuse(`the option ${name} of node:fs.cp`);
  const [source, target] = [sought(sought(from), 'folder'), absolute(to)];
  const isFolder = (yield* call('stat', source)).kind === 'folder';
  if (isFolder && !options?.recursive) throw coded('ERR_FS_EISDIR', `Path is a directory: ${from}`);
  if (`${target}/`.startsWith(`${source}/`)) throw coded('ERR_FS_CP_EINVAL', `Cannot copy ${from} into itself`);
  yield* mkdir(isFolder ? target : posix.dirname(target), { recursive: true });
  if (!isFolder) yield* CONTENTS.copyFile(source, target);
  else for (const name of yield* call('scandir', source)) yield* cp(`${source}/${name}`, `${target}/${name}`, options);
}

export const NAMES = {
  cp,
  stat,
  lstat: stat,
  fstat: stat,
  access,
  chmod: access,
  fchmod: access,
  chown: access,
  fchown: access,
  utimes,
  futimes: utimes,
  mkdir,
  readdir,
  rm,
  rmdir: (path: Path) => call('rmdir', absolute(path)),
  unlink: (path: Path) => call('unlink', sought(path)),
  rename: (path: Path, to: Path) => call('rename', sought(path), placed(to)),
  *realpath(path: Path): Steps<string> {
    yield* access(path);
    return absolute(path);
  },
  *readlink(path: Path): Steps {
    yield* access(path);
    throw fileError('EINVAL', 'readlink', absolute(path));
  },
  *mkdtemp(prefix: string): Steps<string> {
    const path = prefix + life.host.random().toString(36).padStart(6, '0').slice(-6);
    yield* mkdir(path);
    return path;
  },
};
