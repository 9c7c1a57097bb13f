// @module-tag rare

import { describe, expect, it } from 'vitest';
import { defineSystem, explore, replay, type SystemDefinition } from '../../../src/library/node.ts';
import { program, runAlone } from './programs.ts';

const HEAD = `import fs from 'node:fs'; import net from 'node:net'; import { setTimeout as sleep } from 'node:timers/promises';`;
const code = (source: string) => program(`${HEAD} ${source}`);
const listening = (body: string) =>
  code(`net.createServer((socket) => { socket.on('error', () => {}); ${body} }).listen(7)`);

/** Every line that `host` printed in any of the runs. */
async function seen(host: string, definition: SystemDefinition, seeds = 10): Promise<string[]> {
  const lines = new Set<string>();
  const atEnd: SystemDefinition['atEnd'] = ({ logs }) => {
    for (const line of logs(host)) lines.add(line);
  };
  const system = defineSystem({ faults: [], ...definition, atEnd });
  // The run that precedes all seeds has no strikes.
  await replay(system, 0);
  lines.clear();
  await explore(system, { seeds, reports: false });
  return [...lines].sort();
}

describe('TCP', () => {
  it('merges and splits what is written, and keeps its order', async () => {
    const s =
      listening(`let all = ''; socket.on('data', (bytes) => { all += bytes; console.log('chunk', bytes.length); })
      .on('end', () => console.log(all === '0123456789'.repeat(60)))`);
    const c = code(`const socket = net.connect(7, 's'); await sleep(20);
      for (let n = 0; n < 60; n++) { socket.write('0123456789'); await sleep(3); } socket.end()`);
    const lines = await seen('s', { services: { s }, clients: { c }, faults: ['clock.drift'] }, 40);
    expect(lines).toEqual(expect.arrayContaining(['chunk 1', 'chunk 3', 'chunk 9', 'chunk 10', 'chunk 20', 'true']));
    expect(lines).not.toContain('false');
  });

  const reader = (first = '') =>
    code(`let count = 0; const socket = net.connect(7, 's').on('data', (bytes) => (count += bytes.length)); ${first}
      socket.on('end', () => console.log(count, 'end')).on('error', ({ code }) => console.log(count, code))`);

  it('drops what the kernel has not taken when a socket is destroyed', async () => {
    const s = listening('socket.write(Buffer.alloc(8e6)); socket.destroy()');
    expect(await seen('c', { services: { s }, clients: { c: reader() } }, 1)).toEqual(['262144 end']);
  });

  it('sends nothing after an exit', async () => {
    const s = listening(`socket.write('half'); try { process.exit(); } finally { socket.write('more'); }`);
    expect(await seen('c', { services: { s }, clients: { c: reader() } }, 1)).toEqual(['4 end']);
  });

  it.each([
    ['', '4 end'],
    ['socket.write(Buffer.alloc(250_000));', '4 ECONNRESET'],
  ])('closes for a killed process, and resets only if something is unread: %s', async (first, line) => {
    const strikes = [{ fault: 'process.crash', host: 's', atMs: 500 }] as const;
    const s = listening(`socket.write('half'); setTimeout(() => socket.destroy(), 2_000)`);
    expect(await seen('c', { services: { s }, clients: { c: reader(first) }, strikes })).toEqual([line]);
  });
});

describe('time', () => {
  it('runs due timers after a pause, and then reads all that came in one piece', async () => {
    const a = listening(`setTimeout(() => socket.write('one;'), 300); setTimeout(() => socket.write('two;'), 400)`);
    const s = code(`const order = []; await sleep(1);
      net.connect(7, 'a').on('data', (bytes) => order.push(String(bytes))).on('error', () => {});
      for (const ms of [600, 700]) setTimeout(() => order.push(ms), ms);
      setTimeout(() => console.log(order.join()), 3_000)`);
    const strikes = [{ fault: 'process.pause', host: 's', atMs: 50, forMs: 1_450 }] as const;
    expect(await seen('s', { services: { a, s }, strikes, durationMs: 4_000 })).toEqual(['600,700,one;two;']);
  });

  it('passes for a program that waits for the clock, and its peers and timers agree', async () => {
    const s = listening(`socket.on('data', (sent) => console.log(Date.now() >= Number(sent)))`);
    const c = code(`const socket = net.connect(7, 's'); await sleep(10); const from = Date.now();
      while (Date.now() < from + 50); socket.end(String(Date.now())); await sleep(10); console.log(Date.now() - from)`);
    const { logs } = await runAlone(c, { services: { s } });
    expect([logs('s'), logs('c')]).toEqual([['true'], ['60']]);
  });

  it('may pass between two readings', async () => {
    const s = code(`setInterval(() => console.log(Date.now() < Date.now()), 50)`);
    expect(await seen('s', { services: { s }, faults: ['disk.slow'] }, 20)).toEqual(['false', 'true']);
    expect(await seen('s', { services: { s } }, 2)).toEqual(['false']);
  });
});

