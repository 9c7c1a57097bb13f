import type { DiskOp } from '../sim/api.ts';
import type { Machine } from '../sim/host/machine.ts';
import { type Closable, type FileCall, KILLED, OPEN } from './calls.ts';
import { type Files, isFolder } from './files.ts';
import { FileLocks } from './locks.ts';
import type { Owner } from './owner.ts';
import { NO_BYTES } from './packet.ts';

type Done = (result: unknown) => void;
/** Asked when a change of names has waited for the disk. If it returns a result, the change is not made. */
export type Instead = () => string | 0 | undefined;

/** Whether a call goes through the file system's journal, and so waits for the disk. */
export function changesNames(call: FileCall): boolean {
  if (call[0] === 'open') return (call[2] & (OPEN.O_CREAT | OPEN.O_TRUNC)) !== 0;
  return /^(ftruncate|rename|unlink|mkdir|rmdir|link|symlink)$/.test(call[0]);
}

/** What the run decides about the synchronous calls of programs. */
export interface CallWatcher {
  /** Whether the errors that wait on a disk hit synchronous reads and fsyncs too. Writes always meet them. */
  readonly meetsDiskErrors: boolean;
  /** A call that changes the disk is about to be made, or has been. The program may be killed here. */
  passes(host: number, when: 'before' | 'after', call: string, path: string): void;
}

/** Calls of the file system on behalf of programs: at once, or through the disk's queue with its delays and faults. */
export class FileRequests {
  private readonly host: Machine;
  readonly files: Files;
  private readonly waiting = new Map<number, (op: DiskOp) => void>();
  private readonly closers = new Map<number, Closable>();
  readonly locks = new FileLocks();
  private readonly watcher: CallWatcher;
  private count = 0;

  constructor(host: Machine, files: Files, watcher: CallWatcher) {
    this.host = host;
    this.files = files;
    this.watcher = watcher;
  }

  /** A synchronous call of a program. It takes no time, but faults can hit it. */
  synchronously(owner: Owner, call: FileCall): unknown {
    const { host, watcher } = this;
    const [name, file] = call;
    if (name !== 'write' && name !== 'fsync' && !changesNames(call)) return this.withErrors(owner, call);
    const path = typeof file === 'string' ? file : (this.files.descriptors.get(file)?.name ?? '');
    watcher.passes(host.id, 'before', name, path);
    if (!owner.isAlive) return KILLED;
    const result = this.withErrors(owner, call);
    watcher.passes(host.id, 'after', name, path);
    return owner.isAlive ? result : KILLED;
  }

  now(owner: Owner, call: FileCall): unknown {
    if (call[0] === 'lock') return this.lock(owner, call);
    const [name, ...args] = call;
    const result: unknown = Reflect.apply(Reflect.get(this.files, name), this.files, args);
    if (name === 'write' || name === 'rename') this.host.reached('file-changed');
    if (name === 'open' && typeof result === 'number') {
      const closer = { close: () => void this.now(owner, ['close', result]) };
      this.closers.set(result, closer);
      owner.opened.add(closer);
    } else if (call[0] === 'close' && result === undefined) {
      owner.opened.delete(this.closers.get(call[1]) as Closable);
      this.closers.delete(call[1]);
      this.locks.release(call[1]);
    }
    return result;
  }

  begin(owner: Owner, call: FileCall, done: Done, instead?: Instead): void {
    const { files, host } = this;
    if (call[0] === 'write') this.write(owner, call, done);
    else if (call[0] === 'read') {
      const at = files.seek(...call);
      if (typeof at === 'string') done(at);
      else {
        const length = Math.max(0, Math.min(call[2], host.fileSizeBytes(at[0]) - at[1]));
        host.read(
          ...at,
          length,
          this.token((op) => done(op.error || op.bytes)),
          0,
        );
      }
    } else if (call[0] === 'fsync') this.fsync(owner, call, done);
    else if (!changesNames(call)) done(this.now(owner, call));
    // An empty write to no file takes the time of one request, and has no effect.
    else
      host.write(
        '',
        0,
        NO_BYTES,
        this.token(() => owner.isAlive && done(instead?.() ?? this.now(owner, call))),
        0,
      );
  }

  complete(op: DiskOp): void {
    const done = this.waiting.get(op.token);
    this.waiting.delete(op.token);
    done?.(op);
  }

  private withErrors(owner: Owner, call: FileCall): unknown {
    const { files, host } = this;
    if (host.disk.faults.armed === 0 || !this.watcher.meetsDiskErrors || (call[0] !== 'read' && call[0] !== 'fsync'))
      return this.now(owner, call);
    const name = files.descriptors.get(call[1])?.name;
    if (name === undefined || isFolder(name) || files.twins(name).length > 0) return this.now(owner, call);
    const error = host.disk.atOnce(call[0], host.incarnation, name);
    return error || (call[0] === 'read' ? this.now(owner, call) : undefined);
  }

  private lock(owner: Owner, [, fd, mode, from, count]: FileCall & { 0: 'lock' }): undefined | string {
    const name = this.files.descriptors.get(fd)?.name;
    return name === undefined ? 'EBADF' : this.locks.set(this.files.inode(name), owner, fd, mode, from, from + count);
  }

  private write(owner: Owner, [, fd, bytes, position]: FileCall & { 0: 'write' }, done: Done): void {
    const { files, host } = this;
    const at = files.seek('write', fd, bytes.length, position);
    if (typeof at === 'string') {
      done(at);
      return;
    }
    const count = files.store(fd, at, bytes, position, (part) => {
      const token = this.token(({ error }) => {
        if (typeof count === 'string' || !files.syncsEachWrite(fd))
          done(count === bytes.length ? error || count : count);
        else this.begin(owner, ['fsync', fd], (failed) => done(failed ?? count));
      });
      return host.disk.write(host.incarnation, ...at, part, token, 0);
    });
    host.reached('file-changed');
  }

  private fsync(owner: Owner, call: FileCall & { 0: 'fsync' }, done: Done): void {
    const { files } = this;
    const name = files.descriptors.get(call[1])?.name;
    if (name === undefined) {
      done('EBADF');
      return;
    }
    const token = this.token(({ error }) => {
      // A folder that every host has is not on the disk, and its fsync only takes the time.
      if (error !== '' && !(isFolder(name) && error === 'ENOENT')) done(error);
      else {
        if (isFolder(name)) this.host.disk.syncNames();
        else if (files.twins(name).length > 0) this.now(owner, call);
        done(undefined);
      }
    });
    this.host.fsync(name, token, 0);
  }

  private token(done: (op: DiskOp) => void): number {
    this.waiting.set(++this.count, done);
    return this.count;
  }
}
