import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { preparePrograms } from '../../src/commands/assembly/prepare.ts';
import { defineSystem, explore, replay, type SystemDefinition } from '../../src/library/node.ts';
import { plant } from '../programs/node/loading/trees.ts';
import { program } from '../programs/node/programs.ts';

type More = Partial<SystemDefinition>;
const SLEEP = 'const sleep = (ms) => new Promise((done) => setTimeout(done, ms));';
const POLL = `${SLEEP} while (!(await fetch('http://api/').catch(() => false))) await sleep(1000);`;
const LISTEN = "(await import('node:http')).createServer((_, response) => response.end()).listen(80)";
const ASK = `const ask = () => new Promise((resolve, reject) => {
  const socket = net.connect(5432, 'db').on('data', (bytes) => (String(bytes) === 'ok' ? resolve : reject)(socket));
  socket.on('error', reject).on('end', reject).setTimeout(200, reject);
});`;
const answering = (reply: string) =>
  program(`import net from 'node:net'; net.createServer((s) => s.on('error', () => {}).write(${reply})).listen(5432);`);

const system = (api: string, more: More = {}) =>
  defineSystem({
    clients: { c: program(POLL) },
    faults: [],
    timeoutMs: 200_000,
    ...more,
    services: {
      db: answering("'ok'"),
      api: program(`import net from 'node:net'; ${SLEEP} ${ASK}\n${api}`),
      ...more.services,
    },
  });
const reasonOf = async (api: string, more?: More) => (await replay(system(api, more), 1)).reason;
const messageOf = (api: string, more?: More): Promise<string> =>
  explore(system(api, more), { seeds: 1, shrinkRuns: 0 }).then(
    () => 'passed',
    ({ message }) => message,
  );
const strike = (fault: string, atMs: number, host = 'db') => ({ strikes: [{ fault, host, atMs, forMs: 500 }] }) as More;

describe('a crash at boot', () => {
  const FAIL_FAST = `await ask().catch(() => { throw new Error('no database'); }); ${LISTEN};`;

  it.each(['process.crash', 'process.pause', 'host.power-loss', 'net.partition'])(
    'is no finding after a %s of the database',
    async (fault) => {
      const { reason, story } = await replay(system(`await sleep(20); ${FAIL_FAST}`, strike(fault, 10)), 1);
      expect(story).toContain('crashes: Error: no database');
      expect(reason).toBe('');
    },
  );

  it('is no finding while the name of the database cannot be looked up', async () => {
    const { reason, story } = await replay(
      system(`await sleep(20); ${FAIL_FAST}`, strike('dns.failure', 10, 'api')),
      1,
    );
    expect([reason, story]).toEqual(['', expect.stringContaining('crashes: Error: no database')]);
  });

  it('is no finding while the database says that it is starting, also at the last restart of a run without faults', async () => {
    const db = answering(String.raw`performance.now() < 300 ? 'E\0\0\0\x10SFATAL\0C57P03\0' : 'ok'`);
    const { reason, story } = await replay(system(FAIL_FAST, { services: { db } }), 1);
    expect(story).toMatch(/at the end all services.*crashes: Error: no database/s);
    expect(reason).toBe('');
  });

  it("is a finding with failOnCrash: 'any', and if the service never comes back", async () => {
    const down = strike('process.crash', 0);
    expect(await reasonOf(`await sleep(20); ${FAIL_FAST}`, { ...down, failOnCrash: 'any' })).toContain('no database');
    expect(await reasonOf(FAIL_FAST, { services: { db: program('') } })).toMatch(/^crash at .*no database/);
  });

  it('is a finding if the database has answered, and so is a crash after the boot', async () => {
    expect(await reasonOf(`await ask(); null.x; ${LISTEN};`)).toMatch(/^crash at .*TypeError/);
    const later = `(await ask()).setTimeout(0).on('close', () => null.x); ${LISTEN};`;
    expect(await reasonOf(later, strike('process.crash', 400))).toMatch(/^crash at .*TypeError/);
  });
});

it('a 401 does not show that a write can be repeated', async () => {
  const api = `const fs = await import('node:fs'), taken = new Set();
    fs.appendFileSync('/tmp/boots', 'x');
    const isOpen = fs.readFileSync('/tmp/boots', 'utf8').length > 1;
    (await import('node:http')).createServer(({ url }, response) => {
      response.writeHead(!isOpen ? 401 : taken.has(url) ? 500 : 201).end();
      taken.add(url);
    }).listen(80);`;
  const c = program(`${SLEEP} await sleep(2000);
    console.log((await fetch('http://api/links', { method: 'POST' })).status);`);
  const { reason, logs } = await replay(
    system(api, { clients: { c }, checks: true, ...strike('process.crash', 50, 'api') }),
    1,
  );
  expect([reason, ...logs('c')]).toEqual(['', '201']);
});

describe('the story of a hang', () => {
  it('names a service that has exited with 0, and the option', async () => {
    const message = await messageOf(
      `await sleep(20); await ask().then(async () => ${LISTEN}, () => {});`,
      strike('process.crash', 10),
    );
    expect(message).toContain('api has exited with 0 and was not restarted.');
    expect(message).toContain("restart: 'always'");
  });

  it('follows the service that has fallen silent, and not the client that polls it', async () => {
    const api = `(await ask()).setTimeout(0); ${LISTEN};`;
    const c = program(`${SLEEP} for (;;) await sleep(1000);`);
    const message = await messageOf(api, { clients: { c }, ...strike('process.crash', 400) });
    expect(message).toMatch(/c still runs; api (sees that|loses its).* and sends nothing more\./);
    expect(message).toContain('is still polling or retrying');
  });

  it('never blames a call that has finished', async () => {
    const root = plant({
      'main.mjs': "import { close, open } from 'library';\nawait open();\nawait close();",
      'node_modules/library/index.js': `export function close() { return new Promise(() => {}); }
        export function open() { new Promise(() => {}); return new Promise((done) => setTimeout(done, 5)); }`,
    });
    const c = join(root, 'main.mjs');
    const message = await messageOf('', { clients: { c } });
    expect(message).toMatch(/c waits at main\.mjs:3 for close\(\)/);
    expect(message).not.toContain('open()');
  });
});

it('aims no fault at a mark that holds a source line, because a recorded run names that line differently', async () => {
  const probing = `try { (await import('node:child_process')).execSync('x') } catch {} __dirname; ${LISTEN};`;
  const prepared = await preparePrograms('probing', {
    services: { api: program(probing) },
    clients: { c: program(POLL) },
  });
  const plans = Array.from({ length: 200 }, (_, seed) => prepared.draw(seed + 1));
  expect(JSON.stringify(plans)).toContain('"kind":"on"');
  expect(JSON.stringify(plans)).not.toMatch(/unsupported:|module-form:/);
});
