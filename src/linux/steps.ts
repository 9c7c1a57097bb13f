import type { Address } from '../kernel/calls.ts';

const TEXT_MAX = 110;
const SAMPLE_BYTES = 4_096;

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

/** Puts what a program does into words for a recorded trace. src/services/linux/moments.ts weighs these lines. */
export class Steps {
  private readonly note: (text: string) => void;

  constructor(note: (text: string) => void) {
    this.note = note;
  }

  sends(to: Address, isAnswer: boolean, bytes: Uint8Array): void {
    const text = readable(bytes) || `${bytes.length} bytes`;
    this.note(isAnswer ? `answers ${to.address}: ${text}` : `sends to ${to.address}:${to.port}: ${text}`);
  }

  writes(path: string, length: number): void {
    this.note(`writes ${length} bytes to ${path}`);
  }

  beginsSync(path: string): void {
    this.note(`begins to sync ${path}`);
  }

  hasSynced(path: string): void {
    this.note(`has synced ${path}`);
  }

  renames(path: string, to: string): void {
    this.note(`renames ${path} to ${to}`);
  }

  fails(call: string, path: string, errno: string): void {
    this.note(`${call} of ${path} fails: ${errno}`);
  }

  isDelayed(tid: number, call: string, path: string, us: number): void {
    this.note(`thread ${tid} is delayed for ${(us / 1_000).toFixed(1)} ms before its ${call}${path && ` of ${path}`}`);
  }
}
