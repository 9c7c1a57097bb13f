import db from 'node-persist';
import { count } from './count.mjs';

await db.init({ writeQueueIntervalMs: 20 });
await count(
  async () => (await db.getItem('k'))?.n,
  (n, pad) => db.setItem('k', { n, pad }),
);
