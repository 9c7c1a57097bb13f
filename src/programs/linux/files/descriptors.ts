import { fail } from '../abi.ts';
import { FLAG, type OpenFile } from './open-file.ts';

export const DESCRIPTORS_MAX = 65_536;
/** No program can have this number. */
const LENT = DESCRIPTORS_MAX;

/** The table of a process's descriptors. */
export class Descriptors {
  limit = DESCRIPTORS_MAX;
  readonly closeOnExec = new Set<number>();
  /** Closing any descriptor of a file ends the POSIX locks that the process has on it. */
  onClose: ((file: OpenFile) => void) | null = null;
  private readonly files: (OpenFile | undefined)[] = [];
  /** The files whose descriptors were closed during a call, by the thread that makes it. */
  private readonly kept = new Map<object, OpenFile>();
  private lent: OpenFile | undefined;

  get numbers(): number[] {
    return this.files.flatMap((file, fd) => (file === undefined ? [] : [fd]));
  }

  get isFull(): boolean {
    return this.files.length >= this.limit && this.numbers[this.limit - 1] === this.limit - 1;
  }

  find(fd: number): OpenFile | undefined {
    return fd === LENT ? this.lent : this.files[fd];
  }

  /** A descriptor of O_PATH only names a place, so most calls take it for closed. */
  findOpen(fd: number): OpenFile | undefined {
    const file = this.find(fd);
    return file === undefined || file.flags & FLAG.O_PATH ? undefined : file;
  }

  get(fd: number): OpenFile {
    return this.findOpen(fd) ?? fail('EBADF');
  }

  /** For the few calls that open(2) allows on a descriptor of O_PATH. */
  getAny(fd: number): OpenFile {
    return this.find(fd) ?? fail('EBADF');
  }

  getAs<File extends OpenFile>(kind: new (...args: never[]) => File, fd: number): File {
    const file = this.get(fd);
    return file instanceof kind ? file : fail('EINVAL');
  }

  /** Gives a file a number while `use` runs, so that the handler of a system call can act on a file without a descriptor. */
  lend<Result>(file: OpenFile, use: (fd: number) => Result): Result {
    const before = this.lent;
    this.lent = file;
    try {
      return use(LENT);
    } finally {
      this.lent = before;
    }
  }

  /** Returns the lowest free descriptor from `lowest` on. Of `flags`, O_CLOEXEC and O_NONBLOCK count. */
  add(file: OpenFile, flags: number, lowest = 0): number {
    let fd = lowest;
    while (this.files[fd] !== undefined) fd++;
    file.flags |= flags & FLAG.O_NONBLOCK;
    if (fd < this.limit) return this.put(fd, file, flags);
    file.hold().release();
    return fail('EMFILE');
  }

  put(fd: number, file: OpenFile, flags: number): number {
    if (fd < 0 || fd >= this.limit) fail('EBADF');
    file.hold();
    if (this.files[fd] !== undefined) this.close(fd);
    this.files[fd] = file;
    if (flags & FLAG.O_CLOEXEC) this.closeOnExec.add(fd);
    return fd;
  }

  close(fd: number): 0 {
    const file = this.getAny(fd);
    this.files[fd] = undefined;
    this.closeOnExec.delete(fd);
    if (!(file.flags & FLAG.O_PATH)) this.onClose?.(file);
    file.release();
    return 0;
  }

  keepFor(thread: object, file: OpenFile): void {
    if (!this.kept.has(thread)) this.kept.set(thread, file.hold());
  }

  releaseFor(thread: object): void {
    this.kept.get(thread)?.release();
    this.kept.delete(thread);
  }

  closeAll(): void {
    for (const thread of this.kept.keys()) this.releaseFor(thread);
    for (const fd of this.numbers) this.close(fd);
  }

  inherit(parent: Descriptors): void {
    for (const fd of parent.numbers) this.put(fd, parent.getAny(fd), parent.closeOnExec.has(fd) ? FLAG.O_CLOEXEC : 0);
    this.limit = parent.limit;
  }
}
