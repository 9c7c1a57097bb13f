// @module-tag rare

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore, type Fault, replay } from '../../../src/library/node.ts';
import { program, runAlone } from './programs.ts';

const ECHO = `import net from 'node:net'; net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7);`;
const SLEEP = `import { setTimeout as sleep } from 'node:timers/promises';`;

/** Every line that `host` printed in any of some runs. */
async function seen(host: 's' | 'c', faults: Fault[], service: string, client: string): Promise<string[]> {
  const lines: string[] = [];
  const hosts = { services: { s: program(service) }, clients: { c: program(client) } };
  await explore(defineSystem({ ...hosts, faults, atEnd: ({ logs }) => void lines.push(...logs(host)) }), { seeds: 25 });
  return [...new Set(lines)].sort();
}

describe('TCP', () => {
  it('hides loss, repetition and disorder', async () => {
    const client = `${SLEEP} import net from 'node:net'; import { text } from 'node:stream/consumers';
      const socket = net.connect(7, 's'), echoed = text(socket); let sent = '';
      for (let n = 0; n < 30; n++) { const part = String(n).repeat(n * 400); sent += part; socket.write(part); await sleep(5); }
      socket.end(); console.log(sent === await echoed);`;
    expect(await seen('c', ['net.degrade', 'net.partition', 'net.flap'], ECHO, client)).toEqual(['true']);
  });

  const idle = (more: string) => `import net from 'node:net'; setTimeout(() => process.exit(), 60_000);
    const socket = net.connect(7, 's').on('error', ({ code }) => console.log(code)); ${more}`;

  it('closes the connections of a killed process, and refuses new ones until it is back', async () => {
    const again = idle(`socket.on('close', () => net.connect(7, 's').on('error', ({ code }) => console.log(code)))`);
    expect(await seen('c', ['process.crash'], ECHO, again)).toEqual(['ECONNREFUSED']);
  });

  it('stays half open after a power loss, until keep-alive asks', async () => {
    // Where the power goes during the handshake, there is no connection that could stay open.
    const errors = async (more: string) =>
      (await seen('c', ['host.power-loss'], ECHO, idle(more))).filter((code) => code !== 'EHOSTUNREACH');
    expect(await errors('')).toEqual([]);
    expect(await errors('socket.setKeepAlive(true, 5_000)')).toEqual(['ECONNRESET']);
  });

  it('finds a host unreachable that is down for long', async () => {
    const client = `import net from 'node:net'; setTimeout(() => process.exit(), 9_000);
      setInterval(() => net.connect(7, 's').end().on('error', ({ code }) => console.log(code)), 1_000);`;
    expect(await seen('c', ['host.down'], ECHO, client)).toContain('EHOSTUNREACH');
  });
});

describe('localhost', () => {
  const service = `import http from 'node:http';
    http.createServer(({ socket }, response) => response.end(socket.remoteAddress)).listen(80, 'localhost');`;
  const client = `for (const url of ['http://localhost', 'http://s', 'http://localhost:81'])
    console.log(await fetch(url).then((answer) => answer.text(), (error) => error.cause.code));`;
  const system = (to: string, atEnd = (_: { logs(host: string): string[] }) => {}) =>
    defineSystem({
      services: { s: program(service) },
      clients: { c: { entry: program(client), localhost: { 80: to } } },
      faults: [],
      checks: true,
      atEnd,
    });

  it('leads one port to a service that listens only on its own loopback', async () => {
    let lines: string[] = [];
    const { verdict } = await replay(
      system('s', ({ logs }) => {
        lines = logs('c');
      }),
      1,
    );
    expect([verdict, ...lines]).toEqual(['passed', '10.0.0.2', 'ECONNREFUSED', 'ECONNREFUSED']);
  });

  it('rejects a name that is no service', () =>
    expect(replay(system('db'), 1)).rejects.toThrow('localhost of c names db, which is not a service'));
});

describe('files', () => {
  const writing = (flush: boolean) => `import fs from 'node:fs/promises';
    const found = await fs.readFile('f', 'latin1').catch(() => null);
    if (found !== null) console.log(found === 'x'.repeat(9_000) ? 'whole' : found.includes('x') ? 'torn' : 'blank');
    await fs.writeFile('next', 'x'.repeat(9_000), { flush: ${flush} }); await fs.rename('next', 'f');`;
  const waiting = 'setTimeout(() => {}, 5_000)';

  it('tear in a power loss unless they were synced, and never in a crash', async () => {
    expect(await seen('s', ['host.power-loss'], writing(false), waiting)).toContain('torn');
    expect(await seen('s', ['host.power-loss'], writing(true), waiting)).toEqual(['whole']);
    expect(await seen('s', ['process.crash'], writing(false), waiting)).toEqual(['whole']);
  });

  it('meet a full disk and a failing fsync', async () => {
    const service = `import fs from 'node:fs';
      setInterval(() => fs.appendFile('f', 'x'.repeat(4_096), { flush: true }, (error) => error && console.log(error.syscall, error.code)), 500)`;
    // On XFS even an empty file needs room.
    const errors = ['fsync EIO', 'open ENOSPC', 'write ENOSPC'];
    expect(await seen('s', ['disk.full', 'disk.fsync-error'], service, waiting)).toEqual(errors);
  });
});

