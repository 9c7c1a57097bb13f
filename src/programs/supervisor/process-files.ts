import { posix } from 'node:path';
import { type FileCall, type FileStatus, OPEN } from '../kernel/calls.ts';
import { changesNames, type FileRequests } from '../kernel/file-requests.ts';
import { newInode, statusOf } from '../kernel/inodes.ts';
import { JsonLines } from '../kernel/json-lines.ts';
import { type Overlay, PASSED } from '../kernel/overlay.ts';
import type { Owner } from '../kernel/owner.ts';
import { STATE_PATH } from '../kernel/state-file.ts';
import { ASSERTION_PATH } from '../linux/debugging/assertion-file.ts';
import { parseSdkJson } from '../linux/debugging/sdk-json.ts';
import { takeAssertion } from './assertions.ts';
import type { Facilities } from './facilities.ts';
import { Lines } from './lines.ts';

/** Node holds the descriptors below this one when a program starts. */
const FIRST_FD = 17;
/** Linux's limits: NAME_MAX, PATH_MAX, and the symbolic links in one path. */
const NAME_BYTES_MAX = 255;
const PATH_BYTES_MAX = 4_095;
const LINKS_MAX = 40;
const DEVICES = ['/dev/null', '/dev/zero', '/dev/random', '/dev/urandom'];
/** An endless device gives no more than this to one read. */
const DEVICE_READ_BYTES = 1 << 20;
/** Calls that act on a symbolic link itself. */
const ON_LINK = new Set(['lstat', 'lutime', 'lchown', 'readlink', 'unlink', 'rmdir', 'mkdir', 'rename', 'link']);

/** The file system as one process sees it: its descriptors, symbolic links and devices, above the project and the disk. */
export class ProcessFiles {
  private readonly owner: Owner & { random(): number };
  private readonly requests: FileRequests;
  private readonly overlay: Overlay;
  /** From {@link FIRST_FD} on: the host's number of an open file, or the path of a device. */
  private readonly descriptors: (number | string | undefined)[] = [];
  private readonly devices: readonly unknown[];
  /** The devices through which a program reports to firedrill. */
  private readonly reports = new Map<unknown, JsonLines>();
  private readonly onExcess: (excess: string) => void;
  private readonly onDiskError: () => void;
  private readonly onWritten: (fd: number, bytes: Uint8Array) => void;

  constructor(owner: Owner & { random(): number }, host: Facilities, overlay: Overlay, program = 'a tool') {
    const { files, machine, conditions, around } = host;
    this.owner = owner;
    this.requests = files;
    this.overlay = overlay;
    this.onDiskError = () => {
      owner.intake?.fails('disk');
      around.crashes.disturbances.noteDiskError(machine.id);
    };
    const texts: Lines[] = [];
    this.onWritten = (fd, bytes) => {
      if (owner.intake === undefined || !around.crashes.hasFatalLines) return;
      for (const line of (texts[fd] ??= new Lines()).addIfText(bytes)) around.crashes.checkFatal(machine.id, line);
    };
    this.onExcess = (excess) => conditions.giveUp(`a program on ${machine.name} ${excess}`);
    this.reports.set(ASSERTION_PATH, new JsonLines((line) => takeAssertion(host, program, line), parseSdkJson));
    if (conditions.onStateLine !== undefined)
      this.reports.set(STATE_PATH, new JsonLines((line) => conditions.onStateLine!(machine.id, owner, line, () => [])));
    this.devices = [...DEVICES, ...this.reports.keys()];
  }

  /** Whether a stall of the disk holds this call up. */
  awaitsDisk(call: FileCall): boolean {
    const [name, file] = call;
    if (this.reports.has(typeof file === 'number' ? this.descriptors[file - FIRST_FD] : file)) return false;
    return name === 'write' || name === 'fsync' || changesNames(call);
  }

  now(asked: FileCall): unknown {
    const call = this.translate(asked);
    if (typeof call === 'string') return call;
    const answer = this.answer(call);
    return this.finish(asked, call, answer === PASSED ? this.requests.synchronously(this.owner, call) : answer);
  }

  /** As {@link now}, with the delays and faults of the disk. */
  begin(asked: FileCall, done: (result: unknown) => void): void {
    const call = this.translate(asked);
    const finish = (result: unknown): void => done(this.finish(asked, call as FileCall, result));
    const answer = typeof call === 'string' ? call : this.answer(call);
    if (answer === PASSED) this.request(call as FileCall, finish);
    else finish(answer);
  }

