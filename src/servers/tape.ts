/** A connection to a real server, as `daemon.ts` makes them. */
interface Link {
  open(): void;
  write(bytes: Uint8Array): void;
  read(doing: () => string): Buffer;
  close(): void;
}

type Step = { readonly link: Link } & (
  | { readonly kind: 'open' | 'close' }
  | { readonly kind: 'write' | 'read'; readonly bytes: Buffer }
);

/**
 * All that went over the links to one real server, in its order. The server is deterministic, so playing the tape to it
 * brings it back to the same point with the same open sessions. Its answers are compared, in case it is not.
 */
export class Tape {
  private readonly steps: Step[] = [];

  opened(link: Link): void {
    this.steps.push({ link, kind: 'open' });
  }

  closed(link: Link): void {
    this.steps.push({ link, kind: 'close' });
  }

  wrote(link: Link, bytes: Uint8Array): void {
    this.steps.push({ link, kind: 'write', bytes: Buffer.from(bytes) });
  }

  read(link: Link, bytes: Buffer): void {
    const last = this.steps.at(-1);
    // An answer arrives in other pieces each time.
    const before = last?.kind === 'read' && last.link === link ? [last.bytes] : [];
    this.steps.length -= before.length;
    this.steps.push({ link, kind: 'read', bytes: Buffer.concat([...before, bytes]) });
  }

  /** Throws if the server answers differently. Each link that was open at the end of the tape is open again. */
  play(): void {
    for (const step of this.steps) {
      if (step.kind === 'open') step.link.open();
      else if (step.kind === 'close') step.link.close();
      else if (step.kind === 'write') step.link.write(step.bytes);
      else if (step.kind === 'read') expect(step.link, step.bytes);
    }
  }
}

function expect(link: Link, answer: Buffer): void {
  for (let at = 0; at < answer.length; ) {
    const piece = link.read(() => 'the replay of a boot');
    if (!piece.equals(answer.subarray(at, at + piece.length))) throw new Error('the server answers differently now');
    at += piece.length;
  }
}
