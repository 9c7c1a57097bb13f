import type { DiskOp } from '../../sim/api.ts';
import { TEAR_UNIT_BYTES } from '../../sim/disk/context.ts';
import { RequestHold } from '../../sim/disk/request-hold.ts';
import type { SyncScope } from '../../sim/disk/sector.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { scale } from '../../sim/mix.ts';
import type { CallVisit, CallWatcher } from './call-watcher.ts';
import { type Closable, type FileCall, KILLED, OPEN } from './calls.ts';
import { type Files, isFolder } from './files.ts';
import { FileLocks } from './locks.ts';
import type { Owner } from './owner.ts';
import { NO_BYTES } from './packet.ts';

type Write = FileCall & { 0: 'write' };
type Done = (result: unknown) => void;
/** Asked when a change of names has waited for the disk. If it returns a result, the change is not made. */
export type Instead = () => string | 0 | undefined;

const JOURNALED = ['ftruncate', 'rename', 'unlink', 'mkdir', 'rmdir', 'link', 'symlink', 'fallocate'] as const;
/** A search aims faults at any of these calls that it has seen, so the faults take this same list. */
export const CHANGING_CALLS = ['open', 'write', 'fsync', ...JOURNALED, 'chmod', 'utime'] as const;
export type ChangingCall = Extract<FileCall, { 0: (typeof CHANGING_CALLS)[number] }>;

/** Whether a call goes through the file system's journal, and so waits for the disk. */
export function changesNames(call: FileCall): boolean {
  if (call[0] === 'open') return (call[2] & (OPEN.O_CREAT | OPEN.O_TRUNC)) !== 0;
  return JOURNALED.some((name) => name === call[0]);
}

/** What a write with O_SYNC or O_DSYNC among these flags makes durable. */
export function scopeOfWrite(flags: number, offset: number, count: number): SyncScope {
  return {
    isDataOnly: (flags & OPEN.O_SYNC) !== OPEN.O_SYNC,
    range: { fromBytes: offset, untilBytes: offset + count },
  };
}

