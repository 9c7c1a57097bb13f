/** Images with one program and no shell: their hashes, bundles, attestations, coverage and stacks. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { everyNth, REPETITION } from '../../support/sweep.ts';
import { explanationOf, projectOf } from '../linux/code/kit.ts';
import { IDLE, needs } from '../linux/kit.ts';
import {
  digestOf,
  dockerArchiveOf,
  FIXTURES,
  type ImageParts,
  layerOf,
  tarOf,
  workFolder,
  writeLayout,
} from './kit.ts';

const LOADER = 'lib/ld-musl-x86_64.so.1';
const root = workFolder();
const layout = join(root, 'layout');
let onMusl: ImageParts;
/** Debian's musl has no tables for unwinding stacks. */
let onGlibc: ImageParts;

function imageWith(compiler: string, libraries: readonly string[]): ImageParts {
  execFileSync(compiler, ['-g', '-w', '-o', join(root, 'counter'), join(FIXTURES, 'counter.c')]);
  const files = Object.fromEntries(libraries.map((path) => [path, readFileSync(`/${path}`)]));
  const layer = layerOf({ ...files, 'bin/counter': readFileSync(join(root, 'counter')) });
  return { layers: [layer], config: { Entrypoint: ['counter'], Cmd: ['sync'], User: '65532', WorkingDir: '/data' } };
}

if (needs('musl-gcc'))
  beforeAll(() => {
    onGlibc = imageWith('cc', ['lib64/ld-linux-x86-64.so.2', 'lib/x86_64-linux-gnu/libc.so.6']);
    onMusl = imageWith('musl-gcc', [LOADER]);
    writeLayout(layout, onMusl);
  });

const definitionOf = (db: { image: string }) => ({
  services: { db },
  faults: ['host.power-loss'] as const,
  durationMs: 300,
});
const run = (image: string) => replay(defineSystem({ root, ...definitionOf({ image }) }), 2);
const withLayer = (files: Parameters<typeof layerOf>[0], base = onMusl): ImageParts => ({
  ...base,
  layers: [...base.layers, layerOf(files)],
});

it('the three formats give one hash, wherever they are unpacked', async () => {
  writeFileSync(join(root, 'oci.tar'), tarOf(layout, '.'));
  writeFileSync(join(root, 'docker.tar'), dockerArchiveOf(onMusl));
  const first = await run(layout);
  expect(first.logs('db')[0]).toBe('counter /bin/counter pid=1 uid=65532 local=7 lookup=0');
  for (const name of ['oci.tar', 'docker.tar']) {
    vi.stubEnv('FIREDRILL_CACHE', join(root, `a cache for ${name}`));
    expect((await run(name)).hash).toBe(first.hash);
  }
});

it("never takes the machine's loader for that of the image", async () => {
  const without = writeLayout(join(root, 'without'), withLayer({ '.wh.lib': '' }));
  await expect(run(without)).rejects.toThrow('is not in its image');
  const dynamic = writeLayout(join(root, 'dynamic'), withLayer({ [LOADER]: { link: '/bin/counter' } }));
  await expect(run(dynamic)).rejects.toThrow('neither a binary');
});

it('an entrypoint of one empty word is none, as in Docker', async () => {
  const db = { image: layout, entrypoint: [''], command: ['counter', 'sync'] };
  const { logs } = await replay(defineSystem({ root, ...definitionOf(db) }), 2);
  expect(logs('db')[0]).toContain('counter /bin/counter');
});

it('a program that hangs shows its stack', REPETITION, async () => {
  const clients = { db: { image: writeLayout(join(root, 'glibc'), onGlibc) } };
  const system = defineSystem({ root, services: { idle: IDLE }, clients, faults: [], timeoutMs: 1_000 });
  expect(await explanationOf(system)).toMatch(/in main \(\S*counter\.c:\d+\)/);
});

it('a bundle names the image, and a replay says when the image is another', async () => {
  const db = { image: 'image.tar', command: [] };
  const folder = projectOf(definitionOf(db));
  writeFileSync(join(folder, 'image.tar'), dockerArchiveOf(onGlibc));
  const found = await inProcess(folder, 'explore', '--reports', 'reports', '--jobs', '1', '--shrink-for', '1s');
  expect([found.code, found.out], found.err).toEqual([1, expect.stringContaining('db crashed with SIGABRT')]);
  writeFileSync(join(folder, 'image.tar'), dockerArchiveOf(withLayer({ unread: '' }, onGlibc)));
  const { environmentChanges } = JSON.parse((await inProcess(folder, 'replay', '--json')).out);
  expect(environmentChanges).toEqual([
    expect.stringMatching(`the image of db differs .* it was ${digestOf(onGlibc).slice(0, 19)}`),
  ]);
});