describe('files', () => {
  it('reuse the lowest free descriptor', async () => {
    const c = code(`const stale = fs.openSync('a', 'w'); fs.closeSync(stale); fs.openSync('b', 'w');
      fs.writeSync(stale, 'for a'); console.log(fs.readFileSync('b', 'utf8'))`);
    expect((await runAlone(c)).logs('c')).toEqual(['for a']);
  });

  it.each([
    ['disk.full', ['ENOSPC', 'short', 'whole']],
    ['disk.short-write', ['short', 'whole']],
  ] as const)('return a short count under %s, and hold just what was counted', async (fault, lines) => {
    const s = code(`const fd = fs.openSync('f', 'w'); let total = 0;
      for (let n = 0; n < 10; n++, await sleep(10)) {
        try {
          const count = n % 2 ? fs.writeSync(fd, Buffer.alloc(9_001))
            : await new Promise((done, fail) => fs.write(fd, Buffer.alloc(9_001), (error, count) => error ? fail(error) : done(count)));
          total += count; console.log(count < 9_001 ? 'short' : 'whole');
        } catch ({ code }) { console.log(code); }
        if (fs.fstatSync(fd).size !== total) console.log('another size');
      }`);
    for (const atMs of [25, 35])
      expect(await seen('s', { services: { s }, strikes: [{ fault, host: 's', atMs }] }, 3)).toEqual(lines);
  });

  it.each(['await fs.promises.mkdir(name)', 'fs.mkdirSync(name)'])('wait for a stalled disk: %s', async (call) => {
    const s = code(`await sleep(200); const name = String(Math.random()), from = Date.now(); ${call};
      console.log(Math.round((Date.now() - from) / 100))`);
    const strikes = [{ fault: 'disk.stall', host: 's', atMs: 100, forMs: 5_000 }] as const;
    expect(await seen('s', { services: { s }, strikes }, 1)).toEqual(['0', '49']);
  });

  it('reach the disk after about 30 s, unless the definition is strict', async () => {
    const s = code(`if (!fs.existsSync('mark')) {
      fs.writeFileSync('mark', '', { flush: true }); fs.writeFileSync('next', 'new'); fs.renameSync('next', 'f');
    } else console.log(fs.existsSync('f') && fs.readFileSync('f', 'utf8') === 'new'); setInterval(() => {}, 1e6)`);
    const lostAt = (atMs: number, writeBack = true) =>
      seen('s', {
        services: { s },
        writeBack,
        strikes: [
          { fault: 'process.crash', host: 's', atMs: 1_000 },
          { fault: 'host.power-loss', host: 's', atMs },
        ],
      });
    expect(await lostAt(36_000)).toEqual(['true']);
    expect(await lostAt(29_000)).toContain('false');
    expect(await lostAt(36_000, false)).toContain('false');
  });
});

it('the thread pool has four threads, and its jobs overtake each other', async () => {
  const c = code(`import dns from 'node:dns/promises'; const order = [];
    await Promise.all([1, 2].map((n) => dns.lookup('s').then(() => order.push(n)))); console.log(order.join())`);
  expect(await seen('c', { services: { s: code('') }, clients: { c } })).toEqual(['1,2', '2,1']);
  const blocked = (jobs: number) =>
    code(`await sleep(200); const from = Date.now(); for (let n = 0; n < ${jobs}; n++) fs.mkdir('d' + n, () => {});
      await fs.promises.stat('.'); console.log(Date.now() - from > 500)`);
  const strikes = [{ fault: 'disk.stall', host: 's', atMs: 100 }] as const;
  expect(await seen('s', { services: { s: blocked(3) }, strikes }, 1)).toEqual(['false']);
  expect(await seen('s', { services: { s: blocked(4) }, strikes }, 1)).toContain('true');
});

