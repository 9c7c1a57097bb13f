import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ContainerImage } from '../../../src/programs/containers/images/image.ts';
import { loadImage } from '../../../src/programs/containers/images/load.ts';
import { sourceOf } from '../../../src/programs/containers/images/source.ts';
import { scratch } from '../../support/scratch.ts';
import { needs } from '../linux/kit.ts';
import { digestOf, dockerArchiveOf, type ImageParts, layerOf, tarOf, writeLayout } from './kit.ts';

needs('tar');

const load = (name: string, cache = scratch()) => loadImage(sourceOf(name, '/nowhere'), cache);
const layoutOf = (...images: ImageParts[]): string => writeLayout(scratch(), ...images);
const fileOf = (bytes: Buffer | string): string => join(scratch({ 'image.tar': bytes }), 'image.tar');
const plain = (text = 'contents '.repeat(200)): ImageParts => ({ layers: [layerOf({ 'bin/tool': text })] });

function textsOf({ files, folder }: ContainerImage): Record<string, string> {
  const regular = [...files].filter(([, { stored }]) => stored);
  return Object.fromEntries(
    regular.map(([path, { stored }]) => [path, fs.readFileSync(join(folder, stored!), 'utf8')]),
  );
}

function changed(bytes: Buffer, from: string, to: string): Buffer {
  return Buffer.from(bytes.toString('latin1').replace(from, to), 'latin1');
}

it('applies whiteouts, links and replacements, alike in every format', async () => {
  const long = `deep/${'name'.repeat(40)}`;
  const layers = [
    layerOf({ 'gone/a': '1', 'opaque/old': '2', 'usr/bin/a': '3', twin: { hardLink: 'usr/bin/a' }, 'folder/a': '4' }),
    layerOf({ bin: { link: 'usr/bin' }, 'opaque/new': '5', 'opaque/.wh..wh..opq': '', '.wh.gone': '', folder: '6' }),
    Buffer.alloc(1_024),
    layerOf({ 'bin/a': '7', [long]: '' }, '--format=pax', '--owner=3000000', '--mode=4750'),
  ];
  const sources = [
    layoutOf({ layers, pack: zstdCompressSync }),
    fileOf(tarOf(layoutOf({ layers, pack: gzipSync }), '.')),
    fileOf(gzipSync(dockerArchiveOf({ layers }))),
  ];
  for (const source of sources) {
    const image = await load(source);
    expect(textsOf(image)).toEqual({
      '/opaque/new': '5',
      '/twin': '3',
      '/usr/bin/a': '7',
      '/folder': '6',
      [`/${long}`]: '',
    });
    expect(image.files.get('/usr/bin/a')).toMatchObject({ uid: 3_000_000, mode: 0o4750 });
    expect(image.digest).toBe(digestOf({ layers }));
  }
});

it('applies a whiteout below a link, unless its layer replaces the link', async () => {
  const layers = [
    layerOf({
      'usr/bin/a': '1',
      'usr/bin/b': '2',
      'usr/lib/c': '3',
      bin: { link: 'usr/bin' },
      lib: { link: '/usr/lib' },
    }),
    layerOf({ 'bin/.wh.a': '', 'lib/': '', 'lib/.wh..wh..opq': '' }),
  ];
  expect(textsOf(await load(layoutOf({ layers })))).toEqual({ '/usr/bin/b': '2', '/usr/lib/c': '3' });
});

it('reads all frames of a zstd layer, and skips the skippable ones', async () => {
  const skippable = Buffer.from('5a2a4d180400000001020304', 'hex');
  const text = 'x'.repeat(400_000);
  const frames = (tar: Buffer): Buffer[] => [
    skippable,
    zstdCompressSync(tar.subarray(0, 700)),
    skippable,
    zstdCompressSync(tar.subarray(700)),
  ];
  const packed = (change: (all: Buffer) => Buffer) =>
    load(layoutOf({ ...plain(text), pack: (tar) => change(Buffer.concat(frames(tar))) }));
  expect(textsOf(await packed((all) => Buffer.concat([all, skippable])))).toEqual({ '/bin/tool': text });
  await expect(packed((all) => all.subarray(0, -2))).rejects.toThrow('layer 1 is cut off');
  await expect(packed((all) => Buffer.concat([all, Buffer.from('rubbish')]))).rejects.toThrow('cannot be decompressed');
});

