import { KeyvFile } from 'keyv-file';
import { count } from './count.mjs';

const store = new KeyvFile({ filename: 'f', writeDelay: 10 });
await count(
  async () => (await store.get('k'))?.n,
  (n, pad) => store.set('k', { n, pad }),
);
