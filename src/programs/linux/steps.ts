import { quoted } from '../../plan/publishing/knowledge.ts';
import { SLEEP_OPERATIONS } from '../../plan/sleeps.ts';
import type { Disk } from '../../sim/disk/disk.ts';
import type { CodeStack, ProgramEvent, Waiter } from '../../sim/events.ts';
import { type Address, OPEN } from '../kernel/calls.ts';
import type { ChangingCall } from '../kernel/file-requests.ts';

const TEXT_MAX = 110;
const SAMPLE_BYTES = 4_096;
/** Only so much of a discarded part of a file is searched for values. */
const DISCARDED_BYTES_MAX = 8 << 20;
/** The other events may come while another thread runs. */
const OF_RUNNING_THREAD = new Set<ProgramEvent['type']>([
  'answer',
  'write',
  'sync-begin',
  'failure',
  'delay',
  'failpoint',
  'hold',
  'sleep',
  'wake',
]);

/** These only say that a call has to wait, or that a feature is missing. The errors of a disk have an event of their own. */
const NO_FAILURES = ['EAGAIN', 'EINTR', 'EINPROGRESS', 'ETIMEDOUT', 'ECHILD', 'ENOTTY', 'ENOSYS', 'EIO', 'ENOSPC'];
const PROBES = ['ENOENT', 'EINVAL', 'EEXIST', 'EBADF', 'ESPIPE'];

/** What a person can read of a message: its first line and its body for HTTP, its words for a text protocol, or ''. */
function readable(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.subarray(0, SAMPLE_BYTES)).toString('latin1');
  const [, first = '', body = text] =
    /^(HTTP\/1\.[01] [^\r]*|[A-Z]+ \S+ HTTP\/1\.[01])(?:\r\n[^\r]+)*\r\n\r\n(.*)$/s.exec(text) ?? [];
  // Redis puts a length before each word.
  const words = /[^\t\r\n -~]/.test(body) ? '' : body.replace(/^[*$]\d+\r\n/gm, '');
  const whole = `${first.replace(/HTTP\/1\.[01]/, '')} ${words}`.replace(/\s+/g, ' ').trim();
  // A node sends its password to its peers. It is taken out before a cut can split it.
  const line = quoted(whole);
  return line.length > TEXT_MAX ? `${line.slice(0, TEXT_MAX)}…` : line;
}

function fileOf({ path, formerPath }: ProgramEvent & { readonly path: string }): string {
  return formerPath === undefined ? path : `the file that used to be ${formerPath}`;
}

const LETTER_V = 0x76;
const isDigit = (byte = 0): boolean => byte >= 0x30 && byte <= 0x39;

/** Only what follows a `v` becomes a text, because a store may write or remove many megabytes at once. */
function valuesIn(bytes: Uint8Array | null): string[] {
  if (bytes === null) return [];
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const values: string[] = [];
  for (let at = all.indexOf(LETTER_V); at >= 0; at = all.indexOf(LETTER_V, at + 1))
    if (isDigit(all[at + 1])) values.push(...(/^v\d{3,7}/.exec(all.toString('latin1', at, at + 8)) ?? []));
  return values;
}

/** What a call will do to the name or the size of a file, if it succeeds. */
function effectOf(call: ChangingCall, path: string, disk: Disk): ProgramEvent | undefined {
  const discarding = (type: 'truncate' | 'remove', toBytes: number): ProgramEvent | undefined => {
    const fromBytes = disk.fileSizeBytes(path);
    if (type === 'truncate' && toBytes >= fromBytes) return undefined;
    const length = Math.min(DISCARDED_BYTES_MAX, Math.max(0, disk.writtenBytes(path) - toBytes));
    return { type, path, fromBytes, toBytes, values: valuesIn(disk.peekCached(path, toBytes, length)) };
  };
  if (call[0] === 'rename') return { type: 'rename', path, to: call[2] };
  if (call[0] === 'unlink') return discarding('remove', 0);
  if (call[0] === 'ftruncate') return discarding('truncate', call[2]);
  if (call[0] !== 'open') return undefined;
  if (!disk.fileExists(path)) return { type: 'create', path };
  return call[2] & OPEN.O_TRUNC ? discarding('truncate', 0) : undefined;
}

