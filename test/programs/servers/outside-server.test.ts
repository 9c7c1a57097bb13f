import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { classOf, objectsOf } from '../../../src/programs/servers/outside/classes.ts';
import { faultsOf } from '../../../src/programs/servers/outside/faults.ts';
import { needsPrograms } from '../../support/programs.ts';
import { layerOf, writeLayout } from '../containers/kit.ts';

const fixtures = join(import.meta.dirname, '../../fixtures/object-store');
const root = mkdtempSync(join(tmpdir(), 'firedrill-outside-'));
afterAll(() => rmSync(root, { recursive: true }));

const request = (line, fields = '', body = '') =>
  `${line} HTTP/1.1\r\nHost: store:9000\r\nAuthorization:  Signed a=b\r\n${fields}Content-Length: ${body.length}\r\n\r\n${body}`;
const PUT = request('PUT /log/wal/0001.sst', 'If-None-Match: *\r\n', 'data');
const deletionOf = (...keys) =>
  request(
    'POST /log?delete',
    '',
    `<Delete>${keys.map((key) => `<Object><Key>${key}</Key></Object>`).join('')}</Delete>`,
  );
const STAND_IN = { entry: join(fixtures, 'three-keys.mjs'), ports: [9000], protocol: 's3' };
const sumOf = (text) =>
  `${[...Buffer.from(text)].reduce((sum, byte) => (sum * 31 + byte) % 1_000_003, 0)}`.padStart(7, '0');

async function sent(texts: string[], faults: string[] = [], store: object = {}) {
  const server = { command: ['./echo'], root, ports: [9000], protocol: 's3', ...store };
  const system = defineSystem({
    services: { idle: join(fixtures, 'store.mjs') },
    clients: { sender: { entry: join(fixtures, 'sender.mjs'), args: texts } },
    outside: { store: store === STAND_IN ? store : server },
    faults: [],
    strikes: faults.map((fault) => ({ fault: `outside.${fault}` as const, host: 'store', atMs: 0, forMs: 2_000 })),
    requireWork: false,
    durationMs: 11_000,
    faultMsMax: 64_000,
  });
  const { logs } = await replay(system, 1);
  return { answers: logs('sender'), served: logs('store') };
}

