/** Builds images with GNU tar, in the three formats. */
import { execFileSync } from 'node:child_process';
import { hash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, vi } from 'vitest';
import { program } from '../../support/programs.ts';

export const FIXTURES = join(import.meta.dirname, '../../fixtures/containers');
/** scripts/check/debian-root.sh makes it. */
export const DEBIAN_ROOT = process.env['FIREDRILL_DEBIAN_ROOT'] ?? 'the folder in FIREDRILL_DEBIAN_ROOT';

type Content = string | Buffer | { readonly link: string } | { readonly hardLink: string };

/** A folder for the images of a test file. They are also unpacked there, and not in the developer's cache. */
export function workFolder(): string {
  const folder = join(tmpdir(), `firedrill-images-${randomUUID()}`);
  beforeAll(() => {
    fs.mkdirSync(folder);
    vi.stubEnv('FIREDRILL_CACHE', join(folder, 'cache'));
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    fs.rmSync(folder, { recursive: true, force: true });
  });
  return folder;
}

export function tarOf(folder: string, ...words: string[]): Buffer {
  const fixed = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--mtime=2024-01-01'];
  return execFileSync('tar', ['-c', '-C', folder, ...fixed, ...words], { maxBuffer: 1 << 30 });
}

/** A name that ends in a slash is a folder. Other folders are only implied. All files are executable. */
export function layerOf(files: Readonly<Record<string, Content>>, ...options: string[]): Buffer {
  const folder = fs.mkdtempSync(join(tmpdir(), 'firedrill-layer-'));
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    fs.mkdirSync(name.endsWith('/') ? path : dirname(path), { recursive: true });
    if (name.endsWith('/')) continue;
    if (typeof content === 'string' || Buffer.isBuffer(content)) fs.writeFileSync(path, content, { mode: 0o755 });
    else if ('link' in content) fs.symlinkSync(content.link, path);
    else fs.linkSync(join(folder, content.hardLink), path);
  }
  const layer = tarOf(folder, '--no-recursion', ...options, ...Object.keys(files));
  fs.rmSync(folder, { recursive: true });
  return layer;
}

export interface ImageParts {
  readonly layers: readonly Buffer[];
  readonly config?: object;
  readonly architecture?: string;
  readonly tag?: string;
  /** Turns a layer into the bytes that are stored. */
  readonly pack?: (layer: Buffer) => Buffer;
}

function configOf({ layers, config = {}, architecture = 'amd64' }: ImageParts): string {
  const rootfs = { type: 'layers', diff_ids: layers.map((layer) => `sha256:${hash('sha256', layer)}`) };
  return JSON.stringify({ os: 'linux', architecture, config, rootfs });
}

export const digestOf = (image: ImageParts): string => `sha256:${hash('sha256', configOf(image))}`;

export function writeLayout(folder: string, ...images: ImageParts[]): string {
  fs.mkdirSync(join(folder, 'blobs/sha256'), { recursive: true });
  const blob = (type: string, content: string | Buffer): object => {
    const sum = hash('sha256', content);
    fs.writeFileSync(join(folder, 'blobs/sha256', sum), content);
    return { mediaType: `application/vnd.oci.image.${type}`, digest: `sha256:${sum}`, size: content.length };
  };
  const manifests = images.map((image) => {
    const layers = image.layers.map((layer) => blob('layer.v1.tar', image.pack?.(layer) ?? layer));
    const manifest = { schemaVersion: 2, config: blob('config.v1+json', configOf(image)), layers };
    const annotations = { 'org.opencontainers.image.ref.name': image.tag ?? 'latest' };
    return { ...blob('manifest.v1+json', JSON.stringify(manifest)), annotations };
  });
  fs.writeFileSync(join(folder, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests }));
  fs.writeFileSync(join(folder, 'oci-layout'), '{"imageLayoutVersion":"1.0.0"}');
  return folder;
}

/** The older form of `docker save`. It names each layer through a link, as it does for a repeated one. */
export function dockerArchiveOf(image: ImageParts): Buffer {
  const config = `${hash('sha256', configOf(image))}.json`;
  const files: Record<string, Content> = { [config]: configOf(image) };
  for (const [at, layer] of image.layers.entries()) {
    files[`${at}.tar`] = layer;
    files[`${at}/layer.tar`] = { link: `../${at}.tar` };
  }
  const layers = image.layers.map((_, at) => `${at}/layer.tar`);
  return layerOf({ ...files, 'manifest.json': JSON.stringify([{ Config: config, RepoTags: null, Layers: layers }]) });
}

const printed = (line: string): string => execFileSync('sh', ['-c', line], { encoding: 'utf8' }).trim();

/** A shell and the usual tools in one small program. */
export function busyboxImage(more: Readonly<Record<string, Content>> = {}): ImageParts {
  const tools = printed(`${program('busybox')} --list`)
    .split('\n')
    .filter((name) => name !== 'busybox');
  const files = {
    ...programFiles('busybox'),
    ...Object.fromEntries(tools.map((name) => [`bin/${name}`, { link: 'busybox' }])),
    'tmp/': '',
  };
  return { layers: [layerOf({ ...files, ...more })], config: { Env: ['FROM_IMAGE=yes'] } };
}

/** Debian 13, with a user `store` and an entrypoint that drops to it. */
export function debianImage(): ImageParts {
  const own = layerOf({
    'etc/passwd': 'root:x:0:0:root:/root:/bin/bash\nstore:x:999:999::/home/store:/bin/sh\n',
    'etc/group': 'root:x:0:\nstore:x:999:\nstaff:x:50:store\n',
    'var/run': { link: '/run' },
    'entrypoint.sh': fs.readFileSync(join(FIXTURES, 'entrypoint.sh')),
  });
  const config = {
    Entrypoint: ['tini', '--', '/entrypoint.sh'],
    Cmd: ['etcd'],
    Env: ['FROM_IMAGE=yes'],
    WorkingDir: '/srv',
  };
  return { layers: [tarOf(DEBIAN_ROOT, '.'), own], config };
}

/** A new authority, and a key and a certificate that it has signed. */
export function certificates(): { ca: string; key: string; crt: string } {
  const request = `${program('openssl')} req -x509 -newkey rsa:2048 -nodes`;
  const cwd = fs.mkdtempSync(join(tmpdir(), 'firedrill-keys-'));
  const script = `${request} -subj /CN=ca -keyout ca.key -out ca
    ${request} -subj /CN=log -addext subjectAltName=DNS:log -CA ca -CAkey ca.key -keyout key -out crt`;
  execFileSync('sh', ['-ec', script], { cwd, stdio: 'pipe' });
  const [ca = '', key = '', crt = ''] = ['ca', 'key', 'crt'].map((name) => fs.readFileSync(join(cwd, name), 'utf8'));
  fs.rmSync(cwd, { recursive: true });
  return { ca, key, crt };
}

/** A program of this machine with its libraries, as files of a layer. */
export function programFiles(name: string): Record<string, Buffer> {
  const file = program(name);
  const libraries = printed(`ldd ${file} 2>&1 || true`).match(/\/\S+(?= \()/g) ?? [];
  return {
    [`bin/${name}`]: fs.readFileSync(file),
    ...Object.fromEntries(libraries.map((path) => [path.slice(1), fs.readFileSync(path)])),
  };
}
