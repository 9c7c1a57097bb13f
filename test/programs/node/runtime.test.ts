import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { program, runAlone } from './programs.ts';

const FOUND = join(import.meta.dirname, '../../fixtures/node/samples');
const SAMPLES = readdirSync(FOUND).filter((name) => /js$/.test(name));

describe.skipIf(!process.version.startsWith('v26.'))(
  'programs with their output in Node 26 (skipped on another Node)',
  () => {
    it.each([...SAMPLES.map((name) => [name, 'node'] as const), ['fetch-keep-alive-hint.mjs', 'portable'] as const])(
      '%s prints what Node prints, with http: %s',
      async (name, http) => {
        const { logs, reason } = await runAlone(join(FOUND, name), { http });
        const expected = readFileSync(join(FOUND, name.replace(/\.\w+$/, '.expected')), 'utf8');
        expect([...logs('c'), reason]).toEqual(expected.split('\n'));
      },
    );
  },
);

it('shows a program nothing of an earlier process lifetime, nor of the real process', async () => {
  const looks = program(`
    import crypto from 'node:crypto'; import diagnostics from 'node:diagnostics_channel'; import dns from 'node:dns';
    import events from 'node:events'; import fs from 'node:fs'; import http from 'node:http'; import util from 'node:util';
    const seen = [Buffer.from('abc').byteOffset, ++util.inspect.defaultOptions.breakLength, ++events.defaultMaxListeners];
    try { new URL('no address') } catch (error) { seen.push(error.stack) }
    Error.prepareStackTrace = (_, frames) => frames.map(String);
    seen.push(await Promise.resolve().then(() => new Error().stack));
    const channel = diagnostics.channel('left');
    seen.push(channel.hasSubscribers, Buffer.prototype.left, http.globalAgent.maxSockets--, dns.getServers());
    channel.subscribe(() => {}); Buffer.prototype.left = 1; dns.setServers(['10.0.0.9']);
    process.on('warning', ({ code }) => seen.push(code)); util._extend({}, {});
    console.count('lifetimes'); performance.mark('left'); seen.push(performance.getEntries().length);
    const server = http.createServer((request, response) => response.end(crypto.randomUUID())).listen(80);
    seen.push(await (await fetch('http://localhost')).text(), +setTimeout(() => {}, 1e6), crypto.randomInt(1e6));
    seen.push(crypto.sign('sha256', Buffer.alloc(1), crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey));
    fs.writeFileSync('seen', JSON.stringify(seen)); console.log(JSON.stringify(seen)); process.exit();`);
  const system = defineSystem({ services: { s: program('') }, clients: { c: looks }, faults: [] });
  const { breakLength } = inspect.defaultOptions;
  const runs = [await replay(system, 1), await replay(system, 2), await replay(system, 1)];
  expect(runs.map(({ verdict }) => verdict)).toEqual(['passed', 'passed', 'passed']);
  expect([runs[2]!.hash, runs[2]!.logs('c')]).toEqual([runs[0]!.hash, runs[0]!.logs('c')]);
  expect(runs[1]!.logs('c')).not.toEqual(runs[0]!.logs('c'));
  expect(runs[0]!.logs('c').join()).not.toMatch(/firedrill|vitest/);
  expect([inspect.defaultOptions.breakLength, Reflect.get(Buffer.prototype, 'left')]).toEqual([breakLength, undefined]);
});

describe('TLS', () => {
  const server = () =>
    program(`import https from 'node:https'; import net from 'node:net'; import tls from 'node:tls';
    https.createServer({ key: 'any', cert: 'any' }, ({ socket }, response) => response.end(\`\${socket.encrypted} \${socket.servername}\`)).listen(443);
    net.createServer((plain) => plain.once('data', () => {
      plain.write('go');
      const secure = new tls.TLSSocket(plain, { isServer: true });
      secure.pipe(secure);
    })).listen(25);
    net.createServer((plain) => plain.end('HTTP/1.1 400 Bad Request\\r\\n\\r\\n')).listen(80);`);
  const logsOf = async (source: string, http: 'node' | 'portable' = 'node') => {
    const services = { 'api.shop': server() };
    const { logs, reason } = await runAlone(program(source), { services, http });
    return [...logs('c'), reason];
  };

  it.each(['node', 'portable'] as const)('is below fetch and node:https, with http: %s', async (http) => {
    const source = `import https from 'node:https';
      console.log(await (await fetch('https://api.shop/')).text());
      https.get('https://api.shop/', (response) => response.on('data', (text) => console.log(response.socket.authorized, \`\${text}\`)));`;
    expect(await logsOf(source, http)).toEqual(['true api.shop', 'true true api.shop', '']);
  });

  it.each(["servername: 'api.shop'", "host: '127.0.0.1'"])(
    'can begin in the middle of a connection, with %s',
    async (name) => {
      const source = `import net from 'node:net'; import tls from 'node:tls'; import { once } from 'node:events';
      const socket = net.connect(25, 'api.shop'); socket.write('STARTTLS'); await once(socket, 'data');
      console.log(String(await once(tls.connect({ socket, ${name} }).end('secret'), 'data')));`;
      expect(await logsOf(source)).toEqual(['secret', '']);
    },
  );

  it('fails with a peer that does not speak it', async () => {
    const source = `await fetch('https://api.shop:80/').catch(({ cause }) => console.log(cause.code))`;
    expect(await logsOf(source)).toEqual(['ERR_SSL_WRONG_VERSION_NUMBER', '']);
  });
});

it("answers a resolver's questions about the hosts of the system", async () => {
  const { logs } = await runAlone(
    program(`import { Resolver, lookup } from 'node:dns/promises';
      const resolver = new Resolver();
      const asked = [resolver.resolve4('s'), resolver.resolve6('s'), resolver.resolveTxt('_config.s'), lookup('no.invalid')];
      for (const { value, reason } of await Promise.allSettled(asked)) console.log(value?.join() ?? reason.code);`),
  );
  expect(logs('c')).toEqual(['10.0.0.1', 'ENODATA', 'ENOTFOUND', 'ENOTFOUND']);
});
