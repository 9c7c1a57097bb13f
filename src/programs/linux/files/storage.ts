import type { FileCall } from '../../kernel/calls.ts';
import type { ChangingCall, Instead } from '../../kernel/file-requests.ts';
import type { Files } from '../../kernel/files.ts';
import type { Owner } from '../../kernel/owner.ts';
import { checked, LimitReached } from '../abi.ts';
import type { Steps } from '../steps.ts';
import type { Surroundings } from '../surroundings.ts';
import { type SyscallResult, WaitQueue } from '../waiting.ts';
import type { Copies } from './copies.ts';
import type { Watches } from './inotify.ts';
import type { MappedFiles } from './mapped-files.ts';

/** The contents of a simulated disk are kept in real memory. */
const DISK_BYTES_MAX = 1 << 30;

/** The way from one program to its host's disk. */
export class Storage {
  readonly host: Surroundings;
  readonly files: Files;
  readonly mapped: MappedFiles;
  readonly copies: Copies;
  /** Notified when a lock of the host may have become free. */
  readonly unlocked: WaitQueue;
  private readonly watches: Watches;
  private readonly owner: Owner & { readonly steps: Steps | undefined; noteDiskError(): void };

  constructor(
    host: Surroundings,
    owner: Storage['owner'],
    { mapped, copies, unlocked, watches }: Pick<Storage, 'mapped' | 'copies' | 'unlocked'> & { watches: Watches },
  ) {
    this.host = host;
    this.files = host.files.files;
    this.owner = owner;
    this.mapped = mapped;
    this.copies = copies;
    this.unlocked = unlocked;
    this.watches = watches;
  }

  /** The path of an open file, which follows renames. */
  pathOf(handle: number): string {
    return this.files.descriptors.get(handle)?.name.replace(/(?<=.)\/$/, '') ?? '';
  }

  /** Notes that the program wants to read what is at a path, for the explanation of a lost file. */
  looksFor(path: string): void {
    if (this.owner.steps !== undefined && this.files.inodes.used.has(path)) this.owner.steps.looksFor(path);
  }

  /** A store through a mapping is no call. So explanations must know that the recorded writes are not all that there were. */
  notesMapping(handle: number): void {
    const { world, machine } = this.host;
    const file = this.pathOf(handle);
    world.trace.note(world.nowUs, machine.id, `maps ${file} for writing`, { type: 'mapping', file });
  }

  /** A call that the page cache answers at once. */
  now(call: FileCall): unknown {
    if (call[0] === 'read' && this.watches.all.size > 0) this.watches.used(call, this.pathOf(call[1]));
    return this.checked(call, this.host.files.synchronously(this.owner, call));
  }

  /** A call that changes the disk. Its thread waits for the device, and faults can hit before and after it. */
  change(call: ChangingCall, finish: (result: number) => SyscallResult = () => 0, instead?: Instead): SyscallResult {
    const { host, owner } = this;
    const [name, file] = call;
    const path = typeof file === 'string' ? file : this.pathOf(file);
    const done = new WaitQueue();
    let answer: { readonly result: unknown } | undefined;
    if (host.machine.disk.allocatedBytes > DISK_BYTES_MAX)
      throw new LimitReached('has stored more than 1 GiB on its disk');
    host.conditions.calls.passes(host.machine.id, 'before', name, path);
    const visit = host.files.announce(owner, call);
    if (!owner.isAlive) return 0;
    const formerPath = typeof file === 'string' ? undefined : this.files.descriptors.get(file)?.formerPath;
    const noteSuccess = owner.steps?.changes(call, path, formerPath, host.machine.disk);
    if (name === 'write' || name === 'fsync' || name === 'rename') host.sockets.passes({ type: 'file', call: name });
    const isShort = (result: unknown): boolean =>
      call[0] === 'write' && typeof result === 'number' && result < call[2].length;
    const onDone = (result: unknown): void => {
      answer = { result };
      if (isShort(result)) owner.steps?.writesShort(path, (call[2] as Uint8Array).length, result as number);
      if (result === undefined || (name === 'open' && typeof result === 'number')) noteSuccess?.();
      if (typeof result !== 'string') this.watches.used(call, path);
      done.notify();
    };
    // Once a process is seen to be dead, none of its calls may take effect any more.
    host.files.begin(owner, call, onDone, () => (done.listeners.size === 0 ? 'EINTR' : instead?.()));
    visit?.('inside');
    const retry = (): SyscallResult | undefined => {
      if (answer === undefined) return undefined;
      host.conditions.calls.passes(host.machine.id, 'after', name, path);
      visit?.('after');
      // A disk that fills up cuts a write short, and some programs give up on that without asking for the errno.
      if (isShort(answer.result)) owner.noteDiskError();
      return owner.isAlive ? finish(this.checked(call, answer.result) as number) : 0;
    };
    return retry() ?? { on: [done], retry, signals: 'wait' };
  }

  /** Fails the system call if the result is an error. */
  checked([name, file]: FileCall, result: unknown): unknown {
    if (result === 'EIO' || result === 'ENOSPC') {
      this.owner.noteDiskError();
      this.owner.steps?.fails(name, typeof file === 'string' ? file : this.pathOf(file), result);
    }
    return checked(result);
  }
}
