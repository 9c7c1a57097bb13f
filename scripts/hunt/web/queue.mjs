// A queue that keeps its concurrency, in front of a cache that loads each key once at a time.
import { always, sometimes } from 'firedrill/node';
import { LRUCache } from 'lru-cache';
import Queue from 'p-queue';
import retry from 'p-retry';

const queue = new Queue({ concurrency: 3, interval: 50, intervalCap: 4 });
let running = 0;
const loading = new Set();
const load = async (n) =>
  (
    await (
      await fetch('http://web/double', {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ n }),
        signal: AbortSignal.timeout(500),
      })
    ).json()
  ).n;
const cache = new LRUCache({
  max: 10,
  ttl: 40,
  async fetchMethod(n) {
    always('one load a key', !loading.has(n));
    loading.add(n);
    try {
      return await retry(() => load(n), { retries: 100, maxTimeout: 1000 });
    } finally {
      loading.delete(n);
    }
  },
});
await queue.addAll(
  Array.from({ length: 12 }, (_, i) => async () => {
    always('at most three', ++running <= 3);
    sometimes('three', running === 3);
    always('right', (await cache.fetch(i % 2)) === 2 * (i % 2));
    running--;
  }),
);
