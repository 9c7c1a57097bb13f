import cache from 'cacache';
import { count } from './count.mjs';

await count(
  () =>
    cache.get('c', 'k').then(
      (e) => JSON.parse(e.data).n,
      (e) => {
        if (!/ENOENT|EINTEGRITY|EBADSIZE/.test(e.code)) throw e;
      },
    ),
  async (n, pad) => {
    await cache.put('c', 'k', JSON.stringify({ n, pad }));
    await cache.get('c', 'k');
  },
);