  /** The path without symbolic links, or an errno. */
  resolve(path: string, followsLast: boolean): string {
    const isLong = (name: string): boolean => Buffer.byteLength(name) > NAME_BYTES_MAX;
    if (isLong(path) && (Buffer.byteLength(path) > PATH_BYTES_MAX || path.split('/').some(isLong)))
      return 'ENAMETOOLONG';
    const { files } = this.requests;
    if (!files.inodes.hasSymlinks) return path;
    const rest = path.split('/');
    let reached = '/';
    for (let links = 0; rest.length > 0;) {
      const next = posix.join(reached, rest.shift()!);
      const target = rest.length > 0 || followsLast ? files.targetOf(next) : '';
      if (target === '') reached = next;
      else if (++links > LINKS_MAX) return 'ELOOP';
      else {
        if (target.startsWith('/')) reached = '/';
        rest.unshift(...target.replace(/\/+$/, '').split('/'));
      }
    }
    return reached;
  }

  private request(call: FileCall, finish: (result: unknown) => void): void {
    const { owner, requests } = this;
    const visit = requests.announce(owner, call);
    if (!owner.isAlive) return;
    requests.begin(owner, call, (result) => {
      visit?.('after');
      finish(result);
    });
    visit?.('inside');
  }

  /** The call in the host's terms, or an errno. */
  private translate(asked: FileCall): FileCall | string {
    const call: [string, ...unknown[]] = [...asked];
    const [name, file] = asked;
    if (typeof file === 'number') {
      call[1] = this.descriptors[file - FIRST_FD];
      return call[1] === undefined ? 'EBADF' : (call as FileCall);
    }
    const staysOnLink = asked[0] === 'open' ? (asked[2] & (OPEN.O_NOFOLLOW | OPEN.O_EXCL)) !== 0 : ON_LINK.has(name);
    for (const at of name === 'rename' || name === 'link' ? [1, 2] : [1]) {
      const path = this.resolve(call[at] as string, !staysOnLink && name !== 'symlink');
      if (!path.startsWith('/')) return path;
      call[at] = path;
    }
    // With the last link resolved or kept, these are their namesakes.
    if (name === 'realpath' || name === 'lstat') call[0] = 'stat';
    else if (name === 'lutime' || name === 'lchown') call[0] = name.slice(1);
    return call as FileCall;
  }

  private answer(call: FileCall): unknown {
    return this.devices.includes(call[1]) ? this.device(call) : this.overlay.answer(call);
  }

  private finish(asked: FileCall, call: FileCall, result: unknown): unknown {
    if (result === 'EIO' || result === 'ENOSPC') this.onDiskError();
    if (asked[0] === 'write') this.onWritten(asked[1], asked[2]);
    if (typeof result === 'string') return result;
    const { descriptors } = this;
    if (asked[0] === 'realpath') return { path: call[1] };
    if (asked[0] === 'close') descriptors[asked[1] - FIRST_FD] = undefined;
    if (asked[0] !== 'open') return result;
    const free = descriptors.indexOf(undefined);
    const at = free < 0 ? descriptors.length : free;
    descriptors[at] = this.devices.includes(call[1]) ? call[1] : (result as number);
    return FIRST_FD + at;
  }

  private device(call: FileCall): FileStatus | Uint8Array | number | string | undefined {
    const [name, path] = call;
    if (name === 'stat') return { ...statusOf(newInode(0, 'device', 0), 0), mode: 0o666 };
    if (name === 'open' || name === 'close') return undefined;
    const lines = this.reports.get(path);
    if (lines !== undefined && name === 'fsync') return undefined;
    const excess = call[0] === 'write' ? lines?.write(call[2], String(path)) : undefined;
    if (excess) this.onExcess(excess);
    if (call[0] === 'write') return call[2].length;
    if (name === 'mkdir' || name === 'symlink') return 'EEXIST';
    if (name === 'scandir' || name === 'rmdir') return 'ENOTDIR';
    if (call[0] !== 'read') return ['fsync', 'ftruncate', 'readlink'].includes(name) ? 'EINVAL' : 'EACCES';
    const bytes = new Uint8Array(path === '/dev/null' || lines ? 0 : Math.min(call[2], DEVICE_READ_BYTES));
    return path === '/dev/zero' ? bytes : bytes.map(() => this.owner.random());
  }
}
