import fs from 'node:fs';
import { writeFile } from 'atomically';
import { count } from './count.mjs';

await count(
  () => (fs.existsSync('f') ? JSON.parse(fs.readFileSync('f', 'utf8')).n : 0),
  (n, pad) => writeFile('f', JSON.stringify({ n, pad })),
);
