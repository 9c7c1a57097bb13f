/** The events of inotify(7). A watch belongs to a path, and follows it through renames. */

import { posix } from 'node:path';
import type { FileCall } from '../../kernel/calls.ts';
import { fail, padded } from '../abi.ts';
import { int, roundUp, struct } from '../struct.ts';
import { type Entry, FLAG, OpenFile, POLL } from './open-file.ts';

// biome-ignore format: a table
export const IN = {
  ACCESS: 1, MODIFY: 2, ATTRIB: 4, CLOSE_WRITE: 8, CLOSE_NOWRITE: 0x10, OPEN: 0x20, MOVED_FROM: 0x40, MOVED_TO: 0x80,
  CREATE: 0x100, DELETE: 0x200, DELETE_SELF: 0x400, MOVE_SELF: 0x800, ALL_EVENTS: 0xfff, Q_OVERFLOW: 0x4000, IGNORED: 0x8000,
  ONLYDIR: 1 << 24, DONT_FOLLOW: 1 << 25, MASK_CREATE: 1 << 28, MASK_ADD: 1 << 29, ISDIR: 1 << 30, ONESHOT: 1 << 31,
} as const;
const INOTIFY_EVENT = struct({ wd: int, mask: int, cookie: int, len: int });
const MAX_QUEUED_EVENTS = 16_384;
/** The events of the calls that change no name. */
const EVENT_OF_CALL: Readonly<Record<string, number>> = {
  read: IN.ACCESS,
  write: IN.MODIFY,
  ftruncate: IN.MODIFY,
  chmod: IN.ATTRIB,
  utime: IN.ATTRIB,
};

interface Watch {
  readonly inotify: Inotify;
  readonly wd: number;
  path: string;
  mask: number;
}

export class Inotify extends OpenFile {
  readonly name = 'anon_inode:inotify';
  override flags: number = FLAG.O_RDONLY;
  lastWd = 0;
  private readonly events: Buffer[] = [];
  private readonly watches: Watches;

  constructor(watches: Watches) {
    super();
    this.watches = watches;
  }

  report(wd: number, mask: number, name = '', cookie = 0): void {
    const len = name === '' ? 0 : roundUp(Buffer.byteLength(name) + 1, INOTIFY_EVENT.size);
    const event =
      this.events.length < MAX_QUEUED_EVENTS
        ? padded(INOTIFY_EVENT.size + len, INOTIFY_EVENT.encode({ wd, mask, cookie, len }), Buffer.from(name))
        : INOTIFY_EVENT.encode({ wd: -1, mask: IN.Q_OVERFLOW });
    if (this.events.at(-1)?.equals(event)) return;
    this.events.push(event);
    this.changes.notify(POLL.IN);
  }

  override poll(): number {
    return this.events.length > 0 ? POLL.IN : 0;
  }

  override read(length: number): Uint8Array | null {
    const { events } = this;
    if (events.length === 0) return null;
    let count = 0;
    for (let room = length; count < events.length && events[count]!.length <= room; count++)
      room -= events[count]!.length;
    return count === 0 ? fail('EINVAL') : Buffer.concat(events.splice(0, count));
  }

  override unreadBytes(): number {
    return this.events.reduce((sum, { length }) => sum + length, 0);
  }

  protected override close(): void {
    for (const watch of this.watches.of(this)) this.watches.all.delete(watch);
  }
}

/** The watches of a host. */
export class Watches {
  readonly all = new Set<Watch>();
  private cookies = 0;

  of(inotify: Inotify): Watch[] {
    return [...this.all].filter((watch) => watch.inotify === inotify);
  }

  remove(watch: Watch): 0 {
    if (this.all.delete(watch)) watch.inotify.report(watch.wd, IN.IGNORED);
    return 0;
  }

  /** Reports that a file has been opened, and later that it has been closed. */
  opened(file: OpenFile, isFolder: boolean, isTruncated: boolean): void {
    const kind = isFolder ? IN.ISDIR : 0;
    const path = file.name;
    this.tellBoth(path, IN.OPEN | kind);
    if (isTruncated) this.tellBoth(path, IN.MODIFY);
    file.beforeClose = () => this.tellBoth(file.name, (file.isWritable ? IN.CLOSE_WRITE : IN.CLOSE_NOWRITE) | kind);
  }

  /** A call has read or changed the contents or the attributes of a file. */
  used([name]: FileCall, path: string): void {
    if (name in EVENT_OF_CALL) this.tellBoth(path, EVENT_OF_CALL[name]!);
  }

  /** A call on a path has succeeded. `before` is what was there. */
  changedName(call: FileCall, before: Entry | null): void {
    const path = call[1] as string;
    const kind = call[0] === 'mkdir' || before?.status.kind === 'folder' ? IN.ISDIR : 0;
    if (before === null) this.tellFolder(path, IN.CREATE | kind);
    else if (call[0] === 'rename') this.renamed(path, call[2], kind);
    else if (call[0] === 'link') {
      this.tell(path, IN.ATTRIB);
      this.tellFolder(call[2], IN.CREATE);
    } else if (call[0] === 'unlink' || call[0] === 'rmdir') {
      this.deleted(path, kind);
      this.tellFolder(path, IN.DELETE | kind);
    }
  }

  private renamed(from: string, to: string, kind: number): void {
    const cookie = ++this.cookies;
    this.tellFolder(from, IN.MOVED_FROM | kind, cookie);
    this.tellFolder(to, IN.MOVED_TO | kind, cookie);
    this.tell(from, IN.MOVE_SELF);
    this.deleted(to, kind);
    for (const watch of this.all)
      if (`${watch.path}/`.startsWith(`${from}/`)) watch.path = to + watch.path.slice(from.length);
  }

  private deleted(path: string, kind: number): void {
    if (kind !== IN.ISDIR) this.tell(path, IN.ATTRIB);
    this.tell(path, IN.DELETE_SELF);
    for (const watch of this.all) if (watch.path === path) this.remove(watch);
  }

  private tellBoth(path: string, mask: number): void {
    if (this.all.size === 0) return;
    this.tellFolder(path, mask);
    this.tell(path, mask);
  }

  private tellFolder(path: string, mask: number, cookie = 0): void {
    this.tell(posix.dirname(path), mask, posix.basename(path), cookie);
  }

  private tell(path: string, mask: number, name = '', cookie = 0): void {
    for (const watch of this.all) {
      if (watch.path !== path || !(watch.mask & mask & IN.ALL_EVENTS)) continue;
      watch.inotify.report(watch.wd, mask, name, cookie);
      if (watch.mask & IN.ONESHOT) this.remove(watch);
    }
  }
}
