import { posix } from 'node:path';
import type { FileStatus } from '../../../../kernel/calls.ts';
import type { Internal } from '../../../outside.ts';
import { life } from '../../runtime/life.ts';
import { Resource } from '../resources.ts';
import { absolute, type Path, type Steps } from './calls.ts';
import { CONTENTS, close, open, readAll, using, writeAll } from './contents.ts';
import { cpSyncCheckPaths, cpSyncOverrideFile } from './copying.ts';
import { encoded, entriesOf, NAMES, STAT_FIELDS, statValues } from './names.ts';
import { FSReqCallback, formsOf, kUsePromises, type Operation } from './operations.ts';
import { StatWatcher } from './watchers.ts';

/** The bindings below `node:fs`. */

/** The system calls that errors name, where that is not the operation's name. */
const SYSCALLS: Readonly<Record<string, string>> = {
  readBuffers: 'read',
  readFileUtf8: 'open',
  writeBuffer: 'write',
  writeBuffers: 'write',
  writeString: 'write',
  writeFileUtf8: 'write',
  copyFile: 'copyfile',
  readdir: 'scandir',
  readdirRecursive: 'scandir',
  rmSync: 'rm',
  utimes: 'utime',
  lutimes: 'lutime',
  futimes: 'futime',
  openFileHandle: 'open',
  cpSyncCheckPaths: 'lstat',
  cpSyncOverrideFile: 'cp',
};
const FOLDER = 2;

const closeFd = formsOf('close', close);

class FileHandle extends Resource {
  fd: number;

  constructor(fd: number) {
    super('FILEHANDLE');
    this.fd = fd;
  }

  close(): Promise<void> {
    return closeFd(this.releaseFD(), kUsePromises);
  }

  closeSync(): void {
    closeFd(this.releaseFD());
  }

  releaseFD(): number {
    const { fd } = this;
    this.fd = -9;
    return fd;
  }
}

function* readdirRecursive(path: Path, encoding: unknown, withTypes: boolean): Steps<unknown> {
  const [names, types, counts, folders]: [unknown[], number[], number[], string[]] = [[], [], [], ['']];
  for (const folder of folders) {
    const entries = yield* entriesOf(posix.join(absolute(path), folder));
    counts.push(entries.length);
    for (const [name, type] of entries) {
      names.push(encoded(withTypes ? name : posix.join(folder, name), encoding));
      types.push(type);
      if (type === FOLDER) folders.push(posix.join(folder, name));
    }
  }
  return withTypes ? [names, types, counts, folders] : names;
}

/** Node 26 reads or writes a whole file as one piece of work. */
function jobClass(syscall: string, operation: Operation, ...more: unknown[]): object {
  const start = formsOf(syscall, operation);
  return class {
    readonly #args: unknown[];
    ondone: Internal;

    constructor(...args: unknown[]) {
      this.#args = args;
    }

    run(): void {
      const oncomplete = (error: unknown, bytes: unknown) =>
        error === null && bytes ? this.ondone(null, bytes, ...more) : this.ondone(error);
      start(...this.#args, Object.assign(new FSReqCallback(), { oncomplete }));
    }
  };
}

const statusOf = (path: Path): FileStatus | string =>
  path.length === 0 ? 'ENOENT' : (life.host.fileNow(['stat', absolute(path)]) as FileStatus | string);

export function fsBinding(): object {
  const operations: Record<string, Operation> = {
    ...CONTENTS,
    ...NAMES,
    readdirRecursive,
    cpSyncCheckPaths,
    cpSyncOverrideFile,
    *openFileHandle(path: Path, flags: number, mode: number) {
      return new FileHandle(yield* open(path, flags, mode));
    },
    *mkstemp(prefix: Path, encoding: unknown, form: unknown) {
      const [path, fd] = (yield* NAMES.mkstemp(prefix, encoding)) as [unknown, number];
      return [path, form === kUsePromises ? new FileHandle(fd) : fd];
    },
  };
  return {
    ...Object.fromEntries(
      Object.entries(operations).map(([name, each]) => [name, formsOf(SYSCALLS[name] ?? name, each)]),
    ),
    existsSync: (path: Path) => typeof statusOf(path) !== 'string',
    internalModuleStat(path: Path): number {
      const status = statusOf(path);
      return typeof status === 'string' ? -2 : Number(status.kind === 'folder');
    },
    ReadFileJob: jobClass('open', (path, flags) => using(path, [flags], 'read', readAll), -1),
    WriteFileJob: jobClass('write', (path, flags, mode, { buffer, byteOffset, byteLength }) =>
      using(path, [flags, mode], 'write', (fd) => writeAll(fd, new Uint8Array(buffer, byteOffset, byteLength))),
    ),
    FSReqCallback,
    FileHandle,
    StatWatcher,
    kUsePromises,
    statValues,
    kFsStatsFieldsNumber: STAT_FIELDS,
  };
}

export function folderBinding(): object {
  const opendir = formsOf('opendir', function* (path: Path) {
    // libuv sorts the names for `readdir`, but not for `opendir`.
    const entries = yield* entriesOf(absolute(path), true);
    const read = function* (encoding: unknown, count: number): Steps<unknown> {
      const next = [...entries.splice(0, count)].flatMap(([name, type]) => [encoded(name, encoding), type]);
      return next.length === 0 ? null : next;
    };
    return { read: formsOf('readdir', read), close: formsOf('closedir', function* () {}) };
  });
  return { opendir, opendirSync: opendir };
}
