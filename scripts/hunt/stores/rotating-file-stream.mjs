import fs from 'node:fs';
import { promisify } from 'node:util';
import { createStream } from 'rotating-file-stream';
import { count, highestIn } from './count.mjs';

const found = fs.readdirSync('.').map((name) => fs.readFileSync(name));
const log = createStream('f', { size: '1K', rotate: 3 });
const write = promisify(log.write).bind(log);
// The stream is of no use after an error.
await count(
  () => highestIn(found),
  (n, pad) => write(`${pad} <${n}>\n`).catch(() => process.exit(1)),
);
