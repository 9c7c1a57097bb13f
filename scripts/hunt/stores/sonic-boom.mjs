// Pino's writer. A line counts once `flush`, which syncs, has called back.
import { once } from 'node:events';
import fs from 'node:fs';
import { promisify } from 'node:util';
import SonicBoom from 'sonic-boom';
import { count, highestIn } from './count.mjs';

const log = new SonicBoom({ dest: 'f', minLength: 4096 });
await once(log, 'ready');
log.on('error', () => {});
await count(
  () => highestIn(fs.readFileSync('f')),
  (n, pad) => {
    log.write(`${pad} <${n}>\n`);
    return promisify(log.flush).call(log);
  },
);
