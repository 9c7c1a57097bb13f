import { crc32, gunzipSync } from 'node:zlib';
import { Failure } from '../language/leave.ts';
import type { Command, Shell } from '../language/shell.ts';
import { everything } from './files.ts';
import { readPath } from './inputs.ts';
import { type Options, tool } from './tool.ts';

/** What a stored block of DEFLATE holds at most. */
const BLOCK_BYTES = 65_535;

const littleEndian = (value: number, bytes: number): string =>
  Array.from({ length: bytes }, (_, index) => String.fromCharCode(Math.floor(value / 256 ** index) & 255)).join('');

/**
 * Bytes in the format of gzip, stored rather than compressed: what zlib makes of them, and so the size of a file, differs
 * from release to release of Node.
 */
export function compress(bytes: string): string {
  let blocks = '';
  for (let at = 0; at === 0 || at < bytes.length; at += BLOCK_BYTES) {
    const part = bytes.slice(at, at + BLOCK_BYTES);
    const isLast = at + BLOCK_BYTES >= bytes.length;
    blocks += (isLast ? '\x01' : '\0') + littleEndian(part.length, 2) + littleEndian(~part.length & 0xffff, 2) + part;
  }
  const header = '\x1f\x8b\x08\0\0\0\0\0\0\x03';
  const sum = crc32(Buffer.from(bytes, 'latin1'));
  return header + blocks + littleEndian(sum, 4) + littleEndian(bytes.length, 4);
}

/** @throws Failure when the bytes are not gzip's */
export function expand(bytes: string): string {
  try {
    return gunzipSync(Buffer.from(bytes, 'latin1')).toString('latin1');
  } catch {
    throw new Failure('not in gzip format');
  }
}

/** What is in a file, whether or not it is compressed. */
export function plainBytes(bytes: string): string {
  return bytes.startsWith('\x1f\x8b') ? expand(bytes) : bytes;
}

const SPEC = {
  usage: '[OPTION]... [FILE]...',
  letters: 'cdfkqvtnrS:123456789',
  names: {
    stdout: 'c',
    decompress: 'd',
    force: 'f',
    keep: 'k',
    quiet: 'q',
    verbose: 'v',
    suffix: 'S',
    recursive: 'r',
    'no-name': 'n',
    test: 't',
    fast: '1',
    best: '9',
  },
};

function replaceFile(shell: Shell, path: string, expands: boolean, options: Options): void {
  const full = shell.path(path);
  const bytes = shell.tree.read(full);
  const suffix = options.text('S') ?? '.gz';
  if (!expands && path.endsWith(suffix)) return;
  if (expands && !path.endsWith(suffix)) throw new Failure(`${path}: unknown suffix -- ignored`, 2);
  const target = expands ? full.slice(0, -suffix.length) : full + suffix;
  if (shell.tree.find(target) !== null && !options.has('f'))
    throw new Failure(`${target} already exists; not overwritten`, 2);
  const { mode, modifiedMs } = shell.tree.get(full);
  Object.assign(shell.tree.write(target, expands ? expand(bytes) : compress(bytes)), { mode, modifiedMs });
  if (!options.has('k')) shell.tree.remove(full);
}

const packer = (name: string, always: string): Command =>
  tool({ ...SPEC, name }, function* (shell, options, paths) {
    const expands = always.includes('d') || options.has('d', 't');
    const prints = always.includes('c') || options.has('c') || paths.length === 0;
    const below = (path: string): string[] =>
      [...everything(path, shell.tree.get(shell.path(path)))]
        .filter(([, node]) => node.kind === 'file')
        .map(([each]) => each);
    for (const path of paths.length === 0 ? ['-'] : options.has('r') ? paths.flatMap(below) : paths) {
      if (!prints && !options.has('t')) {
        replaceFile(shell, path, expands, options);
        continue;
      }
      const bytes = yield* readPath(shell, path);
      const result = !expands ? compress(bytes) : options.has('f') ? plainBytes(bytes) : expand(bytes);
      if (!options.has('t')) yield* shell.write(1, result);
    }
    return 0;
  });

export const gzip = packer('gzip', '');
export const gunzip = packer('gunzip', 'd');
export const zcat = packer('zcat', 'dc');
