import Conf from 'conf';
import { count } from './count.mjs';

const store = new Conf({ cwd: '/app/data' });
await count(
  () => store.get('n'),
  (n, pad) => store.set({ n, pad }),
);
