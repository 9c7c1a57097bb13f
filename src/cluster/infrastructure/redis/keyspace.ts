import type { Us } from '../../../sim/time.ts';
import type { Policy, Removal } from './options.ts';

export type KeyType = 'string' | 'list' | 'set' | 'hash' | 'zset';

/** The value of a key; never changed, only replaced. */
export interface Item {
  readonly type: KeyType;
  /** The one text of a string, the elements of a list or set, or fields and values of a hash in turn. */
  readonly texts: readonly string[];
  /** Elements and bytes beyond these, which are only counted: those of a big key. */
  readonly bulk?: { readonly elements: number; readonly bytes: number };
  /** Of the wall clock. */
  readonly expiresUs: Us | null;
}

/** What persistence and replication carry; null removes. */
export type Effect = readonly [key: string, item: Item | null];

/** A round figure for a key's entry in the dictionary and its object. */
const KEY_OVERHEAD_BYTES = 64;

export function bytesOf(key: string, { texts, bulk }: Item): number {
  return texts.reduce((sum, text) => sum + text.length, KEY_OVERHEAD_BYTES + key.length + (bulk?.bytes ?? 0));
}

/** Bytes of a string, elements of anything else. */
export function lengthOf({ type, texts, bulk }: Item): number {
  if (type === 'string') return (texts[0]?.length ?? 0) + (bulk?.bytes ?? 0);
  return texts.length / (type === 'hash' ? 2 : 1) + (bulk?.elements ?? 0);
}

/** Keys expire when they are next looked at, which no client can tell from a cycle in the background. */
export class Keyspace {
  /** The least recently used first. */
  readonly items = new Map<string, Item>();
  readonly removals = { expired: 0, evicted: 0, deleted: 0 };
  /** Since the server last took them. */
  readonly effects: Effect[] = [];
  readonly nowUs: () => Us;
  usedBytes = 0;
  private readonly onRemoval: (key: string, why: Removal) => void;

  constructor(nowUs: () => Us, onRemoval: (key: string, why: Removal) => void) {
    this.nowUs = nowUs;
    this.onRemoval = onRemoval;
  }

  /** Changes nothing. */
  peek(key: string): Item | undefined {
    const item = this.items.get(key);
    return item === undefined || (item.expiresUs !== null && item.expiresUs <= this.nowUs()) ? undefined : item;
  }

  keys(): string[] {
    return [...this.items.keys()].filter((key) => this.peek(key) !== undefined);
  }

  /** {@link usedBytes} without what has expired. */
  liveBytes(): number {
    return this.keys().reduce((sum, key) => sum + bytesOf(key, this.items.get(key) as Item), 0);
  }

  use(key: string): Item | undefined {
    const item = this.peek(key);
    if (item === undefined) this.remove(key, 'expired');
    else this.apply([key, item]);
    return item;
  }

  set(key: string, item: Item): void {
    this.apply([key, item]);
    this.effects.push([key, item]);
  }

  remove(key: string, why: Removal): void {
    if (!this.items.has(key)) return;
    this.apply([key, null]);
    // Every copy of an expired key has the same deadline.
    if (why !== 'expired') this.effects.push([key, null]);
    this.removals[why]++;
    this.onRemoval(key, why);
  }

  apply([key, item]: Effect): void {
    const before = this.items.get(key);
    this.usedBytes += (item === null ? 0 : bytesOf(key, item)) - (before === undefined ? 0 : bytesOf(key, before));
    this.items.delete(key);
    if (item !== null) this.items.set(key, item);
  }

  sweep(): void {
    for (const key of this.items.keys()) if (this.peek(key) === undefined) this.remove(key, 'expired');
  }

  /** Evicts in exact order, where Redis samples. Returns whether the limit is kept. */
  shrinkTo(limitBytes: number, policy: Policy, sparesLasting: () => boolean): boolean {
    if (this.usedBytes <= limitBytes) return true;
    this.sweep();
    const candidates = policy === 'noeviction' ? [] : [...this.items];
    if (policy === 'volatile-ttl') candidates.sort(([, a], [, b]) => (a.expiresUs ?? 0) - (b.expiresUs ?? 0));
    for (const [key, { expiresUs }] of candidates) {
      if (this.usedBytes <= limitBytes) break;
      if (expiresUs !== null || policy === 'allkeys-lru' || !sparesLasting()) this.remove(key, 'evicted');
    }
    return this.usedBytes <= limitBytes;
  }
}