describe('programs', () => {
  it('have their own arguments, environment and files, and share their host', async () => {
    const entry = program(`import fs from 'node:fs'; import net from 'node:net';
      net.connect(7).end(fs.readFileSync('etc/word')).on('data', (word) => console.log(String(word), process.argv[2], process.env.A, Object.keys(process.env).join()))`);
    const s = [program(ECHO), { entry, args: ['one'], env: { A: 'b' }, files: { 'etc/word': 'hello' } }];
    expect((await runAlone(program(''), { services: { s } })).logs('s')[0]).toBe(
      'hello one b ANTITHESIS_SDK_LOCAL_OUTPUT,ANTITHESIS_OUTPUT_DIR,A',
    );
  });

  it.each([true, false])('state an assertion that is %s', async (condition) => {
    const line = JSON.stringify({ antithesis_assert: { assert_type: 'always', message: 'it fits', condition } });
    const s = program(`import fs from 'node:fs'; setInterval(() => {}, 1_000);
      fs.appendFileSync(process.env.ANTITHESIS_OUTPUT_DIR + '/sdk.jsonl', '${line}\\n')`);
    const { verdict, story } = await runAlone(program(''), { services: { s } });
    expect([verdict, story.includes('it fits')]).toEqual([condition ? 'passed' : 'failed', true]);
  });

  it('are upgraded one after the other, and killed if they do not stop', async () => {
    const entry = program(`setInterval(() => {}, 1_000); process.on('SIGTERM', () => {})`, 'old.mjs');
    const service = { entry, upgradeTo: program(`console.log('new')`, 'new.mjs') };
    const { story, verdict } = await runAlone(program(''), { services: { a: service, b: service } });
    const steps = [...story.matchAll(/ s {2}(\w) .*(SIG\w+|prints new)/g)].map(([, host, what]) => `${host} ${what}`);
    expect(steps.slice(0, 6)).toEqual([
      'a SIGTERM',
      'a SIGKILL',
      'a prints new',
      'b SIGTERM',
      'b SIGKILL',
      'b prints new',
    ]);
    expect(verdict).toBe('passed');
  });

  it('are restarted, and do nothing after their exit', async () => {
    const s =
      program(`import fs from 'node:fs'; fs.appendFileSync('f', 'x'); const { size } = fs.statSync('f'); console.log(size);
      try { if (size < 3) process.exit(1); } catch { console.log('after'); fs.appendFileSync('f', 'after'); }`);
    expect((await runAlone(program(''), { services: { s } })).logs('s')).toEqual(['1', '2', '3', '4']);
  });

  it.each([
    'globalThis.left = 1; Array.prototype.left = 1; fs.left = 1; process.env.left = 1; JSON.parse = null; Buffer.left = 1',
    'Object.defineProperty(globalThis, "left", { value: 1 })',
    'delete JSON.parse',
    'Intl.left = 1; Object.getPrototypeOf(process).left = 1; Object.defineProperty(fs.close, "left", { value: 1 })',
    'let n = 0; const { parse } = JSON; Object.defineProperty(JSON, "parse", { get: () => n++ ? null : parse })',
    'fs.close.left = 1; setTimeout.left = 1; fetch.left = 1',
  ])('find nothing of an earlier life: %s', async (change) => {
    const entry = program(`import fs from 'node:fs';
      console.log([globalThis, Intl, process, [], fs, process.env, Buffer, fs.close, setTimeout, fetch].some((each) => each.left), typeof JSON.parse); ${change}`);
    expect((await runAlone(entry)).logs('c')).toEqual(['false function']);
  });

  it('take time and chance from the seed', async () => {
    const c = program(
      `${SLEEP} await sleep(60_000); console.log(new Date(), performance.now()); console.log(Math.random(), crypto.randomUUID())`,
    );
    const system = defineSystem({ services: { s: program('') }, clients: { c }, faults: [] });
    const [first, other, again] = await Promise.all(
      [1, 2, 1].map(async (seed) => (await replay(system, seed)).logs('c')),
    );
    expect(first?.[0]).toBe('2026-02-06T10:01:00.100Z 60000');
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });
});

it('names the line that has awaited a lazy query of a package', async () => {
  const entry = program(`import { query } from 'lazy';\nawait 0;\nawait query('hello');`);
  const folder = join(dirname(entry), 'node_modules/lazy');
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, 'index.js'),
    `exports.query = (text) => ({ async then(done) { await 1; await 2; console.log(text); done(); } });`,
  );
  expect((await runAlone(entry)).story).toMatch(/main\.mjs:3 via lazy\/index\.js:1 +prints hello/);
});

it('fetch works with a full buffer of resource timings, in every life of a service', async () => {
  const service = program(`import http from 'node:http';
    http.createServer((_, response) => response.end('ok')).listen(8080);
    performance.setResourceTimingBufferSize(2);
    for (let left = 5; left > 0; left--) await (await fetch('http://localhost:8080/')).text();
    console.log('done');`);
  const atEnd = ({ logs }) => void expect(logs('s')).toContain('done');
  const outcome = await runAlone(program('setTimeout(() => {}, 2000)'), { services: { s: service }, atEnd });
  expect(outcome).toMatchObject({ verdict: 'passed' });
});