export function sentenceOf(event: ProgramEvent): string {
  switch (event.type) {
    case 'answer':
      return `answers ${event.address}: ${contentOf(event)}`;
    case 'send':
      return `sends to ${event.address}:${event.port}: ${contentOf(event)}`;
    case 'write':
      return `writes ${event.bytes} bytes to ${fileOf(event)}`;
    case 'short-write':
      return `a short write stores only ${event.storedBytes} of ${event.bytes} bytes in ${event.path}`;
    case 'create':
      return `creates ${event.path}`;
    case 'remove':
      return `removes ${event.path}`;
    case 'truncate':
      return `truncates ${event.path} from ${event.fromBytes} to ${event.toBytes} bytes`;
    case 'lookup':
      return `looks for ${event.path}`;
    case 'sync-begin':
      return `begins to sync ${event.isRange ? 'a range of ' : ''}${fileOf(event)}`;
    case 'sync-end':
      return `has synced ${event.isRange ? 'a range of ' : ''}${fileOf(event)}`;
    case 'rename':
      return `renames ${event.path} to ${event.to}`;
    case 'failure':
      return `${event.call} of ${event.path} fails: ${event.errno}`;
    case 'failed-call':
      return `${event.call}${event.file && ` of ${event.file}`} fails: ${event.errno}${event.reason && `, because ${event.reason}`}`;
    case 'failpoint':
      return `calls ${event.name}, the moment for which a fault was planned`;
    case 'hold': {
      const { tid, us, stack, address } = event;
      return `thread ${tid} is held for ${(us / 1_000).toFixed(1)} ms at ${stack?.[0]?.source || address}`;
    }
    case 'sleep':
      return `a ${event.isGoroutine ? 'goroutine' : 'thread'} falls asleep ${SLEEP_OPERATIONS[event.operation]}`;
    case 'wake':
      return `the ${event.isGoroutine ? 'goroutine' : 'thread'} wakes up and goes on`;
    case 'waits':
      return 'has threads that wait in its own code at the end';
    case 'delay': {
      const { tid, us, call, path } = event;
      return `thread ${tid} is delayed for ${(us / 1_000).toFixed(1)} ms before its ${call}${path && ` of ${path}`}`;
    }
  }
}

export function contentOf({ excerpt, bytes }: { readonly excerpt: string; readonly bytes: number }): string {
  return excerpt || `${bytes} bytes`;
}

/** Reports what a program does to a recorded trace. src/system/explain/linux-moments.ts weighs these events. */
export class Steps {
  private readonly note: (event: ProgramEvent) => void;
  private readonly stack: () => CodeStack;
  private readonly sought = new Set<string>();
  /** Of the many messages to peers, only the first after a write is worth reading a stack. */
  private hasWritten = false;
  /** Why the running call is about to fail, if its error does not say that. */
  private reason = '';
  /** Where the nodes report their states, any message may be the one that breaks a rule. */
  private readonly readsAllStacks: boolean;

  /** `stack` reads that of the running thread. */
  constructor(note: (event: ProgramEvent) => void, stack: () => CodeStack, readsAllStacks = false) {
    this.readsAllStacks = readsAllStacks;
    this.stack = stack;
    this.note = (event) =>
      note(OF_RUNNING_THREAD.has(event.type) && !('stack' in event) ? { ...event, stack: stack() } : event);
  }

  reachesFailpoint(name: string): void {
    this.note({ type: 'failpoint', name });
  }

  isHeld(tid: number, us: number, address: string, earlier: CodeStack): void {
    this.note({ type: 'hold', tid, us, address, earlier });
  }

  sleepsOrWakes(type: 'sleep' | 'wake', isGoroutine: boolean, operation: string, stack?: CodeStack): void {
    this.note({ type, isGoroutine, operation, ...(stack && { stack }) });
  }

  waits(waiters: readonly Waiter[]): void {
    if (waiters.length > 0) this.note({ type: 'waits', waiters });
  }

  sends({ address, port }: Address, isAnswer: boolean, bytes: Uint8Array): void {
    const message = { address, port, bytes: bytes.length, excerpt: readable(bytes) };
    if (isAnswer) this.note({ type: 'answer', ...message });
    else
      this.note({ type: 'send', ...message, ...((this.hasWritten || this.readsAllStacks) && { stack: this.stack() }) });
    this.hasWritten &&= isAnswer;
  }

  /** The running thread begins a call that changes the disk. The returned function is to be called if that succeeds. */
  changes(call: ChangingCall, path: string, formerPath: string | undefined, disk: Disk): () => void {
    this.hasWritten = call[0] === 'write';
    if (call[0] === 'write')
      this.note({ type: 'write', path, formerPath, bytes: call[2].length, values: valuesIn(call[2]) });
    if (call[0] === 'fsync') {
      const isRange = call[2]?.range !== undefined;
      this.note({ type: 'sync-begin', path, formerPath, isRange });
      return () => this.note({ type: 'sync-end', path, formerPath, isRange });
    }
    const effect = effectOf(call, path, disk);
    if (effect === undefined) return () => {};
    const stack = this.stack();
    return () => this.note({ ...effect, stack });
  }

  /** The program asks for a file that its disk has or once had. Only the first time is of interest. */
  looksFor(path: string): void {
    if (this.sought.size < this.sought.add(path).size) this.note({ type: 'lookup', path });
  }

  writesShort(path: string, bytes: number, storedBytes: number): void {
    this.note({ type: 'short-write', path, bytes, storedBytes });
  }

  fails(call: string, path: string, errno: string): void {
    this.note({ type: 'failure', call, path, errno });
  }

  refuses(reason: string): void {
    this.reason = reason;
  }

  /** Loaders and runtimes look for many things that are not there. Such a call counts only if the user's code has made it. */
  endsWithError(call: string, errno: string, file: () => string): void {
    const { reason } = this;
    this.reason = '';
    if (NO_FAILURES.includes(errno)) return;
    const stack = this.stack();
    if (stack.length > 0 || !PROBES.includes(errno))
      this.note({ type: 'failed-call', call, file: file(), errno, reason, stack });
  }

  isDelayed(tid: number, call: string, path: string, us: number): void {
    this.note({ type: 'delay', tid, call, path, us });
  }
}
