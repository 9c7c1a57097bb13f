import { fail } from '../abi.ts';
import type { Listener } from '../waiting.ts';
import { OpenFile, POLL, SeekableFile } from './open-file.ts';

const [ONE_SHOT, EDGE_TRIGGERED] = [1 << 30, 1 << 31];
export const EVENT_BYTES = 12;

interface Interest extends Listener {
  readonly fd: number;
  readonly file: OpenFile;
  mask: number;
  /** The program's `struct epoll_event`. */
  event: Buffer;
}

export class Epoll extends OpenFile {
  readonly name = 'anon_inode:[eventpoll]';
  /** As on Linux, an interest lasts as long as its file, even if its descriptor is closed and used again. */
  private readonly interests = new Map<OpenFile, Map<number, Interest>>();
  /** Those that may have something to report, in the order in which they woke. */
  private readonly woken = new Set<Interest>();

  add(fd: number, file: OpenFile, event: Buffer): void {
    if (this.find(fd, file) !== undefined) fail('EEXIST');
    if (file instanceof Epoll && file.watches(this)) fail('ELOOP');
    const interest: Interest = { fd, file, mask: 0, event, wake: (events) => this.wake(interest, events) };
    this.interests.set(file, (this.interests.get(file) ?? new Map()).set(fd, interest));
    file.changes.listeners.add(interest);
    this.modify(fd, file, event);
  }

  modify(fd: number, file: OpenFile, event: Buffer): void {
    const interest = this.find(fd, file) ?? fail('ENOENT');
    interest.event = event;
    interest.mask = event.readInt32LE(0) | POLL.ERR | POLL.HUP;
    this.wake(interest, file.poll());
  }

  remove(fd: number, file: OpenFile): void {
    const interest = this.find(fd, file) ?? fail('ENOENT');
    const ofFile = this.interests.get(file)!;
    ofFile.delete(fd);
    if (ofFile.size === 0) this.interests.delete(file);
    file.changes.listeners.delete(interest);
    this.woken.delete(interest);
  }

  /** Takes up to `most` events. */
  collect(most: number): Buffer[] {
    const events: Buffer[] = [];
    if (this.woken.size === 0) return events;
    for (const interest of [...this.woken]) {
      if (events.length === most) break;
      const ready = interest.file.poll() & interest.mask;
      this.woken.delete(interest);
      if (ready === 0) continue;
      interest.event.writeInt32LE(ready, 0);
      events.push(interest.event);
      if (interest.mask & ONE_SHOT) interest.mask = 0;
      else if (!(interest.mask & EDGE_TRIGGERED)) this.woken.add(interest);
    }
    return events;
  }

  override poll(): number {
    return [...this.woken].some(({ file, mask }) => file.poll() & mask) ? POLL.IN : 0;
  }

  protected override close(): void {
    for (const [file, ofFile] of this.interests) for (const fd of ofFile.keys()) this.remove(fd, file);
  }

  private find(fd: number, file: OpenFile): Interest | undefined {
    if (file instanceof SeekableFile) fail('EPERM');
    return file === this ? fail('EINVAL') : this.interests.get(file)?.get(fd);
  }

  private watches(other: Epoll): boolean {
    return [...this.interests.keys()].some((file) => file === other || (file instanceof Epoll && file.watches(other)));
  }

  private wake(interest: Interest, events: number): void {
    if (interest.file.isClosed) this.remove(interest.fd, interest.file);
    else if (events & interest.mask) {
      this.woken.add(interest);
      this.changes.notify(POLL.IN);
    }
  }
}
