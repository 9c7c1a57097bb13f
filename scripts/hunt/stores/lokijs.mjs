import { promisify } from 'node:util';
import Loki from 'lokijs';
import { count } from './count.mjs';

const store = new Loki('f');
await promisify(store.loadDatabase).call(store, {});
const rows = store.getCollection('rows') ?? store.addCollection('rows');
await count(
  () => rows.data.at(-1)?.n,
  (n, pad) => {
    rows.insert({ n, pad });
    return promisify(store.saveDatabase).call(store);
  },
);