describe('an image for several platforms', () => {
  const images = [plain('v3'), plain('plain'), { ...plain('arm'), architecture: 'arm64' }];
  const platforms = [{ architecture: 'amd64', variant: 'v3' }, { architecture: 'amd64' }, { architecture: 'arm64' }];
  const blobOf = ({ digest }: { digest: string }): string => `blobs/${digest.replace(':', '/')}`;

  it.each([undefined, 0, 2])('gives the plain amd64, whichever manifest.json names (%s)', async (named) => {
    const folder = layoutOf(...images);
    const read = (name: string) => JSON.parse(fs.readFileSync(join(folder, name), 'utf8'));
    const manifests = read('index.json').manifests.map((each: object, at: number) => ({
      ...each,
      platform: { os: 'linux', ...platforms[at] },
    }));
    fs.writeFileSync(join(folder, 'index.json'), JSON.stringify({ manifests }));
    if (named !== undefined) {
      const { config, layers } = read(blobOf(manifests[named]));
      fs.writeFileSync(
        join(folder, 'manifest.json'),
        JSON.stringify([{ Config: blobOf(config), Layers: layers.map(blobOf) }]),
      );
    }
    expect(textsOf(await load(fileOf(tarOf(folder, '.'))))).toEqual({ '/bin/tool': 'plain' });
  });
});

it.each([5, 1_464])('reads a layer that ends right after a file of %i bytes', async (size) => {
  const text = 'x'.repeat(size);
  const layers = [layerOf({ last: text }).subarray(0, 512 + size)];
  expect(textsOf(await load(layoutOf({ layers })))).toEqual({ '/last': text });
});

it('keeps the names and links of an archive away from real paths', async () => {
  const outside = scratch({ kept: 'real' });
  const renamed = (name: string) => ['--absolute-names', `--transform=s,^a$,${name},`];
  const layers = [
    layerOf({ a: '1' }, ...renamed(`${'../'.repeat(9)}${outside}/one`)),
    layerOf({ a: '2' }, ...renamed(`${outside}/two`)),
    layerOf({ out: { link: outside } }),
    layerOf({ 'out/three': '3', 'out/.wh.kept': '' }),
  ];
  const image = await load(layoutOf({ layers }));
  expect(Object.keys(textsOf(image))).toEqual(['one', 'two', 'three'].map((name) => `${outside}/${name}`));
  expect(fs.readdirSync(outside)).toEqual(['kept']);
  const linked = layerOf({ a: '', b: { hardLink: 'a' } }, '--absolute-names', `--transform=s,^a$,${outside}/kept,RS`);
  await expect(load(layoutOf({ layers: [linked] }))).rejects.toThrow('leads to no file of the image');
  const manifest = layerOf({ 'manifest.json': JSON.stringify([{ Config: 'c' }]), c: { link: `${outside}/kept` } });
  await expect(load(fileOf(manifest))).rejects.toThrow('it lacks the file c');
});

const BAD: [cause: string, make: () => string][] = [
  ['layer 1 has the wrong digest', () => fileOf(changed(dockerArchiveOf(plain()), 'contents', 'Contents'))],
  ['.json has the wrong digest', () => fileOf(changed(dockerArchiveOf(plain()), 'layers', 'Layers'))],
  ['the archive is cut off', () => fileOf(dockerArchiveOf(plain()).subarray(0, 3_000))],
  ['the archive is cut off', () => fileOf(dockerArchiveOf(plain()).subarray(0, 1_024))],
  ['layer 1 is cut off', () => layoutOf({ ...plain(), pack: (layer) => gzipSync(layer).subarray(0, 60) })],
  [
    'layer 1 cannot be decompressed',
    () => layoutOf({ ...plain(), pack: (layer) => gzipSync(layer).fill(255, 10, 40) }),
  ],
  [
    'layer 1 is a damaged tar file',
    () => layoutOf({ layers: [changed(layerOf({ first: '1', second: '2' }), 'second', 'Second')] }),
  ],
  ['the archive is not a tar file', () => fileOf('text\n'.repeat(300))],
  ['the archive is not a tar file', () => fileOf('')],
  ['not of docker export', () => fileOf(plain().layers[0]!)],
  ['manifest.json is not JSON', () => fileOf(layerOf({ 'manifest.json': '[' }))],
  ['expected a SHA-256 digest', () => scratch({ 'index.json': '{"manifests":[{"digest":"sha256:../x"}]}' })],
  ['the architecture linux/arm64', () => layoutOf({ ...plain(), architecture: 'arm64' })],
  ['the limit of 256 layers', () => layoutOf({ layers: Array(257).fill(Buffer.alloc(1_024)) })],
  [
    'the limit of 16 GiB',
    () => layoutOf({ layers: [layerOf({ a: '' }, '--format=pax', `--pax-option=size:=${2 ** 35}`)] }),
  ],
  [
    'the limit of 4096 bytes',
    () => layoutOf({ layers: [layerOf({ a: '' }, `--transform=s,a,${'a/'.repeat(3_000)}a,`)] }),
  ],
  ['form a loop', () => layoutOf({ layers: [layerOf({ a: { link: 'a' } }), layerOf({ 'a/b': '' })] })],
  ['it holds several images', () => layoutOf(plain('1'), plain('2'))],
  ['no such file or folder', () => join(scratch(), 'missing.tar')],
];

