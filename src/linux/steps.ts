import type { Address } from '../kernel/calls.ts';
import type { CodeStack, ProgramEvent, Waiter } from '../sim/events.ts';

const TEXT_MAX = 110;
const SAMPLE_BYTES = 4_096;
/** The other events may come while another thread runs. */
const OF_RUNNING_THREAD = new Set<ProgramEvent['type']>([
  'answer',
  'write',
  'sync-begin',
  'failure',
  'delay',
  'failpoint',
  'hold',
]);

/** What a person can read of a message: its first line and its body for HTTP, its words for a text protocol, or ''. */
function readable(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.subarray(0, SAMPLE_BYTES)).toString('latin1');
  const [, first = '', body = text] =
    /^(HTTP\/1\.[01] [^\r]*|[A-Z]+ \S+ HTTP\/1\.[01])(?:\r\n[^\r]+)*\r\n\r\n(.*)$/s.exec(text) ?? [];
  // Redis puts a length before each word.
  const words = /[^\t\r\n -~]/.test(body) ? '' : body.replace(/^[*$]\d+\r\n/gm, '');
  const line = `${first.replace(/HTTP\/1\.[01]/, '')} ${words}`.replace(/\s+/g, ' ').trim();
  return line.length > TEXT_MAX ? `${line.slice(0, TEXT_MAX)}…` : line;
}

export function sentenceOf(event: ProgramEvent): string {
  switch (event.type) {
    case 'answer':
      return `answers ${event.address}: ${contentOf(event)}`;
    case 'send':
      return `sends to ${event.address}:${event.port}: ${contentOf(event)}`;
    case 'write':
      return `writes ${event.bytes} bytes to ${event.path}`;
    case 'lookup':
      return `looks for ${event.path}`;
    case 'sync-begin':
      return `begins to sync ${event.isRange ? 'a range of ' : ''}${event.path}`;
    case 'sync-end':
      return `has synced ${event.isRange ? 'a range of ' : ''}${event.path}`;
    case 'rename':
      return `renames ${event.path} to ${event.to}`;
    case 'failure':
      return `${event.call} of ${event.path} fails: ${event.errno}`;
    case 'failpoint':
      return `calls ${event.name}, which triggers a fault`;
    case 'hold': {
      const { tid, us, stack, address } = event;
      return `thread ${tid} is held for ${(us / 1_000).toFixed(1)} ms at ${stack?.[0]?.source || address}`;
    }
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
  private readonly sought = new Set<string>();

  /** `stack` reads that of the running thread. */
  constructor(note: (event: ProgramEvent) => void, stack: () => CodeStack) {
    this.note = (event) => note(OF_RUNNING_THREAD.has(event.type) ? { ...event, stack: stack() } : event);
  }

  reachesFailpoint(name: string): void {
    this.note({ type: 'failpoint', name });
  }

  isHeld(tid: number, us: number, address: string, earlier: CodeStack): void {
    this.note({ type: 'hold', tid, us, address, earlier });
  }

  waits(waiters: readonly Waiter[]): void {
    if (waiters.length > 0) this.note({ type: 'waits', waiters });
  }

  sends({ address, port }: Address, isAnswer: boolean, bytes: Uint8Array): void {
    this.note({ type: isAnswer ? 'answer' : 'send', address, port, bytes: bytes.length, excerpt: readable(bytes) });
  }

  writes(path: string, bytes: Uint8Array): void {
    const values =
      Buffer.from(bytes)
        .toString('latin1')
        .match(/v\d{3,7}/g) ?? [];
    this.note({ type: 'write', path, bytes: bytes.length, values });
  }

  /** The program asks for a file that its disk has or once had. Only the first time is of interest. */
  looksFor(path: string): void {
    if (this.sought.size < this.sought.add(path).size) this.note({ type: 'lookup', path });
  }

  beginsSync(path: string, isRange: boolean): void {
    this.note({ type: 'sync-begin', path, isRange });
  }

  hasSynced(path: string, isRange: boolean): void {
    this.note({ type: 'sync-end', path, isRange });
  }

  renames(path: string, to: string): void {
    this.note({ type: 'rename', path, to });
  }

  fails(call: string, path: string, errno: string): void {
    this.note({ type: 'failure', call, path, errno });
  }

  isDelayed(tid: number, call: string, path: string, us: number): void {
    this.note({ type: 'delay', tid, call, path, us });
  }
}
