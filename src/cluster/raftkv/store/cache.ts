import type { Us } from '../../../sim/time.ts';
import type { Item } from '../cluster.ts';
import type { Context } from './context.ts';

/** Least recently used first, which is the order of a Map whose hits are entered anew. Its time is the host's. */
export class Cache {
  private readonly context: Context;
  private readonly entries = new Map<string, { readonly item: Item; readonly sinceUs: Us }>();

  constructor(context: Context) {
    this.context = context;
  }

  get size(): number {
    return this.entries.size;
  }

  get(key: string): Item | undefined {
    const { host, config, counters } = this.context;
    const entry = this.entries.get(key);
    this.entries.delete(key);
    if (entry === undefined || (config.cacheTtlUs > 0 && host.monotonicUs() - entry.sinceUs >= config.cacheTtlUs)) {
      counters.cacheMisses++;
      return undefined;
    }
    counters.cacheHits++;
    this.entries.set(key, entry);
    return entry.item;
  }

  /** Without an item the key is forgotten. */
  set(key: string, item: Item | undefined): void {
    const { host, config, counters } = this.context;
    const { entries } = this;
    entries.delete(key);
    if (item === undefined) return;
    entries.set(key, { item, sinceUs: config.cacheTtlUs > 0 ? host.monotonicUs() : 0 });
    if (entries.size <= config.cacheSizeMax) return;
    entries.delete(entries.keys().next().value!);
    counters.cacheEvictions++;
    host.reached('cache-evicted');
  }

  clear(): void {
    this.entries.clear();
  }
}
