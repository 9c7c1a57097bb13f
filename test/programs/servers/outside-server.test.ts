import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { classOf } from '../../../src/programs/servers/outside/classes.ts';
import { needsPrograms } from '../../support/programs.ts';
import { layerOf, writeLayout } from '../containers/kit.ts';

const fixtures = join(import.meta.dirname, '../../fixtures/object-store');
const root = mkdtempSync(join(tmpdir(), 'firedrill-outside-'));
afterAll(() => rmSync(root, { recursive: true }));

const request = (line, fields = '', body = '') =>
  `${line} HTTP/1.1\r\nHost: store:9000\r\nAuthorization:  Signed a=b\r\n${fields}Content-Length: ${body.length}\r\n\r\n${body}`;
const PUT = request('PUT /log/wal/0001.sst', 'If-None-Match: *\r\n', 'data');
const sumOf = (text) =>
  `${[...Buffer.from(text)].reduce((sum, byte) => (sum * 31 + byte) % 1_000_003, 0)}`.padStart(7, '0');

async function sent(texts: string[], faults: string[] = [], store: object = {}) {
  const system = defineSystem({
    services: { idle: join(fixtures, 'store.mjs') },
    clients: { sender: { entry: join(fixtures, 'sender.mjs'), args: texts } },
    outside: { store: { command: ['./echo'], root, ports: [9000], protocol: 's3', ...store } },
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
