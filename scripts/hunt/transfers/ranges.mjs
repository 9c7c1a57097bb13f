// Sends a file slowly, from any byte on.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { CONTENT } from './content.mjs';

createServer(async ({ headers: { range } }, response) => {
  const { length } = CONTENT;
  const from = Number(/\d+/.exec(range) ?? 0);
  if (range) response.setHeader('content-range', `bytes ${from}-${length - 1}/${length}`);
  response.writeHead(range ? 206 : 200, { etag: '"1"', 'content-length': length - from });
  for (let at = from; at < length; at += 1000) {
    response.write(CONTENT.subarray(at, at + 1000));
    await sleep(100);
  }
  response.end();
}).listen(80);
