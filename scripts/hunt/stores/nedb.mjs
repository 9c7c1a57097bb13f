import Db from '@seald-io/nedb';
import { count } from './count.mjs';

const db = new Db({ filename: 'f' });
await db.loadDatabaseAsync();
await count(
  async () => (await db.findOneAsync({ _id: 'k' }))?.n,
  (n, pad) => db.updateAsync({ _id: 'k' }, { _id: 'k', n, pad }, { upsert: true }),
);
