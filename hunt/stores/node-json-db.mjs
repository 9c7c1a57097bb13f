import { Config, JsonDB } from 'node-json-db';
import { count } from './count.mjs';

const store = new JsonDB(new Config('f', true, false, '/'));
await count(
  async () => (await store.getData('/')).k?.n,
  (n, pad) => store.push('/k', { n, pad }),
);