it('--exec runs a program of an image without a shell, as its user', REPETITION, () => {
  const strikes = [{ fault: 'host.power-loss', host: 'db', atMs: 200 }];
  const db = { image: writeLayout(join(root, 'glibc'), onGlibc), command: [] };
  const folder = projectOf({ ...definitionOf(db), faults: [], strikes });
  firedrillIn(folder, 'explore', '--reports', 'reports', '--jobs', '1', '--shrink-for', '1ms');
  const exec = (line: string) => firedrillIn(folder, 'replay', '--node', 'db', '--until', '100ms', '--exec', line);
  const { out, err } = exec('counter "a | b"');
  expect(out, err).toMatch(/counter \/bin\/counter pid=\d{4} uid=65532/);
  expect(exec('ls')).toMatchObject({ code: 64, err: expect.stringContaining('is not in its image') });
  expect(exec('counter | counter')).toMatchObject({ code: 64, err: expect.stringContaining('has no /bin/sh') });
});

it('an attestation names the image, and holds for no other', async () => {
  const policy = 'version: 1\nname: test\nrandom: {seeds: 2}\ncoverage: {functions: [count_start]}\n';
  const folder = projectOf(definitionOf({ image: 'image.tar' }), { 'policy.yaml': policy });
  const gateOn = (archive: Buffer, ...words: string[]) => {
    writeFileSync(join(folder, 'image.tar'), archive);
    return inProcess(folder, 'gate', ...words);
  };
  const { code, out, err } = await gateOn(
    dockerArchiveOf(onGlibc),
    '--verbose',
    '--policy',
    'policy.yaml',
    '--jobs',
    '1',
  );
  expect([code, out], err).toEqual([0, expect.stringMatching(/reached 3 of 4 functions .* of \/bin\/counter/)]);
  const attestation = globSync(join(folder, 'reports/**/attestation.json'))[0]!;
  const [build] = JSON.parse(readFileSync(attestation, 'utf8')).builds;
  expect([build.parts['the image of db'], build.files]).toEqual([digestOf(onGlibc), { db: {} }]);
  expect((await gateOn(tarOf(writeLayout(join(root, 'glibc'), onGlibc), '.'), '--verify', attestation)).code).toBe(0);
  const other = await gateOn(dockerArchiveOf(withLayer({ unread: '' }, onGlibc)), '--verify', attestation);
  expect([other.code, other.out]).toEqual([1, expect.stringContaining('the image of db: changed')]);
});

it.each(
  everyNth(2, [
    [{}, '/data on db: changed'],
    [{ other: '' }, '/data/starts on db: new'],
  ]),
)('an attestation does not hold once a mounted folder has a file that was looked for (%#)', async (files, change) => {
  const source = scratch(files);
  const db = { image: layout, volumes: [{ target: '/data', source }] };
  const folder = projectOf(definitionOf(db), { 'policy.yaml': 'version: 1\nname: test\nrandom: {seeds: 2}\n' });
  expect((await inProcess(folder, 'gate', '--policy', 'policy.yaml', '--jobs', '1')).code).toBe(0);
  const verify = () => inProcess(folder, 'gate', '--verify', 'reports/gate/attestation.json');
  expect(await verify()).toMatchObject({ code: 0 });
  writeFileSync(join(source, 'starts'), '');
  expect(await verify()).toMatchObject({ code: 1, out: expect.stringContaining(change) });
});

describe('images of umoci and skopeo', REPETITION, () => {
  needs('umoci', 'skopeo');

  it('give one hash', async () => {
    const umoci = (...words: string[]) => execFileSync('umoci', words, { cwd: root });
    umoci('init', '--layout', 'made');
    umoci('new', '--image', 'made:v1');
    umoci('insert', '--image', 'made:v1', join(root, 'counter'), '/bin/counter');
    umoci('insert', '--image', 'made:v1', '/lib/x86_64-linux-musl/libc.so', `/${LOADER}`);
    umoci('config', '--image', 'made:v1', '--config.entrypoint=counter', '--config.cmd=sync');
    const { hash } = await run('./made');
    for (const format of ['docker-archive', 'oci-archive']) {
      execFileSync('skopeo', ['copy', 'oci:made:v1', `${format}:${format}.tar`], { cwd: root });
      expect((await run(`${format}.tar`)).hash).toBe(hash);
    }
  });
});
