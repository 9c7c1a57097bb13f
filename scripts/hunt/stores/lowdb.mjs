import { JSONFilePreset } from 'lowdb/node';
import { count } from './count.mjs';

const db = await JSONFilePreset('f', {});
await count(
  () => db.data.n,
  (n, pad) => db.update((d) => Object.assign(d, { n, pad })),
);
