// @module-tag rare

import { describe, expect, it } from 'vitest';
import { defineSystem, explore, postgres, replay, type SystemDefinition } from '../../src/library/node.ts';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { program } from '../programs/node/programs.ts';
import { skipWithout } from '../support/servers.ts';

const serving = (handler: string, before = '') =>
  program(`import fs from 'node:fs/promises'; import http from 'node:http'; import net from 'node:net'; ${before}
http.createServer(async (request, response) => { request.resume(); ${handler} }).listen(80);`);

const client = (method = 'GET') =>
  program(`for (let n = 1; n <= 8; n++) {
  await fetch('http://api/notes/' + n, { method: '${method}', signal: AbortSignal.timeout(180_000) }).then((r) => r.text(), () => {});
  await new Promise((done) => setTimeout(done, 50));
}`);

const FULL = { faults: [], strikes: [{ fault: 'disk.full', host: 'api', atMs: 200, forMs: 100 }] } as const;
const WRITE = `fs.appendFile('notes', 'x'.repeat(1e5))`;

async function reasonOf(api: string, more: Partial<SystemDefinition> = {}): Promise<string> {
  const services = { api, ...more.services };
  return (await replay(defineSystem({ clients: { c: client() }, checks: true, ...FULL, ...more, services }), 1)).reason;
}

describe('built-in checks', () => {
  it('requestsAnswered finds an error path without an answer', { tags: ['end-to-end'] }, async () => {
    const api = serving(`await ${WRITE}.then(() => response.end(), () => {});`);
    expect(await reasonOf(api)).toMatch(/^requestsAnswered: GET \/notes\/:id is never answered.*assumes: /);
    expect(await reasonOf(api, { checks: { requestsAnswered: false } })).toBe('');
  });

  it('requestsRecover finds a queue that stays rejected, and repeats writes only where no invariant sees them', async () => {
    const api = serving(
      `await (queue = queue.then(() => ${WRITE})).catch(() => { response.statusCode = 500; }); response.end();`,
      'let queue = Promise.resolve();',
    );
    const clients = { c: client('POST') };
    expect(await reasonOf(api, { clients })).toMatch(/^requestsRecover: POST \/notes\/:id keeps failing/);
    expect(await reasonOf(api, { clients, atEnd() {} })).toBe('');
    expect(await reasonOf(api, { clients, atEnd() {}, checks: { repeatWrites: true } })).toMatch(/keeps failing/);
    expect(await reasonOf(api, { clients, checks: { requestsRecover: false } })).toBe('');
    expect(await reasonOf(api, { clients, checks: false })).toBe('');
  });

  it.each([
    ['each request', `connect(); response.end();`, ''],
    ['a timer that a fault starts', `await ${WRITE}.catch(() => setInterval(connect, 2_000)); response.end();`, ''],
  ])('connectionsBounded finds a connection for %s', async (_, handler) => {
    const api = serving(handler, `const connect = () => net.connect(81, 'peer').on('error', () => {});`);
    const peer = program(`import net from 'node:net'; net.createServer((s) => s.on('error', () => {})).listen(81);`);
    expect(await reasonOf(api, { services: { peer } })).toMatch(/^connectionsBounded: the connections of api keep/);
    expect(await reasonOf(api, { services: { peer }, checks: { connectionsBounded: false } })).toBe('');
  });

  it('spares a service that recovers, although it rejects every repeated request with 500', async () => {
    const api = serving(
      `if (seen.has(request.url)) response.statusCode = 500; seen.add(request.url);
await ${WRITE}.catch(() => { response.statusCode = 500; }); response.end();`,
      'const seen = new Set();',
    );
    await explore(defineSystem({ services: { api }, clients: { c: client('POST') }, checks: true }), { seeds: 20 });
  });
});

describe('transactionsEnd', () => {
  skipWithout(POSTGRES);
  const part = postgres();
  let prepared: ReturnType<typeof part.prepare> | undefined;
  const db: typeof part = { ...part, prepare: (...args) => (prepared ??= part.prepare(...args)) };
  const services = (mode: string) => ({
    api: { entry: new URL('../fixtures/checks/accounts.mjs', import.meta.url), args: [mode] },
    db,
  });

  it.each(['transaction', 'lock'])('finds a %s that an error path leaves open', async (mode) => {
    expect(await reasonOf('', { services: services(mode) })).toContain(`a ${mode} of api stays open at db`);
    expect(await reasonOf('', { services: services(mode), checks: { transactionsEnd: false } })).toBe('');
  });

  it('spares the service that releases its connection', async () => {
    await explore(defineSystem({ services: services('correct'), clients: { c: client() }, checks: true }), {
      seeds: 15,
    });
  });
});

describe('atEnd', () => {
  const api = () => serving(`await ${WRITE}.catch(() => { response.statusCode = 500; }); response.end();`);

  it('may be async', async () => {
    const later = () => new Promise((done) => setTimeout(done, 1));
    expect(await reasonOf(api(), { atEnd: async ({ fail }) => fail(`late ${await later()}`) })).toMatch(/^late/);
    expect(await reasonOf(api(), { atEnd: () => later().then(() => Promise.reject(new Error('no'))) })).toMatch(
      /no\)$/,
    );
  });

  it('can ask what a fault touched', async () => {
    const seen: unknown[] = [];
    await reasonOf(api(), {
      services: { idle: program('') },
      checks: false,
      atEnd({ clientRequests: requests, touched }) {
        const failed = requests.find(({ status }) => status === 500);
        seen.splice(0, 9, requests.length, touched('api'), touched('idle'), touched(requests[0]!));
        if (failed) seen.push(touched(failed), touched(failed, 'api'), touched(failed, 'idle'));
      },
    });
    expect(seen).toEqual([8, true, false, false, true, true, false]);
  });
});
