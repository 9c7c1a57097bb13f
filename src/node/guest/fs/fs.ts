import { OPEN } from '../../syscalls.ts';
import { glimpse } from '../io/socket.ts';
import { createInterface } from '../library/readline.ts';
import { checkCallback } from '../runtime/errors.ts';
import { type Callback, life, perLife } from '../runtime/life.ts';
import { here, note } from '../runtime/sites.ts';
import { PROMISIFIED } from '../runtime/timers.ts';
import { bytesOf, CONTENTS } from './contents.ts';
import { Dirent, NAMES, Stats } from './names.ts';
import { type Path, runLater, runNow, type Steps, sought } from './steps.ts';
import { createReadStream, createWriteStream, ReadStream, WriteStream } from './streams.ts';

/** The three faces of each operation: synchronous, with a callback, with a promise. */

const OPERATIONS = { ...CONTENTS, ...NAMES };
type Name = keyof typeof OPERATIONS;

/** Operations that a story tells even when they succeed. */
const TOLD = /^(write|append|rename|unlink|rm|mkdir|copy|f?truncate|f(data)?sync|readFile)/;

const pathsByFd = perLife(() => new Map<unknown, unknown>());

function stepsOf(name: Name, args: unknown[]): Steps<unknown> {
  const steps: Steps<unknown> = Reflect.apply(OPERATIONS[name], undefined, args);
  return life.host.isRecording && args[0] !== 1 && args[0] !== 2 ? narrated(name, args, steps) : steps;
}

function* narrated(name: Name, [file, data]: unknown[], steps: Steps<unknown>): Steps<unknown> {
  const site = here();
  const what = `${name} ${pathsByFd().get(file) ?? file}`;
  const hasData = /^(write|append|rename)/.test(name) && (typeof data === 'string' || ArrayBuffer.isView(data));
  const whole = hasData ? `${what} ${glimpse(bytesOf(data))}` : what;
  if (TOLD.test(name)) note(() => whole, site);
  const beganUs = life.host.loopUs();
  try {
    const result = yield* steps;
    const tookMs = Math.round((life.host.loopUs() - beganUs) / 1_000);
    if (name === 'open') pathsByFd().set(result, file);
    if (tookMs >= 10) note(() => `after ${tookMs} ms, done with ${whole}`, site);
    return result;
  } catch (error) {
    note(() => `${what} fails: ${Object(error).code}`, site);
    throw error;
  }
}

/** `read` may come without a buffer, or with one among its options. */
function withBuffer(name: Name, args: unknown[]): unknown[] {
  if (name !== 'read' || ArrayBuffer.isView(args[1])) return args;
  return [args[0], Object(args[1]).buffer ?? Buffer.alloc(16_384), args[1]];
}

const countsBytes = (name: Name): boolean => name === 'read' || name === 'write' || name === 'writev';

function withCallback(name: Name, given: unknown[]): void {
  const callback = (name === 'close' && given.length === 1 ? () => {} : given.pop()) as Callback;
  checkCallback(callback);
  const args = withBuffer(name, given);
  runLater(stepsOf(name, args), (error, result) => {
    if (error || result === undefined) callback(error);
    else if (countsBytes(name)) callback(null, result, args[1]);
    else callback(null, result);
  });
}

async function withPromise(name: Name, given: unknown[]): Promise<unknown> {
  const args = withBuffer(name, given);
  const data = Object(args[1]);
  if (/^(write|append)File/.test(name) && (Array.isArray(data) || Symbol.asyncIterator in data)) {
    const parts: Buffer[] = [];
    for await (const part of data) parts.push(bytesOf(part));
    args[1] = Buffer.concat(parts);
  }
  const [error, result] = await new Promise<unknown[]>((resolve) =>
    runLater(stepsOf(name, args), (...ended) => resolve(ended)),
  );
  if (error) {
    // Taken here, the stack leads to the line that awaits.
    Error.captureStackTrace(error);
    throw error;
  }
  return countsBytes(name) ? { [name === 'read' ? 'bytesRead' : 'bytesWritten']: result, buffer: args[1] } : result;
}

class FileHandle {
  fd: number;
  readonly #running = new Set<Promise<unknown>>();

  constructor(fd: number) {
    this.fd = fd;
  }

  static {
    const own = ['fsync', 'fdatasync', 'ftruncate', 'fstat', 'fchmod', 'fchown', 'futimes'] as const;
    for (const name of ['read', 'write', 'writev', 'readFile', 'writeFile', 'appendFile', ...own] as const) {
      Reflect.set(FileHandle.prototype, name.replace(/^f/, ''), async function (this: FileHandle, ...args: unknown[]) {
        const running = withPromise(name, [this.fd, ...args]);
        this.#running.add(running);
        try {
          return await running;
        } finally {
          this.#running.delete(running);
        }
      });
    }
    Reflect.set(FileHandle.prototype, Symbol.asyncDispose, FileHandle.prototype.close);
  }

  async close(): Promise<void> {
    const { fd } = this;
    this.fd = -1;
    if (this.#running.size > 0) await Promise.allSettled(this.#running);
    // A stream of this handle may have closed it.
    if (fd >= 0) await withPromise('close', [fd]).catch(() => {});
  }

  createReadStream(options?: object) {
    return createReadStream('', { ...options, fd: this.fd });
  }

  createWriteStream(options?: object) {
    return createWriteStream('', { ...options, fd: this.fd });
  }

  readLines(options?: object) {
    return createInterface(this.createReadStream(options));
  }
}

export const constants = {
  ...OPEN,
  F_OK: 0,
  R_OK: 4,
  W_OK: 2,
  X_OK: 1,
  COPYFILE_EXCL: 1,
  S_IFMT: 0o170000,
  S_IFREG: 0o100000,
  S_IFDIR: 0o40000,
};

export const fsPromises: Record<string, unknown> = { constants };

export const fs: Record<string, unknown> = {
  constants,
  promises: fsPromises,
  Dirent,
  Stats,
  ReadStream,
  WriteStream,
  createReadStream,
  createWriteStream,
  existsSync: (path?: Path) => Boolean(path) && typeof life.host.fileNow(['stat', sought(path as Path)]) !== 'string',
  exists: (path: Path, callback: Callback) => withCallback('access', [path, (error: unknown) => callback(!error)]),
};

for (const name of Object.keys(OPERATIONS) as Name[]) {
  const promised = (...args: unknown[]) => withPromise(name, args);
  fs[`${name}Sync`] = (...args: unknown[]) => runNow(stepsOf(name, args));
  fs[name] = Object.assign((...args: unknown[]) => withCallback(name, args), { [PROMISIFIED]: promised });
  if (!countsBytes(name) && !/^f|^close/.test(name)) fsPromises[name] = promised;
}
for (const name of ['realpath', 'realpathSync']) Reflect.set(fs[name] as object, 'native', fs[name]);
fsPromises['open'] = async (...args: unknown[]) => new FileHandle((await withPromise('open', args)) as number);
