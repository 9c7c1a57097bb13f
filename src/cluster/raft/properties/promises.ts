import type { Report } from '../../../engine/property.ts';
import type { Entry, Position } from '../entry.ts';
import type { LogView, Sent } from '../observe.ts';
import { termAt } from './views.ts';

/** Entries that a conflict has removed from a log, and the entry that took the place of the first. */
interface Cut {
  readonly by: Entry;
  entries: readonly Entry[];
  isSynced: boolean;
}

/** What one server has told the others, in all its incarnations. */
class Word {
  log: LogView | null = null;
  term = 0;
  syncedTerm = 0;
  /** The last entry that it has acknowledged and that no leader has replaced since. */
  acknowledged: Position | null = null;
  /** Its term when a leader last replaced entries. An acknowledgement of an earlier term is about entries that are gone. */
  replacedInTerm = 0;
  cuts: Cut[] = [];
  /** How much of a snapshot it has accepted from the leader of a term. */
  accepted = { term: 0, index: 0, bytes: 0 };
}

/**
 * INV-PROMISE: each server keeps its own word, whether or not a majority happens to make up for it. It acknowledges only
 * what it has synced, keeps that until a leader replaces it, votes for nobody who lacks it, never goes back to an earlier
 * term, and never finds an entry again that it has removed.
 */
export class Promises {
  private readonly report: Report;
  private readonly isSynced: (host: number, position: Position) => boolean;
  private readonly words: (Word | undefined)[] = [];
  /** By candidate and term: the last entry with which it has asked for votes. */
  private readonly candidacies = new Map<string, Position>();

  constructor(report: Report, isSynced: Promises['isSynced']) {
    this.report = report;
    this.isSynced = isSynced;
  }

  /** Its data was deleted or damaged: it cannot be held to anything that it said before. */
  forget(host: number): void {
    this.words[host] = undefined;
  }

  onSend(replica: number, to: number, { kind, term, index, logTerm, ok, hint }: Sent): void {
    const word = this.wordOf(replica);
    // A PreVote names the term that its sender would take.
    if (term > word.term && kind !== 'pre-vote') {
      word.term = term;
      if (term > word.syncedTerm) this.fail('term-told-before-sync', { replica, term });
    }
    if (kind === 'append-reply' && ok && term >= word.replacedInTerm) this.onAcknowledge(replica, word, index);
    else if (kind === 'snapshot-reply') this.onChunk(replica, word, { term, index, bytes: hint }, ok);
    else if (kind === 'request-vote') this.candidacies.set(`${replica}/${term}`, { index, term: logTerm });
    else if (kind === 'vote-reply' && ok) {
      const [own, other] = [word.acknowledged, this.candidacies.get(`${to}/${term}`)];
      if (own === null || other === undefined || (other.term - own.term || other.index - own.index) >= 0) return;
      this.fail('voted-for-older-log', { replica, candidate: to, term, index: own.index });
    }
  }

  onStart(replica: number, term: number, log: LogView): void {
    const word = this.wordOf(replica);
    const { acknowledged: own } = word;
    word.log = log;
    word.syncedTerm = term;
    word.cuts = word.cuts.filter(({ isSynced }) => isSynced);
    if (term < word.term) this.fail('term-forgotten', { replica, term, promised: word.term });
    if (own !== null && own.index >= log.base.index && termAt(log, own.index) !== own.term) {
      this.fail('acknowledged-entry-lost', { replica, ...own });
    }
    const back = word.cuts
      .flatMap(({ entries }) => entries)
      .find(({ index, term }) => index > log.base.index && termAt(log, index) === term);
    if (back !== undefined) this.fail('removed-entry-returned', { replica, index: back.index, term: back.term });
  }

  /** A snapshot replaces the whole log, which is right only if the log lacks the snapshot's last entry. */
  onInstall(replica: number, term: number, log: LogView): void {
    const word = this.wordOf(replica);
    const { index } = log.base;
    const isHeld = word.log !== null && (index < word.log.base.index || termAt(word.log, index) === log.base.term);
    if (isHeld && (word.acknowledged?.index ?? 0) > index) this.fail('snapshot-drops-entries', { replica, index });
    Object.assign(word, { log, acknowledged: null, replacedInTerm: term });
  }

  /** Told before the entries go. */
  onCut(replica: number, term: number, by: Entry): void {
    const word = this.wordOf(replica);
    const { log, acknowledged } = word;
    const { index } = by;
    if (log === null) return;
    if (acknowledged !== null && acknowledged.index >= index) {
      if (termAt(log, index) === by.term) this.fail('cut-without-conflict', { replica, index });
      word.acknowledged = { index: index - 1, term: termAt(log, index - 1) ?? 0 };
    }
    word.replacedInTerm = term;
    word.cuts.push({ by, entries: log.entries.slice(index - log.base.index - 1), isSynced: false });
  }

  /** A later leader may rightly send a removed entry again. */
  onAppend(host: number, { index, term }: Entry): void {
    for (const cut of this.wordOf(host).cuts) {
      if (index <= (cut.entries.at(-1)?.index ?? 0))
        cut.entries = cut.entries.filter((each) => each.index !== index || each.term !== term);
    }
  }

  onSynced(host: number, entries: readonly Entry[]): void {
    for (const cut of this.wordOf(host).cuts) cut.isSynced ||= entries.includes(cut.by);
  }

  onTermSynced(host: number, term: number): void {
    this.wordOf(host).syncedTerm = term;
  }

  private onAcknowledge(replica: number, word: Word, index: number): void {
    const { log } = word;
    if (log === null || index < log.base.index || index <= (word.acknowledged?.index ?? 0)) return;
    const position = { index, term: termAt(log, index) ?? -1 };
    if (index > log.base.index && !this.isSynced(replica, position)) {
      this.fail('acknowledged-before-sync', { replica, index });
    }
    word.acknowledged = position;
  }

  /** It may claim only bytes that it has accepted from this leader: another one's snapshot of that index may differ. */
  private onChunk(replica: number, word: Word, claimed: Word['accepted'], isAccepted: boolean): void {
    const { term, index, bytes } = word.accepted;
    if (isAccepted) word.accepted = claimed;
    else if (claimed.bytes > (term === claimed.term && index === claimed.index ? bytes : 0)) {
      this.fail('claimed-bytes-of-other-snapshot', { replica, ...claimed });
    }
  }

  private wordOf(host: number): Word {
    this.words[host] ??= new Word();
    return this.words[host];
  }

  private fail(site: string, args: Record<string, number>): void {
    this.report('INV-PROMISE', site, args);
  }
}
