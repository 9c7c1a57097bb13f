// @module-tag rare

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore, postgres, redis } from '../../src/library/node.ts';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { REDIS as REDIS_SERVER } from '../../src/programs/servers/redis/server.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { skipWithout } from '../support/servers.ts';
import { REPETITION, sweep } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

const server = (handler, listen = '3000') => `import { createServer } from 'node:http';
createServer(async (request, response) => {
  const answer = (status, body = '', headers = {}) => response.writeHead(status, headers).end(body);
  ${handler};
}).listen(${listen});`;
const client = (url = 'http://api:3000/items', options = '{}') => `for (let i = 0; i < 12; i++) {
  await fetch('${url}', ${options}).then((response) => response.text()).catch(() => {});
  await new Promise((done) => setTimeout(done, 20));
}`;
const OK = server(`answer(request.url === '/items' ? 200 : 404)`);
/** Sends one command to Redis, without a driver. */
const REDIS = `import { connect } from 'node:net';
const ask = (line) => new Promise((done) => {
  const socket = connect(6379, 'cache').on('error', done).on('close', done).on('data', () => socket.end());
  socket.write(line + '\\r\\n');
});\n`;

function run(api, user, more = {}, seeds = 2) {
  const folder = userProject({ 'api.js': api, 'client.js': user ?? '' });
  const system = defineSystem({
    ...(user !== null && { clients: { client: join(folder, 'client.js') } }),
    faults: [],
    ...more,
    services: { api: join(folder, 'api.js'), ...more.services },
  });
  return explore(system, { seeds, corpus: false, reports: false, shrinkRuns: 0 });
}

const untested = (cause) => ({ name: 'NothingProved', message: expect.stringContaining(cause) });

// biome-ignore format: a table
describe('a set-up that tests nothing is not green', () => {
  it.each([
    ['a wrong port', OK, client('http://api:3001/items'), 'all 12 attempts to connect to api:3001 failed, and api listens on port 3000'],
    ['a wrong base path', OK, client('http://api:3000/v2/items'), 'all 12 requests got 404'],
    [
      'an expired token, after a health check',
      server(`answer(request.url === '/health' || Number(request.headers.authorization) > Date.now() ? 200 : 401)`),
      `await fetch('http://api:3000/health');${client(undefined, `{ headers: { authorization: '1000' } }`)}`,
      'all 12 requests got 401, apart from health checks',
    ],
    ['a file pattern that matches no client', OK, null, 'the system has no client, and nothing connected to api', { clients: {}, atEnd() {} }],
    ['a client that finds no cases', OK, `import { readdirSync } from 'node:fs';\nfor (const name of readdirSync('.').filter((each) => each.endsWith('.jsno'))) await fetch('http://api:3000/' + name);`, 'the clients sent nothing'],
    ['a client that asks its own localhost', OK, client('http://localhost:3000/items'), 'send it to api:3000, not to localhost'],
    ['a service that listens only on localhost', server('answer(200)', `3000, '127.0.0.1'`), client(), 'if it listens only on localhost'],
    ['an entry that never listens', 'setInterval(() => {}, 1000);', client(), 'api listens on no port'],
    ['a client that ends before the service is up', `await new Promise((done) => setTimeout(done, 5000));\n${OK}`, client(), 'attempts to connect to api:3000 failed'],
    [
      'a redirect to the login page',
      server(`request.url === '/login' ? answer(200) : answer(302, '', { location: '/login' })`),
      client(),
      'all 12 requests got 302',
    ],
    ['a body that the service rejects', server(`answer(415, 'send JSON')`), client(undefined, `{ method: 'POST', body: 'x'.repeat(200000) }`), 'all 12 requests got 415'],
    ['a missing setting', server(`answer(process.env.SECRET ? 200 : 500)`), client(), 'all 12 requests got 500'],
    ['TLS to a plain port', OK, client('https://api:3000/items'), 'nothing was tested'],
    ['a client that throws at a 401', server('answer(401)'), `if (!(await fetch('http://api:3000/items')).ok) throw new Error('denied');`, 'the only request got 401'],
  ])('%s', async (_, api, user, cause, more = {}) => {
    await expect(run(api, user, more)).rejects.toMatchObject(untested(cause));
  });
});

describe('other kinds of work pass', () => {
  const tcp = (handler) =>
    `import { createServer } from 'node:net';\ncreateServer((socket) => ${handler}).listen(3000);`;
  const connect = `import { connect } from 'node:net';\nconst socket = connect(3000, 'api').resume();`;
  const udp = `import { createSocket } from 'node:dgram';\nconst socket = createSocket('udp4');`;
  it.each([
    ['plain TCP', tcp('socket.pipe(socket)'), `${connect} socket.end('PING\\n');`],
    ['a protocol in which only the service speaks', tcp(`socket.end('hello')`), connect],
    ['UDP', `${udp} socket.bind(3000);`, `${udp} socket.send('x', 3000, 'api', () => socket.close());`],
    [
      'no clients',
      `import { appendFileSync } from 'node:fs';\nsetInterval(() => appendFileSync('log', 'x'), 500);\n${OK}`,
      null,
    ],
    [
      'redirects as the product',
      server(`answer(302, '', { location: 'https://example.com/a' })`),
      client(undefined, `{ redirect: 'manual' }`),
    ],
    ['requireWork: false', server('answer(401)'), client(), { requireWork: false }],
  ])('%s', async (_, api, user, more = {}) => {
    expect(await run(api, user, more)).toMatchObject({ passed: 2 });
  });

  it('a service that crashes at its first request is a failure', async () => {
    await expect(run(server('null.x'), client())).rejects.toMatchObject({ name: 'RunFailure' });
  });
});

