import { Config, JsonDB } from 'node-json-db';
import { count } from './count.mjs';

const syncsOnSave = true;
const store = new JsonDB(new Config('f', true, false, '/', syncsOnSave));
// It wraps the errors of the disk, of which a service may die.
await store.load().catch((error) => Promise.reject(error.inner));
await count(
  async () => (await store.getData('/')).k?.n,
  (n, pad) => store.push('/k', { n, pad }),
);
