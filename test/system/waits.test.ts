import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore, type SystemDefinition } from '../../src/library/node.ts';
import { glimpse, glimpseOfFrame } from '../../src/programs/node/guest/trace/glimpse.ts';
import { program, runAlone } from '../programs/node/programs.ts';
import { userProject } from '../support/user-project.ts';

async function failureOf(client: string, server: string, more: Partial<SystemDefinition> = {}): Promise<string> {
  const system = defineSystem({
    services: { s: program(server, 'server.mjs') },
    clients: { c: program(client) },
    faults: [],
    timeoutMs: 60_000,
    ...more,
  });
  return explore(system, { seeds: 1, shrinkRuns: 0 }).then(
    () => 'passed',
    ({ message }) => message,
  );
}

describe('a hang says what is awaited', () => {
  it('names the call, its line, the request, the open connection, and where the service waits', async () => {
    const server = `import { createServer } from 'node:net';
      const lock = new Promise(() => {});
      createServer((socket) => socket.on('data', async (bytes) => {
        if (String(bytes) === 'ping') return;
        await lock;
      })).listen(80);`;
    const client = `import { connect } from 'node:net';
      import { once } from 'node:events';
      const socket = connect(80, 's');
      socket.write(Buffer.from('\\x00\\x01fetch order-7'));
      setInterval(() => socket.write('ping'), 1000);
      await once(socket, 'data');`;
    const message = await failureOf(client, server);
    expect(message).toMatch(/c waits at main\.mjs:6 for .*once\(\)/);
    expect(message).not.toContain('await once');
    expect(message).toMatch(/no answer for .* to: 15 B: fetch order-7, sent to s:80/);
    expect(message).toContain('kept running by a connection to s:80 (main.mjs:3), 1 timer');
    expect(message).toMatch(/ s +begins to wait for a promise.*\[server\.mjs:5\]/);
    expect(message.match(/sends ping/g)?.length ?? 0).toBeLessThanOrEqual(1);
  });

  it('does not blame a promise that a package has made and nobody awaits', async () => {
    const root = userProject({
      'package.json': '{}',
      'node_modules/probe/index.js': 'exports.kind = String(new Promise(() => {}));',
      'server.js': "require('probe'); require('node:http').createServer(() => {}).listen(80);",
    });
    const services = { s: join(root, 'server.js') };
    const message = await failureOf("await fetch('http://s/a');", '', { services, checks: true, timeoutMs: 600_000 });
    expect(message).toMatch(/ s +awaits nothing in its own code, but has not answered/);
    expect(message).not.toContain('s waits at');
  });

  it('explains exit code 13, and shows no error that the program did not get', async () => {
    const server = `import { createServer } from 'node:net';
      createServer((socket) => socket.on('data', () => socket.resetAndDestroy())).listen(80);`;
    const client = `import { connect } from 'node:net';
      const socket = connect(80, 's').on('error', () => {});
      socket.write('hello');
      await new Promise((resolve) => socket.on('data', resolve));`;
    const message = await failureOf(client, server);
    expect(message).toContain('its top-level await can never settle; c waits at main.mjs:4');
    expect(message).toContain('loses its connection to s:80');
    expect(message).not.toContain('ECONNRESET');
  });
});

it('a trace has the parts of a streamed body and the closing of a connection', async () => {
  const server = `import { createServer } from 'node:http';
    createServer((_, response) => { response.write('one'); setTimeout(() => response.write('two'), 5); setTimeout(() => response.end(), 9); }).listen(80);`;
  const client = `import { get } from 'node:http'; get('http://s/', { agent: false }, (response) => response.resume());`;
  const { story } = await runAlone(program(client), { services: { s: program(server) } });
  expect(story).toMatch(
    /answers 200 one.*writes two.*ends the body.*(closes its connection|has closed the connection)/s,
  );
});

it('a trace says when a timer closes a connection, and which request was on it', async () => {
  const server = `import { createServer } from 'node:http'; createServer(() => {}).listen(80);`;
  const client = `import { get } from 'node:http';
    const request = get('http://s/slow', { timeout: 50 }).on('error', () => {}).on('timeout', () => request.destroy());`;
  const { story } = await runAlone(program(client), { services: { s: program(server) } });
  expect(story).toMatch(/closes its connection to \S+ when a timer expires, with the request GET \/slow on it/);
});

it('binary data is shown as its length and its text, and a WebSocket frame without its mask', () => {
  expect(glimpse(Buffer.from('2\x15\x00\x08readings\x16\x01reading-21', 'latin1'))).toBe('24 B: readings reading-21');
  expect(glimpse(Uint8Array.of(0x40, 2, 0, 1))).toBe('4 B (40020001)');
  // The example of RFC 6455, section 5.7.
  expect(glimpseOfFrame(Buffer.from('818537fa213d7f9f4d5158', 'hex'))).toBe('message Hello');
  expect(glimpseOfFrame(Buffer.from('818537fa', 'hex'))).toBeNull();
});