it.each(BAD)('says that %s, and keeps nothing', async (cause, make) => {
  const cache = scratch();
  await expect(load(make(), cache)).rejects.toMatchObject({
    code: 'bad-input',
    message: expect.stringContaining(cause),
  });
  expect(fs.globSync('*/*', { cwd: cache })).toEqual([]);
});

it('chooses an image by its tag and platform', async () => {
  const layout = layoutOf(
    plain('1'),
    { ...plain('arm'), tag: 'v2', architecture: 'arm64' },
    { ...plain('2'), tag: 'v2' },
  );
  expect(textsOf(await load(`${layout}#v2`))).toEqual({ '/bin/tool': '2' });
  await expect(load(`${layout}#v3`)).rejects.toThrow('its tags: latest, v2');
});

it('prefers the whole tag to the end of another', async () => {
  const layout = layoutOf({ ...plain('1'), tag: 'old/store:1' }, { ...plain('2'), tag: 'store:1' });
  expect(textsOf(await load(`${layout}#store:1`))).toEqual({ '/bin/tool': '2' });
});

it('unpacks again when the archive or the store has changed', async () => {
  const cache = scratch();
  const archive = fileOf(dockerArchiveOf(plain('old')));
  const { folder, files } = await load(archive, cache);
  const stored = join(folder, files.get('/bin/tool')!.stored!);
  fs.rmSync(stored);
  fs.writeFileSync(stored, 'bad');
  expect(textsOf(await load(archive, cache))).toEqual({ '/bin/tool': 'old' });
  fs.writeFileSync(archive, dockerArchiveOf(plain('new')));
  expect(textsOf(await load(archive, cache))).toEqual({ '/bin/tool': 'new' });
});

describe('a name', () => {
  const ENGINE =
    'case $1 in image) /bin/cat id;; pull) echo 1 >id;; save) /bin/sleep 0.3; /bin/cp image.tar "$3";; esac';
  const SKOPEO = 'case $1 in inspect) echo {};; copy) /bin/cp image.tar "$(echo "$4" | /usr/bin/cut -d: -f2)";; esac';
  const DOWN = 'echo the daemon is not running >&2; exit 1';

  /** PATH then has nothing but these stand-ins. Returns the function that lists their calls. */
  function withTools(tools: Record<string, string>, files = {}): () => string[] {
    const folder = scratch({ 'image.tar': dockerArchiveOf(plain('named')), calls: '', ...files });
    for (const [name, text] of Object.entries(tools))
      fs.writeFileSync(join(folder, name), `#!/bin/sh\ncd ${folder}; echo ${name} $1 >>calls\n${text}`, {
        mode: 0o755,
      });
    vi.stubEnv('PATH', folder);
    vi.stubEnv('FIREDRILL_IMAGE_IDS', '{}');
    onTestFinished(() => void vi.unstubAllEnvs());
    return () => fs.readFileSync(join(folder, 'calls'), 'utf8').split('\n').slice(0, -1);
  }

  async function loadInChild(cache: string): Promise<string> {
    const module = new URL('../../../src/programs/containers/images/load.ts', import.meta.url);
    const code = `console.log((await (await import('${module}')).loadImage({ name: 'store:1' }, '${cache}')).digest)`;
    return (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', code])).stdout.trim();
  }

  it.each([
    [{ docker: ENGINE }, {}, ['docker image', 'docker pull', 'docker image', 'docker save']],
    [{ docker: DOWN, podman: ENGINE, skopeo: SKOPEO }, { id: '1' }, ['docker image', 'podman image', 'podman save']],
    [{ skopeo: SKOPEO }, {}, ['skopeo inspect', 'skopeo copy']],
  ])('comes from the first tool that has it (%#)', async (tools, files, expected) => {
    const calls = withTools(tools, files);
    expect(textsOf(await load('store:1'))).toEqual({ '/bin/tool': 'named' });
    expect(calls()).toEqual(expected);
  });

  it('is saved once by processes that ask together, and workers keep the answer of their parent', async () => {
    const digest = digestOf(plain('named'));
    const calls = withTools({ docker: ENGINE }, { id: '1' });
    const cache = scratch();
    expect(await Promise.all([cache, cache, cache].map(loadInChild))).toEqual([digest, digest, digest]);
    await load('store:1', cache);
    expect(await loadInChild(cache)).toBe(digest);
    expect(calls().sort()).toEqual([...Array(4).fill('docker image'), 'docker save']);
  });

  it('that no tool can provide is an error with the reason of each', async () => {
    const calls = withTools({ docker: DOWN });
    await expect(load('--help')).rejects.toThrow('not the name of an image');
    expect(calls()).toEqual([]);
    await expect(load('store:1')).rejects.toThrow(/daemon is not running\s+podman is not in PATH\s+skopeo is not/);
  });
});