describe('faults of programs', () => {
  it('dns.failure fails the lookups of a name for a while, and no connection to an address', async () => {
    const c = code(`for (const [ms, host] of [[0, 's'], [500, 's'], [0, '10.0.0.1'], [2_000, 's']]) {
      await sleep(ms);
      console.log(await new Promise((done) => net.connect(7, host, () => done('open')).end().on('error', ({ code }) => done(code))));
    }`);
    const strikes = [{ fault: 'dns.failure', host: 's', atMs: 500 }] as const;
    const { logs } = await runAlone(c, { services: { s: listening('') }, strikes });
    expect(logs('c')).toEqual(['open', 'EAI_AGAIN', 'open', 'open']);
  });

  it('a kill leaves the file of a Unix socket behind', async () => {
    const s = code(
      `net.createServer().on('error', ({ code }) => console.log(code)).listen('/tmp/a.sock', () => console.log('listens'))`,
    );
    const strikes = [{ fault: 'process.crash', host: 's', atMs: 50 }] as const;
    const { logs } = await runAlone(code('await sleep(500)'), { services: { s }, strikes });
    expect(logs('s').slice(0, 2)).toEqual(['listens', 'EADDRINUSE']);
  });

  it('net.reset ends one connection at both ends', async () => {
    const s = listening(`socket.resume().on('error', ({ code }) => console.log(code))`);
    const c =
      code(`for (let n = 0; n < 3; n++) net.connect(7, 's').resume().on('error', ({ code }) => console.log(code));
      await sleep(1_000); process.exit()`);
    const { logs } = await runAlone(c, { services: { s }, strikes: [{ fault: 'net.reset', host: 's', atMs: 500 }] });
    expect([logs('s'), logs('c')]).toEqual([['ECONNRESET'], ['ECONNRESET']]);
  });

  it.each([
    [100, ['up', 'SIGTERM', 'done', 'up', 'up']],
    [2_000, ['up', 'SIGTERM', 'up', 'up']],
  ])('process.terminate lets a shutdown of %i ms have its grace period', async (ms, lines) => {
    const s = code(`console.log('up'); setInterval(() => {}, 1e6);
      process.on('SIGTERM', async () => { console.log('SIGTERM'); await sleep(${ms}); console.log('done'); process.exit(); })`);
    const strikes = [{ fault: 'process.terminate', host: 's', atMs: 200, forMs: 1_000 }] as const;
    expect((await runAlone(code('await sleep(3_000)'), { services: { s }, strikes })).logs('s')).toEqual(lines);
  });

  it('process.stall comes between two readings, and shrinks to itself', async () => {
    const s = code(
      `import { always } from 'firedrill/probes'; setInterval(() => always('quick', -Date.now() + Date.now() < 500), 100)`,
    );
    await expect(explore(defineSystem({ services: { s } }), { reports: false })).rejects.toThrow(
      /process\.stall[\s\S]*faults? to 1\b/,
    );
  });

  it('hit clients only on request', async () => {
    const hosts = { services: { s: code('') }, clients: { c: code(`console.log('begins'); await sleep(1_000)`) } };
    const starts = async (more: Partial<SystemDefinition>) =>
      (await replay(defineSystem({ ...hosts, ...more }), 1)).logs('c').length;
    expect(await starts({ faults: ['process.crash', 'process.terminate'] })).toBe(1);
    expect(await starts({ faults: [], clientFaults: ['process.crash'] })).toBeGreaterThan(1);
    expect(await starts({ faults: [], strikes: [{ fault: 'process.terminate', host: 'c', atMs: 500 }] })).toBe(2);
    await expect(starts({ strikes: [{ fault: 'disk.full', host: 'c', atMs: 0 }] })).rejects.toThrow(
      'a client cannot suffer disk.full',
    );
  });

  it('prove nothing where they find nothing to hit', async () => {
    const system = defineSystem({ services: { s: code('') }, faults: ['dns.failure', 'net.reset'] });
    await expect(explore(system, { seeds: 3 })).rejects.toThrow('no fault took effect');
  });

  it('a crash loop is restarted ever more slowly', async () => {
    const { logs, reason } = await runAlone(code(''), { services: { s: code(`console.log('up'); process.exit(1)`) } });
    expect(reason).toContain('fails again and again');
    expect(logs('s').length).toBeLessThan(30);
  });

  it('a service that stays down is reported with the last error that it printed', async () => {
    const lines = ['Error: cannot start', 'Caused by: EOFException', '  at error: 1', 'exiting'];
    const s = code(`for (const line of ${JSON.stringify(lines)}) console.log(line); process.exit(1)`);
    const { reason } = await runAlone(code(''), { services: { s }, timeoutMs: 1_000 });
    expect(reason).toContain('printed: Caused by: EOFException');
  });
});
