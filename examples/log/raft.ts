// A small Raft without I/O of its own. It has pre-votes, and a leader steps down when it loses its quorum.

export interface Entry {
  readonly term: number;
  readonly command: unknown;
}

/** A record on the disk. Its entries replace those after the position `after`. */
export interface Change {
  readonly term: number;
  readonly vote: string | null;
  readonly after: number;
  readonly entries: readonly Entry[];
}

export type Packet = { readonly term: number } & (
  | { readonly type: 'ask'; readonly isTrial: boolean; readonly length: number; readonly lastTerm: number }
  | { readonly type: 'vote'; readonly isTrial: boolean }
  | {
      readonly type: 'append';
      readonly after: number;
      readonly afterTerm: number;
      readonly entries: Entry[];
      readonly commit: number;
    }
  | { readonly type: 'appended'; readonly ok: boolean; readonly length: number }
);

export interface Options {
  readonly name: string;
  readonly peers: readonly string[];
  readonly saved: readonly Change[];
  /** With false, a leader that can send but not receive keeps the others from electing a new one. */
  readonly checksQuorum: boolean;
  send(to: string, packet: Packet): void;
  /** Returns when the change is durable. */
  save(change: Change): void;
  apply(command: unknown): unknown;
}

export const TICK_MS = 100;
const ELECTION_TICKS = 5;
const BATCH = 50;

export class Raft {
  role: 'leader' | 'follower' | 'candidate' = 'follower';
  term = 0;
  commit = 0;
  readonly log: Entry[] = [];
  private vote: string | null = null;
  private isTrial = false;
  private ticks = 0;
  /** A candidate's voters, or the peers that a leader has heard from lately. */
  private readonly heard = new Set<string>();
  private readonly next = new Map<string, number>();
  private readonly matched = new Map<string, number>();
  private readonly waiting = new Map<Entry, (result: unknown) => void>();
  private readonly options: Options;

  constructor(options: Options) {
    this.options = options;
    for (const change of options.saved) this.adopt(change);
  }

  /** Returns false if this node does not lead. `done` is never called if another leader drops the entry. */
  propose(command: unknown, done: (result: unknown) => void): boolean {
    if (this.role !== 'leader') return false;
    const entry = { term: this.term, command };
    this.waiting.set(entry, done);
    this.change({ entries: [entry] });
    for (const peer of this.options.peers) this.replicate(peer);
    return true;
  }

  tick(): void {
    this.ticks++;
    if (this.role !== 'leader') {
      if (this.ticks > ELECTION_TICKS && Math.random() < 0.3) this.campaign(true);
      return;
    }
    for (const peer of this.options.peers) this.replicate(peer);
    if (this.ticks % (2 * ELECTION_TICKS) !== 0) return;
    if (this.options.checksQuorum && !this.isQuorum(this.heard.size)) this.role = 'follower';
    this.heard.clear();
  }

  receive(from: string, packet: Packet): void {
    if (packet.term > this.term) {
      this.role = 'follower';
      this.change({ term: packet.term, vote: null });
    }
    if (packet.term < this.term) this.options.send(from, { type: 'appended', term: this.term, ok: false, length: 0 });
    else if (packet.type === 'ask') this.onAsk(from, packet);
    else if (packet.type === 'append') this.onAppend(from, packet);
    else if (packet.type === 'appended') this.onAppended(from, packet);
    else if (this.role === 'candidate' && packet.isTrial === this.isTrial && this.isQuorum(this.heard.add(from).size)) {
      if (this.isTrial) this.campaign(false);
      else this.lead();
    }
  }

  private campaign(isTrial: boolean): void {
    this.role = 'candidate';
    this.isTrial = isTrial;
    this.ticks = 0;
    this.heard.clear();
    if (!isTrial) this.change({ term: this.term + 1, vote: this.options.name });
    const { length } = this.log;
    for (const peer of this.options.peers)
      this.options.send(peer, { type: 'ask', term: this.term, isTrial, length, lastTerm: this.termAt(length) });
  }

  private lead(): void {
    this.role = 'leader';
    this.matched.clear();
    for (const peer of this.options.peers) this.next.set(peer, this.log.length);
    // Entries of earlier terms are committed only together with one of this term.
    this.propose(null, () => {});
  }

  private onAsk(from: string, { isTrial, length, lastTerm }: Packet & { type: 'ask' }): void {
    const isBehind = (lastTerm - this.termAt(this.log.length) || length - this.log.length) < 0;
    const hasLeader = this.role === 'leader' || (this.role === 'follower' && this.ticks < ELECTION_TICKS);
    if (isBehind || (isTrial ? hasLeader : (this.vote ?? from) !== from)) return;
    if (!isTrial) {
      this.change({ vote: from });
      this.ticks = 0;
    }
    this.options.send(from, { type: 'vote', term: this.term, isTrial });
  }

  private onAppend(from: string, { after, afterTerm, entries, commit }: Packet & { type: 'append' }): void {
    this.role = 'follower';
    this.ticks = 0;
    const ok = this.termAt(after) === afterTerm;
    const length = ok ? after + entries.length : Math.max(this.commit, Math.min(this.log.length, after - BATCH));
    const known = entries.findIndex(({ term }, at) => this.termAt(after + at + 1) !== term);
    if (ok && known >= 0) this.change({ after: after + known, entries: entries.slice(known) });
    if (ok) this.commitUpTo(Math.min(commit, length));
    this.options.send(from, { type: 'appended', term: this.term, ok, length });
  }

  private onAppended(from: string, { ok, length }: Packet & { type: 'appended' }): void {
    if (this.role !== 'leader') return;
    this.heard.add(from);
    this.next.set(from, length);
    if (!ok) return;
    this.matched.set(from, Math.max(length, this.matched.get(from) ?? 0));
    const copies = [...this.matched.values()].filter((matched) => matched >= length).length;
    if (this.termAt(length) === this.term && this.isQuorum(copies)) this.commitUpTo(length);
  }

  private replicate(peer: string): void {
    const { term, commit } = this;
    const after = this.next.get(peer) ?? 0;
    const entries = this.log.slice(after, after + BATCH);
    this.options.send(peer, { type: 'append', term, after, afterTerm: this.termAt(after), entries, commit });
  }

  private commitUpTo(position: number): void {
    for (const entry of this.log.slice(this.commit, position)) {
      this.commit++;
      const result = entry.command === null ? null : this.options.apply(entry.command);
      this.waiting.get(entry)?.(result);
      this.waiting.delete(entry);
    }
  }

  private change(part: Partial<Change>): void {
    const change = { term: this.term, vote: this.vote, after: this.log.length, entries: [], ...part };
    this.options.save(change);
    this.adopt(change);
  }

  private adopt({ term, vote, after, entries }: Change): void {
    this.term = term;
    this.vote = vote;
    this.log.splice(after, Infinity, ...entries);
  }

  private termAt(position: number): number {
    return this.log[position - 1]?.term ?? 0;
  }

  /** Whether so many peers and this node are a majority. */
  private isQuorum(peers: number): boolean {
    return 2 * (peers + 1) > this.options.peers.length + 1;
  }
}
