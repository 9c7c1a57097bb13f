import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { folder, program, runAlone } from './programs.ts';

describe.each([
  ['main.mjs', (name: string) => `import * as it from 'node:${name}';`],
  ['main.cjs', (name: string) => `const it = require('${name}');`],
  ['computed.cjs', (name: string) => `const it = require(['${name}'].join());`],
])('%s', (file, load) => {
  it.each([
    ['fs', 'it.symlinkSync("nothing", FILE)'],
    ['net', 'it.createServer().listen(FILE).on("error", () => {})'],
    ['tls', 'it.createServer().listen(FILE).on("error", () => {})'],
  ])('makes no real link or socket with %s', async (name, call) => {
    const real = folder();
    const source = `${load(name)}\ntry { ${call.replace('FILE', JSON.stringify(`${real}/touched`))} } catch {}`;
    expect((await runAlone(program(source, file))).verdict).toBe('passed');
    expect(readdirSync(real)).toEqual([]);
  });

  it.each([
    ['child_process', 'it.execFileSync("touch", [FILE])', 'child_process.execFileSync'],
    ['child_process', 'it.spawn("touch", [FILE])', 'child_process.spawn'],
    ['worker_threads', 'new it.Worker(FILE, { env: it.SHARE_ENV })', 'worker_threads.SHARE_ENV'],
  ])('may catch the error of %s, and ends as unsupported if it does not', async (name, call, what) => {
    const real = folder();
    const use = call.replace('FILE', JSON.stringify(`${real}/touched`));
    const caught = program(`${load(name)}\ntry { ${use} } catch (error) { console.log(error.code) }`, file);
    expect((await runAlone(caught)).logs('c')).toEqual(['ERR_NOT_SIMULATED']);
    await expect(runAlone(program(`${load(name)}\n${use}`, file))).rejects.toThrow(
      `${file}:2: ${what} is not simulated`,
    );
    expect(readdirSync(real)).toEqual([]);
  });

  it('neither reads nor writes a real file', async () => {
    const real = program('real', 'data');
    const [path, parent] = [real, dirname(real)].map((each) => JSON.stringify(each));
    for (const call of [`readFileSync(${path})`, `readdirSync(${parent})`, `writeFileSync(${path}, 'x')`]) {
      const source = `${load('fs')}\ntry { it.${call} } catch (error) { console.log(error.code) }`;
      expect((await runAlone(program(source, file))).logs('c')).toEqual(['ENOENT']);
    }
    const writing = await runAlone(
      program(`${load('fs')} it.mkdirSync(${parent}, { recursive: true }); it.writeFileSync(${path}, 'x')`, file),
    );
    expect([writing.verdict, readFileSync(real, 'utf8')]).toEqual(['passed', 'real']);
  });

  it('does not reach a real server', async () => {
    const server = createServer((socket) => socket.end(`${++connections}`)).listen(0, '127.0.0.1');
    let connections = 0;
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const connecting = (host: string) => runAlone(program(`${load('net')}\nit.connect(${port}, '${host}')`, file));
    expect((await connecting('127.0.0.1')).story).toMatch(new RegExp(`${file}:2 +connect ECONNREFUSED`));
    expect((await connecting('::ffff:127.0.0.1')).story).toMatch(new RegExp(`${file}:2 +connect ECONNREFUSED`));
    await expect(connecting('nobody.test')).rejects.toThrow(`${file}:2: the network beyond the system's hosts`);
    expect(String(await once(connect(port, '127.0.0.1'), 'data'))).toBe('1');
    server.close();
  });
});

it('`files` copies a real file or folder, or says that it is absent', async () => {
  const real = program('real', 'data');
  const entry = program(`import fs from 'node:fs';
    console.log(fs.readFileSync('a') + fs.readFileSync('b/data'), fs.existsSync('main.mjs'), fs.readdirSync('/etc'))`);
  const files = { a: pathToFileURL(real), b: pathToFileURL(dirname(real)), 'main.mjs': null, '/etc/': '' };
  expect((await runAlone(entry, { clients: { c: { entry, files } } })).logs('c')).toEqual(['realreal false []']);
});

it("rejects what the portable fetch lacks, and names Node's own", () =>
  expect(runAlone(program('new FormData()', 'main.cjs'), { http: 'portable' })).rejects.toThrow(
    /main.cjs:1: FormData.*Node's own fetch/s,
  ));

it('lets a loop that waits for the clock end', async () => {
  const waiting = program('for (const end = Date.now() + 5; Date.now() < end; );console.log("done")');
  expect((await runAlone(waiting)).logs('c')).toEqual(['done']);
});
