import type { Owner } from '../kernel/owner.ts';
import type { Channel } from '../node/processes.ts';

/** Runs an action a little later. Actions run in the order in which they were given. */
export type Later = (action: () => void) => void;

/** One end of a pipe or a message port between two programs of a host. It holds any number of messages. */
export class End implements Channel {
  readonly inbox: unknown[] = [];
  private readonly later: Later;
  private peer!: End;
  private owner: Owner | null = null;
  private wake: (() => void) | null = null;
  private isClosed = false;

  static pair(later: Later): readonly [End, End] {
    const [one, other] = [new End(later), new End(later)];
    one.peer = other;
    other.peer = one;
    return [one, other];
  }

  private constructor(later: Later) {
    this.later = later;
  }

  send(message: object): boolean {
    if (this.isClosed || this.peer.isClosed || this.owner?.isAlive === false) return false;
    this.peer.take(message);
    return true;
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.owner?.opened.delete(this);
    this.peer.take(null);
  }

  /** Without `wake`, it only belongs to `owner`, after whose end it sends nothing. */
  giveTo(owner: Owner | null, wake: (() => void) | null): void {
    this.owner?.opened.delete(this);
    this.owner = owner;
    this.wake = wake;
    owner?.opened.add(this);
    if (this.inbox.length > 0) this.announce();
  }

  private take(message: object | null): void {
    if (this.isClosed) return;
    this.inbox.push(message);
    this.announce();
  }

  private announce(): void {
    this.later(() => {
      if (this.isClosed || this.wake === null || this.inbox.length === 0) return;
      // What a program has sent before its end is its last words, and no new input.
      if (!this.peer.isClosed && this.peer.owner?.isAlive) this.owner?.intake?.takes();
      this.owner?.enter(this.wake);
    });
  }
}
