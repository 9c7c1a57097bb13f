import fs from 'node:fs';
import write from 'write-file-atomic';
import { count } from './count.mjs';

await count(
  () => (fs.existsSync('f') ? JSON.parse(fs.readFileSync('f', 'utf8')).n : 0),
  (n, pad) => write('f', JSON.stringify({ n, pad })),
);
