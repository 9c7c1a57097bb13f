import type { Item } from '../cluster.ts';
import type { Write } from '../store/command.ts';

type Items = ReadonlyMap<string, Item>;

/** What a key came to hold. */
interface Change {
  readonly key: string;
  readonly item: Item | undefined;
  readonly index: number;
  readonly before: Change | undefined;
}

export function isSameItem(one: Item | undefined, other: Item | undefined): boolean {
  return one?.value === other?.value && one?.version === other?.version && one?.expiresUs === other?.expiresUs;
}

/** What a write makes of a key, written apart from the store's own code. */
function after(held: Item | undefined, { op, value, version, ttlUs, atUs }: Write): Item | undefined {
  const item = held !== undefined && (held.expiresUs === 0 || atUs < held.expiresUs) ? held : undefined;
  const expiresUs = ttlUs > 0 ? atUs + ttlUs : 0;
  switch (op) {
    case 'put':
      return { value, version: item === undefined ? 1 : item.version + 1, expiresUs };
    case 'cas':
      return item?.version === version ? { value, version: version + 1, expiresUs } : item;
    case 'set-ttl':
      return item && { ...item, expiresUs };
    case 'expire':
      return item;
    case 'delete':
      return undefined;
  }
}

/** What the store must hold after each index of the log. On a single node every index is 0, so only the present counts. */
export class Truth {
  /** The range of indexes that it can answer for. */
  firstIndex = 0;
  lastIndex = 0;
  /** Of all histories, in the order of time. */
  private readonly changes: Change[] = [];
  private readonly newest = new Map<string, Change>();

  get position(): number {
    return this.changes.length;
  }

  knows(index: number): boolean {
    return index >= this.firstIndex && index <= this.lastIndex;
  }

  write(write: Write): void {
    const before = this.newest.get(write.key);
    this.enter({ key: write.key, item: after(before?.item, write), index: this.lastIndex, before });
  }

  at(key: string, index: number): Item | undefined {
    let change = this.newest.get(key);
    while (change !== undefined && change.index > index) change = change.before;
    return change?.item;
  }

  now(): Items {
    return new Map([...this.newest].flatMap(([key, { item }]) => (item === undefined ? [] : [[key, item]])));
  }

  /** The keys in which `items` are not the state at `index`. */
  differences(items: Items, index: number): string[] {
    const keys = [...items.keys()].filter((key) => !this.newest.has(key));
    for (const key of this.newest.keys()) if (!isSameItem(this.at(key, index), items.get(key))) keys.push(key);
    return keys;
  }

  /** History goes on from these items, as the state at `index`. */
  rebase(items: Items, index: number): void {
    const differing = this.differences(items, this.lastIndex);
    for (const [key, { item }] of this.newest) this.newest.set(key, { key, item, index, before: undefined });
    for (const key of differing) this.enter({ key, item: items.get(key), index, before: undefined });
    this.firstIndex = index;
    this.lastIndex = index;
  }

  /** The last position at which the store had these keys and values; -1 if it never had. */
  positionOf(items: Items): number {
    const differing = new Set(items.keys());
    let position = differing.size === 0 ? 0 : -1;
    for (const [at, { key, item }] of this.changes.entries()) {
      if (item?.value === items.get(key)?.value) differing.delete(key);
      else differing.add(key);
      if (differing.size === 0) position = at + 1;
    }
    return position;
  }

  private enter(change: Change): void {
    this.changes.push(change);
    this.newest.set(change.key, change);
  }
}