describe.runIf(needsPrograms('cc'))('a real server under outside', { timeout: 120_000 }, () => {
  beforeAll(() => void execFileSync('cc', ['-w', '-pthread', '-o', join(root, 'echo'), join(fixtures, 'echo.c')]));

  it.each(['s3', 'tcp'])('gets the very bytes that were sent, also before it listens (%s)', async (protocol) => {
    const texts = [
      PUT,
      request('PUT /log/large', 'Expect: 100-continue\r\n', 'x'.repeat(70_000)),
      'PUT /log/a HTTP/1.1\r\nHost: store\r\nTransfer-Encoding: chunked\r\n\r\n3;sig=1\r\nabc\r\n0\r\nSum: 1\r\n\r\n',
    ];
    const { answers, served } = await sent(texts, [], { protocol });
    expect(served).toEqual(texts.map(sumOf));
    expect(answers).toEqual(served.map((sum) => expect.stringMatching(`^whole .*200 OK.*${sum}`)));
    expect(answers[1]!.match(/100 Continue/g)).toHaveLength(1);
  });

  it.each([
    ['s3', '503', /^whole "HTTP\/1.1 503 .*<Code>SlowDown</, 0],
    ['s3', '500-after', /^whole "HTTP\/1.1 500 .*<Code>InternalError</, 1],
    ['s3', 'reset-before', /^ECONNRESET ""/, 0],
    ['s3', 'partial', /^ECONNRESET "HTTP\/1.1 200 OK/, 1],
    ['s3', 'silence-after', /^timeout ""/, 1],
    ['s3', 'slow', /^timeout ""/, 1],
    ['s3', 'cut-off', /^timeout ""/, 0],
    ['tcp', 'reset-after', /^ECONNRESET ""/, 1],
    ['tcp', 'slow', /^timeout ""/, 1],
  ])('%s, outside.%s: the client sees %s, and the server has got %i requests', async (protocol, fault, seen, count) => {
    const { answers, served } = await sent([PUT], [fault], { protocol });
    expect(answers).toEqual([expect.stringMatching(seen)]);
    expect(served).toHaveLength(count);
  });

  it('may come from an image', async () => {
    execFileSync('cc', ['-w', '-static', '-pthread', '-o', join(root, 'static'), join(fixtures, 'echo.c')]);
    const layers = [layerOf({ server: readFileSync(join(root, 'static')) })];
    const image = writeLayout(join(root, 'image'), { layers, config: { Entrypoint: ['/server'] } });
    const { answers, served } = await sent([PUT], ['500-after'], { command: undefined, root: undefined, image });
    expect([answers, served]).toEqual([[expect.stringContaining('InternalError')], [sumOf(PUT)]]);
  });

  it('has an error inside a 200 only where S3 has one', async () => {
    const { answers } = await sent([PUT, request('POST /log/a?uploadId=1')], ['error-in-200']);
    expect(answers).toEqual([expect.stringContaining(sumOf(PUT)), expect.stringMatching(/200 OK.*<Error>/)]);
  });

  it('holds a write until its own object is deleted, and not just any', async () => {
    const [other, own] = [request('DELETE /log/wal/0000.sst'), request('DELETE /log/wal/0001.sst')];
    const { served } = await sent([PUT, other, own], ['hold-for-delete']);
    expect(served).toEqual([other, own, PUT].map(sumOf));
  });

  it('holds one request with its retries, while the other writes of its sender go on', async () => {
    const [rival, own] = [PUT.replace('data', 'else'), request('DELETE /log/wal/0001.sst')];
    const { served } = await sent([PUT, rival, PUT, own], ['hold-one']);
    expect(served).toEqual([rival, own, PUT, PUT].map(sumOf));
  });

  it('has a 409 only for a conditional write that overlaps another', async () => {
    expect((await sent([PUT, PUT], ['409'])).served).toHaveLength(2);
    const { answers } = await sent([PUT, PUT], ['409', 'slow-before']);
    expect(answers).toEqual(['timeout ""', expect.stringContaining('<Code>ConditionalRequestConflict<')]);
  });

  it('has a 409 for a write that overlaps a batch deletion of its object, however the key is escaped', async () => {
    const put = PUT.replace('0001.sst', 'a%3Db%26c');
    const answerAfter = async (key) => (await sent([deletionOf('x', key), put], ['409', 'slow-before'])).answers[1];
    expect(await answerAfter('wal/a=b&amp;c')).toContain('ConditionalRequestConflict');
    expect(await answerAfter('wal/other')).not.toContain('ConditionalRequestConflict');
  });

  it('knows an upload no more after its 409, but lets it be aborted', async () => {
    const completion = (id) => request(`POST /log/wal/0001.sst?uploadId=${id}`, 'If-None-Match: *\r\n');
    const texts = [PUT, completion(1), completion(1), request('DELETE /log/wal/0001.sst?uploadId=1'), completion(2)];
    const { answers } = await sent(texts, ['409', 'slow-before']);
    expect(answers[1]).toContain('ConditionalRequestConflict');
    expect(answers.map((answer) => answer.includes('NoSuchUpload'))).toEqual([false, false, true, false, false]);
  });

  it('keeps from a deletion the keys that it reports as failed', async () => {
    const [answer] = (await sent([deletionOf(...'abcd')], ['partial-delete'], STAND_IN)).answers;
    const [deleted, failed] = ['Deleted', 'Error'].map((name) => answer.match(RegExp(`(?<=<${name}><Key>).`, 'g')));
    expect([deleted.length, [...deleted, ...failed].sort()]).toEqual([2, [...'abcd']]);
    const real = await sent([deletionOf(...'abcd')], ['partial-delete']);
    expect(real.answers[0].match(/(?<=<Error><Key>)./g)).toEqual(failed);
    const rest = deletionOf(...deleted).replace(/(?<=\n)[\w-]+: +/g, (name) => `${name.trim().toLowerCase()} `);
    expect(real.served).toEqual([sumOf(rest)]);
    const single = await sent([deletionOf('a')], ['partial-delete']);
    expect(single).toEqual({ answers: [expect.stringMatching(/200 OK.*<Error><Key>a</)], served: [] });
  });

  it.each([
    ['a real server', { command: ['./echo'], root, ports: [9000], protocol: 's3' }],
    ['a stand-in', STAND_IN],
  ])('gives short and empty pages for %s, unless they are turned off', async (_, store) => {
    const listsWithout = async (...names) => {
      const system = defineSystem({
        services: { idle: join(fixtures, 'store.mjs') },
        clients: { lister: join(fixtures, 'lister.mjs') },
        outside: { store: { ...store, without: [...faultsOf('s3').map(({ kind }) => kind), ...names] } },
        faults: ['process.pause'],
        http: 'portable',
        requireWork: false,
      });
      return (await replay(system, 1)).logs('lister');
    };
    const lists = await listsWithout();
    expect(lists.map((pages) => pages.replaceAll('|', ''))).toEqual(Array(20).fill('abc'));
    expect(lists).toEqual(expect.arrayContaining([expect.stringMatching(/^\|/), expect.stringMatching(/\w\|\w/)]));
    expect(await listsWithout('outside.short-pages')).toEqual(Array(20).fill('abc'));
  });

  it.each([
    [[PUT], { ports: undefined }, 'outside.store.ports: expected the ports'],
    [[PUT], { ports: [9001] }, 'listens on 9000, but not on 9001'],
    [[PUT], { restart: 'always' }, 'is never stopped'],
    [[PUT], { without: ['outside.429'] }, 'store has no fault outside.429'],
    [[PUT], { command: ['./echo', '127.0.0.1'] }, 'refuses connections'],
    [[PUT], { command: ['./echo', '10.9.9.9'] }, /store: its server has exited with 3, after printing: cannot listen/],
    [['PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'], {}, 'other than plain requests of HTTP/1'],
  ])('reports an error in its use (%#)', async (texts, store, message) => {
    await expect(sent(texts, [], store)).rejects.toThrow(message);
  });
});

it.each([
  ['PUT /db/wal/00000000000000000017.sst', { 'if-none-match': '*' }, 'PutObject /db/wal/*.sst if-none-match'],
  ['GET /db/compacted/01JC5W3V9GQ4R.sst', {}, 'GetObject /db/compacted/*.sst'],
  ['PUT /db/seg-17', { 'x-amz-copy-source': 'a' }, 'CopyObject /db/seg-*'],
  ['DELETE /db/beef-17a', {}, 'DeleteObject /db/*'],
  ['POST /db?delete', {}, 'DeleteObjects /db/wal/*.sst'],
  ['GET /db?list-type=2&prefix=manifest%2F', {}, 'ListObjects /db/manifest/'],
  ['POST /db/head?uploadId=7', { 'if-match': '"a"' }, 'CompleteMultipartUpload /db/head if-match'],
])('the class of %s', (line, headers, what) => {
  const [method = '', target] = line.split(' ');
  const { href: url, pathname: path } = new URL(`http://store${target}`);
  const body = '<Delete><Object><Key>wal/017.sst</Key></Object></Delete>';
  expect(classOf({ method, url, path, headers, body }, 's3').what).toBe(what);
});

it.each([
  ['day%3D1/a%20b', 'day=1/a b'],
  ['a%26b%27', 'a&amp;b&#39;'],
  ['%C3%A9%25', '&#xE9;%'],
])('a hold takes the path %s and the key %s of a deletion for one object', (path, key) => {
  const deleted = objectsOf({ path: '/db', body: `<Object><Key>${key}</Key></Object>` }, 'DeleteObjects');
  expect(deleted).toEqual(objectsOf({ path: `/db/${path}` }, 'PutObject'));
});