/** Calls of the file system on behalf of programs: at once, or through the disk's queue with its delays and faults. */
export class FileRequests {
  private readonly host: Machine;
  readonly files: Files;
  private readonly waiting = new Map<number, (op: DiskOp) => void>();
  private readonly closers = new Map<number, Closable>();
  readonly locks = new FileLocks();
  /** Whether the latest write went over more than one page. */
  wasLongWrite = false;
  private readonly watcher: CallWatcher;
  private readonly skippedSyncs = new WeakSet<FileCall>();
  private readonly holds = new WeakMap<FileCall, RequestHold>();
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
    const visit = this.announce(owner, call, false);
    if (owner.isAlive && call[0] === 'write') this.passPages(call);
    if (owner.isAlive && name === 'fsync') watcher.begins(host.id, 'fsync', path);
    if (!owner.isAlive) return KILLED;
    const result = call[0] === 'write' ? this.writeNow(owner, call) : this.withErrors(owner, call);
    visit?.('inside');
    watcher.passes(host.id, 'after', name, path);
    visit?.('after');
    return owner.isAlive ? result : KILLED;
  }

  /** Tells the run that a program is about to make a call. The caller reports the later moments to the result. */
  announce(owner: Owner, call: FileCall, takesTime = true): CallVisit | undefined {
    const { files, host } = this;
    const [name, file] = call;
    const changes = name === 'open' ? changesNames(call) : CHANGING_CALLS.some((each) => each === name);
    if (!owner.isAlive || !changes) return undefined;
    const path = typeof file === 'string' ? file : files.descriptors.get(file)?.name;
    if (path === undefined) return undefined;
    const write = call[0] === 'write' ? call : undefined;
    const waitsForDisk = takesTime && name !== 'chmod' && name !== 'utime';
    const visit = this.watcher.visit({
      host: host.id,
      owner,
      name,
      path,
      journal: files.journal,
      bytes: write?.[2],
      pages: write === undefined ? 0 : 1 + this.boundariesIn(write, host.disk.options.sectorBytes),
      spansSectors: write !== undefined && this.boundariesIn(write, TEAR_UNIT_BYTES) > 0,
      isSync:
        name === 'fsync' || (write !== undefined && (files.descriptors.get(write[1])!.flags & OPEN.O_DSYNC) !== 0),
      skipSync: () => void this.skippedSyncs.add(call),
      hold: waitsForDisk ? () => this.holds.set(call, new RequestHold()).get(call)! : undefined,
      isOnFile: () => !isFolder(path),
      needsRoom: () => this.needsRoom(call, path),
      writeSomePages: (draw) => write && this.writeSomePages(write, draw),
    });
    visit?.('before');
    return visit;
  }

  now(owner: Owner, call: FileCall): unknown {
    if (call[0] === 'lock') return this.lock(owner, call);
    // The files of a killed program are closed even if the power has failed, when no write-back can start.
    if (call[0] === 'close' && owner.isAlive)
      this.files.journal.noteClose(this.files.descriptors.get(call[1])?.name ?? '');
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
    const hold = this.holds.get(call);
    if (hold === undefined) this.submit(owner, call, done, instead);
    else this.host.disk.holding(hold, () => this.submit(owner, call, done, instead));
  }

  private submit(owner: Owner, call: FileCall, done: Done, instead: Instead | undefined): void {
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
    if (this.skippedSyncs.has(call)) return undefined;
    if (host.disk.faults.armed === 0 || (call[0] !== 'read' && call[0] !== 'fsync')) return this.now(owner, call);
    const name = files.descriptors.get(call[1])?.name;
    if (name === undefined || isFolder(name)) return this.now(owner, call);
    if (call[0] === 'read') return host.disk.atOnce('read', host.incarnation, name) || this.now(owner, call);
    const error = host.disk.atOnce('fsync', host.incarnation, name, call[2]);
    return files.takeError(call[1]) ?? (error || undefined);
  }

  /** Where a write would begin. Undefined for a descriptor that is not open. */
  private offsetOf([, fd, , position]: Write): number | undefined {
    const file = this.files.descriptors.get(fd);
    if (file === undefined) return undefined;
    if (file.flags & OPEN.O_APPEND) return this.host.fileSizeBytes(file.name);
    return position < 0 ? file.position : position;
  }

  private boundariesIn(call: Write, unitBytes: number): number {
    return Math.floor((((this.offsetOf(call) ?? 0) % unitBytes) + call[2].length - 1) / unitBytes);
  }

  private needsRoom(call: FileCall, name: string): boolean {
    const { space } = this.files;
    if (call[0] === 'write') return space.isNeeded(name, this.offsetOf(call) ?? 0, call[2].length);
    return call[0] === 'fallocate' && call[4].reserves && space.isNeeded(name, call[2], call[3]);
  }

  private passPages(call: Write): void {
    const { files, host, watcher } = this;
    const name = files.descriptors.get(call[1])?.name;
    if (name === undefined) return;
    this.wasLongWrite = this.boundariesIn(call, host.disk.options.sectorBytes) > 0;
    if (this.wasLongWrite) watcher.begins(host.id, 'write', name, (draw) => this.writeSomePages(call, draw));
  }

  /** Linux copies a write page by page, and SIGKILL ends it between two of them. */
  private writeSomePages(call: Write, draw: number): void {
    const [, fd, bytes, position] = call;
    const { sectorBytes } = this.host.disk.options;
    const pages = scale(draw, 1, this.boundariesIn(call, sectorBytes));
    this.files.write(fd, bytes.subarray(0, pages * sectorBytes - (this.offsetOf(call)! % sectorBytes)), position);
  }

  private writeNow(owner: Owner, call: Write): unknown {
    const offset = this.offsetOf(call) ?? 0;
    const flags = this.files.descriptors.get(call[1])?.flags ?? 0;
    const count = this.now(owner, call);
    if (typeof count !== 'number' || !(flags & OPEN.O_DSYNC) || !owner.isAlive || this.skippedSyncs.has(call))
      return count;
    return this.withErrors(owner, ['fsync', call[1], scopeOfWrite(flags, offset, count)]) ?? count;
  }

  private lock(owner: Owner, [, fd, mode, from, count]: FileCall & { 0: 'lock' }): undefined | string {
    const name = this.files.descriptors.get(fd)?.name;
    return name === undefined ? 'EBADF' : this.locks.set(this.files.inode(name), owner, fd, mode, from, from + count);
  }

  private write(owner: Owner, call: Write, done: Done): void {
    const [, fd, bytes, position] = call;
    this.passPages(call);
    if (!owner.isAlive) return;
    const { files, host } = this;
    const at = files.seek('write', fd, bytes.length, position);
    if (typeof at === 'string') {
      done(at);
      return;
    }
    const { flags } = files.descriptors.get(fd)!;
    const count = files.store(fd, at, bytes, position, (part) => {
      const token = this.token(({ error }) => {
        if (typeof count === 'string' || !(flags & OPEN.O_DSYNC) || this.skippedSyncs.has(call))
          done(count === bytes.length ? error || count : count);
        else this.begin(owner, ['fsync', fd, scopeOfWrite(flags, at[1], count)], (failed) => done(failed ?? count));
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
    this.watcher.begins(this.host.id, 'fsync', name);
    if (!owner.isAlive) return;
    if (this.skippedSyncs.has(call)) {
      // A sync of no file takes its time, and has no effect.
      this.host.disk.fsync(
        this.host.incarnation,
        '',
        this.token(() => done(undefined)),
        0,
      );
      return;
    }
    const token = this.token(({ error }) => {
      // A folder that every host has is not a file of the disk.
      const hasFailed = error !== '' && !(isFolder(name) && error === 'ENOENT');
      done(files.takeError(call[1]) ?? (hasFailed ? error : undefined));
    });
    this.host.disk.fsync(this.host.incarnation, name, token, 0, call[2]);
  }

  private token(done: (op: DiskOp) => void): number {
    this.waiting.set(++this.count, done);
    return this.count;
  }
}
