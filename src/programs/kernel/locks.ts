import type { LockMode } from './calls.ts';

interface Lock {
  readonly fd: number;
  readonly owner: object;
  readonly from: number;
  readonly until: number;
  readonly isExclusive: boolean;
}

/** Advisory locks on ranges of bytes. As with Linux's `F_OFD_SETLK`, a lock belongs to an open file and ends when that is closed. */
export class FileLocks {
  /** By inode. */
  private readonly held = new Map<object, readonly Lock[]>();

  set(inode: object, owner: object, fd: number, mode: LockMode, from: number, until: number): undefined | string {
    const all = this.held.get(inode) ?? [];
    const inWay = this.inWay(inode, fd, mode, from, until);
    if (inWay.length > 0) return inWay.some((lock) => lock.owner === owner) ? 'EDEADLK' : 'EAGAIN';
    if (mode === 'test') return undefined;
    const rest: Lock[] = [];
    for (const lock of all) {
      if (lock.fd !== fd || lock.until <= from || until <= lock.from) rest.push(lock);
      else {
        if (lock.from < from) rest.push({ ...lock, until: from });
        if (until < lock.until) rest.push({ ...lock, from: until });
      }
    }
    if (mode !== 'unlock') rest.push({ fd, owner, from, until, isExclusive: mode === 'write' });
    this.held.set(inode, rest);
    return undefined;
  }

  inWay(inode: object, fd: number, mode: LockMode, from: number, until: number): Lock[] {
    const isInWay = (lock: Lock): boolean =>
      lock.fd !== fd && lock.from < until && from < lock.until && (lock.isExclusive || mode !== 'read');
    return mode === 'unlock' ? [] : (this.held.get(inode) ?? []).filter(isInWay);
  }

  /** Ends the locks of a holder on all files, or `only` on one inode. */
  release(fd: number, only?: object): void {
    for (const [inode, all] of this.held)
      if (only === undefined || inode === only)
        this.held.set(
          inode,
          all.filter((lock) => lock.fd !== fd),
        );
  }
}
