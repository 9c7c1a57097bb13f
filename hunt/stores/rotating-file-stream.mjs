import fs from 'node:fs';
import { promisify } from 'node:util';
import { createStream } from 'rotating-file-stream';
import { count, highestIn } from './count.mjs';

const found = fs.readdirSync('.').map((name) => fs.readFileSync(name));
const log = createStream('f', { size: '1K', rotate: 3 });
await count(
  () => highestIn(found),
  (n, pad) => promisify(log.write).call(log, `${pad} <${n}>\n`),
);
