// @module-tag rare

import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { capture } from '../../../src/web/record/capture.ts';
import { isOfThisMachine } from '../../../src/web/record/hook/sockets.ts';
import { readRecording } from '../../../src/web/record/recording.ts';
import { scratch } from '../../support/scratch.ts';

vi.setConfig({ testTimeout: 60_000 });

async function recorded(files: Record<string, string>) {
  const folder = scratch(files);
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(folder, 'node_modules'));
  const command = [process.execPath, join(folder, Object.keys(files)[0]!)];
  const raw = await capture({ command, allowsRemote: false, dataBytesMax: 1 << 20, keepsStdout: true });
  onTestFinished(() => rmSync(raw, { recursive: true }));
  const { run, exchanges, calls } = readRecording(raw);
  expect(run.failure).toBe(null);
  const lines = exchanges.map(({ route, body, status, answer }) => `${route} ${atob(body)} ${status} ${answer}`);
  return { lines, calls };
}

const HONO = `const app = new Hono().post('/notes/:id', async (c) => c.json(await c.req.json(), 201));
  app.request('/notes/7', { method: 'POST', body: '{"a":1}' }).then(async (answer) => {
    if ((await answer.json()).a !== 1) process.exit(1);
  });`;

it.each([
  ['main.mjs', "import { Hono } from 'hono';"],
  ['main.cjs', "const { Hono } = require('hono');"],
])("sees Hono's app.request() in %s", async (name, head) => {
  expect((await recorded({ [name]: head + HONO })).lines).toEqual(['POST /notes/:id {"a":1} 201 {"a":1}']);
});

it('sees inject(), in parallel processes and threads', async () => {
  const { lines } = await recorded({
    'main.mjs': `import { fork } from 'node:child_process';
      import { Worker } from 'node:worker_threads';
      const file = new URL('./worker.cjs', import.meta.url);
      fork(file, ['process']);
      new Worker(file, { argv: ['thread'] });`,
    'worker.cjs': `require('light-my-request')((request, response) => request.pipe(response), {
      method: 'PUT', url: '/' + process.argv[2], payload: 'hello' }, () => {});`,
  });
  expect(lines.sort()).toEqual(['PUT /process hello 200 hello', 'PUT /thread hello 200 hello']);
});

it("tells a mock's requests from the service's, and keeps its compressed answers", async () => {
  const { lines, calls } = await recorded({
    'main.mjs': `import http from 'node:http';
      import { once } from 'node:events';
      import { text } from 'node:stream/consumers';
      import { gzipSync } from 'node:zlib';
      const urlOf = async (handler) => {
        const server = http.createServer(handler).listen(0, '127.0.0.1').unref();
        await once(server, 'listening');
        return 'http://127.0.0.1:' + server.address().port;
      };
      const mock = await urlOf(({ url }, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(url)));
      const service = await urlOf(async (_, response) => {
        await text((await once(http.get(mock + '/by-http'), 'response'))[0]);
        response.end(await (await fetch(mock + '/by-fetch')).text());
      });
      await (await fetch(service + '/pay', { method: 'POST', body: 'now' })).text();`,
  });
  expect(lines).toEqual(['POST /pay now 200 /by-fetch']);
  expect(calls.map(({ answer }) => answer)).toEqual(['/by-http', '/by-fetch']);
});

it('knows the addresses of this machine', () => {
  expect(['127.0.0.9', '::1', '::ffff:127.0.0.1', '203.0.113.5'].map(isOfThisMachine)).toEqual([
    true,
    true,
    true,
    false,
  ]);
});