describe('with a database', REPETITION, () => {
  skipWithout(POSTGRES);
  skipWithout(REDIS_SERVER);

  it('one that no request reaches proves nothing', async () => {
    await expect(run(OK, client(), { services: { db: postgres() } })).rejects.toMatchObject(
      untested('no request reached the database db'),
    );
    const polling = `${REDIS} await ask('GET config'); setInterval(() => ask('PING'), 10_000);\n${OK}`;
    await expect(run(polling, client(), { services: { cache: redis() } })).rejects.toMatchObject(
      untested('no request reached the database cache'),
    );
  });

  it('counts requests, commands and changes, and shows the errors of the first run', async () => {
    const api = server(`if (request.url === '/broken') return answer(500, 'no such table');
      await ask(request.method === 'POST' ? 'INCR n' : 'GET n'); answer(200)`);
    const user = [
      client('http://api:3000/items/17'),
      client(undefined, `{ method: 'POST' }`),
      `await fetch('http://api:3000/broken');`,
    ];
    const { exercised, firstRunErrors } = await run(REDIS + api, user.join('\n'), { services: { cache: redis() } });
    expect(exercised.lines).toEqual([
      'Work: 50 requests to 3 routes: GET /items/:id (24 2xx), POST /items (24 2xx), GET /broken (2 5xx)',
      'Data: changed by POST /items; cache got 48 commands, 24 of them writes or scripts',
      'Faults: injected nothing, so these runs say nothing about faults',
    ]);
    expect(firstRunErrors).toEqual(['GET /broken got 500: no such table']);
  });

  it('counts the statements and commits of PostgreSQL, and shows those that it rejected', async () => {
    const api = new URL('../fixtures/postgres/swallowing.mjs', import.meta.url);
    const more = { services: { api, db: postgres({ setup: 'CREATE TABLE items (n int)' }) } };
    const { exercised, firstRunErrors } = await run('', client(undefined, `{ method: 'POST' }`), more, 1);
    expect(exercised.lines[1]).toBe('Data: changed by POST /items; db got 24 statements and made 12 commits');
    expect(firstRunErrors).toEqual(['db rejected a statement: 42P01 relation "itmes" does not exist (12 times)']);
  });

  it('a write after the answer reaches it', async () => {
    const api = REDIS + server(`answer(202); setTimeout(() => ask('INCR n'), 5)`);
    expect(await run(api, client(), { services: { cache: redis() } })).toMatchObject({ passed: 2 });
  });
});

it('a fault meets work only while there is some', async () => {
  const slow = server('setTimeout(() => answer(200), 500)');
  const user = `await fetch('http://api:3000/items').catch(() => {}); await new Promise((done) => setTimeout(done, 3000));`;
  const strikes = [
    { fault: 'process.crash', host: 'api', atMs: 300 },
    { fault: 'process.crash', host: 'api', atMs: 2_000 },
  ];
  const { exercised } = await run(slow, user, { strikes }, 1);
  expect(exercised.faults).toEqual([{ kind: 'process.crash', tookEffect: 2, metWork: 1 }]);
});

describe('the commands', () => {
  const GATE = ['gate', '--verbose', '--policy', 'gate.yaml', '--commit', 'abc', '--jobs', '1'];
  const POLICY = 'version: 1\nname: x\nrandom: { seeds: 2 }\n';
  const project = (api) =>
    userProject({
      'api.js': api,
      'client.js': client(),
      'gate.yaml': POLICY,
      'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
export default defineSystem({ services: { api: 'api.js' }, clients: { client: 'client.js' }, faults: [] });`,
    });

  it('end with 2 and name the cause, and the report of the campaign is not green', { tags: ['end-to-end'] }, () => {
    const cwd = project(server('answer(401)'));
    for (const command of [...sweep([], [['explore']]), ['fuzz', '--verbose', '--jobs', '1'], GATE])
      expect(firedrillIn(cwd, ...command)).toMatchObject({
        code: 2,
        out: expect.stringContaining('all 12 requests got 401'),
      });
    expect(readFileSync(join(cwd, 'reports/gate/summary.md'), 'utf8')).toContain('Subject: the code of app');
    expect(firedrillIn(cwd, 'report', 'reports/campaigns.db', '--format', 'markdown').out).toMatch(
      /^# Nothing was tested/,
    );
  });

  it(
    'a gate without faults passes only if its policy wants none, and one that cannot run leaves no attestation',
    REPETITION,
    () => {
      const cwd = project(OK);
      const written = (name) => readFileSync(join(cwd, 'reports/gate', name), 'utf8');
      expect(firedrillIn(cwd, ...GATE)).toMatchObject({ code: 2, out: expect.stringContaining('no-fault: ') });
      writeFileSync(join(cwd, 'gate.yaml'), `${POLICY}faults: none\n`);
      expect(firedrillIn(cwd, ...GATE)).toMatchObject({ code: 0, out: expect.stringContaining('injected nothing') });
      for (const name of ['attestation.json', 'junit.xml', 'report.json'])
        expect(written(name)).toContain('GET /items (24 2xx)');
      expect(written('summary.md')).toContain('24 requests');
      expect(firedrillIn(cwd, ...GATE, '--config', 'missing.js').code).toBe(64);
      expect(() => written('attestation.json')).toThrow('ENOENT');
    },
  );
});
