import { crc32, gunzipSync } from 'node:zlib';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import type { Command, Shell } from '../language/shell.ts';
import { toBytes, toText } from '../text/bytes.ts';
import { baseName, everything } from './files.ts';
import { readPath } from './inputs.ts';
import { type Options, tool } from './tool.ts';

/** What a stored block of DEFLATE holds at most. */
const BLOCK_BYTES = 65_535;

/** The flag of a header behind whose fixed part stands the name of the file. */
const HAS_NAME = '\x08';
const HEADER_BYTES = 10;
const TRAILER_BYTES = 8;

const nameIn = (bytes: string): string =>
  bytes[3] === HAS_NAME ? bytes.slice(HEADER_BYTES, bytes.indexOf('\0', HEADER_BYTES)) : '';
const nameFor = (path: string, options: Options): string =>
  path === '-' || options.last('nN') === 'n' ? '' : toBytes(baseName(path));

const littleEndian = (value: number, bytes: number): string =>
  Array.from({ length: bytes }, (_, index) => String.fromCharCode(Math.floor(value / 256 ** index) & 255)).join('');

/**
 * Bytes in the format of gzip, stored rather than compressed: what zlib makes of them, and so the size of a file, differs
 * from release to release of Node.
 */
export function compress(bytes: string, name = ''): string {
  let blocks = '';
  for (let at = 0; at === 0 || at < bytes.length; at += BLOCK_BYTES) {
    const part = bytes.slice(at, at + BLOCK_BYTES);
    const isLast = at + BLOCK_BYTES >= bytes.length;
    blocks += (isLast ? '\x01' : '\0') + littleEndian(part.length, 2) + littleEndian(~part.length & 0xffff, 2) + part;
  }
  const header = `\x1f\x8b\x08${name === '' ? '\0' : HAS_NAME}\0\0\0\0\0\x03${name === '' ? '' : `${name}\0`}`;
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
  letters: 'cdfklqvtnNrS:123456789',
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
    name: 'N',
    list: 'l',
    'to-stdout': 'c',
    uncompress: 'd',
    test: 't',
    fast: '1',
    best: '9',
  },
};

function plainPath(path: string, bytes: string, options: Options): string {
  if (options.last('nN') === 'N' && nameIn(bytes) !== '')
    return path.replace(/[^/]*$/, () => baseName(toText(nameIn(bytes))));
  const suffix = options.text('S') ?? '.gz';
  return path.endsWith(suffix) ? path.slice(0, -suffix.length) : path.replace(/\.tgz$/, '.tar');
}

function* list(shell: Shell, options: Options, paths: readonly string[]): Steps<number> {
  if (options.has('v', 'r')) throw notModelled('-l with -v or -r');
  const total = { packed: 0, plain: 0, frame: 0 };
  const row = ({ packed, plain, frame }: typeof total, name: string): string => {
    const saved = plain === 0 ? 0 : (100 * (plain - packed + frame)) / plain;
    return `${String(packed).padStart(19)} ${String(plain).padStart(19)} ${saved.toFixed(1).padStart(5)}% ${name}\n`;
  };
  for (const path of paths) {
    const bytes = yield* readPath(shell, path);
    const frame = HEADER_BYTES + TRAILER_BYTES + (nameIn(bytes) === '' ? 0 : nameIn(bytes).length + 1);
    const sizes = { packed: bytes.length, plain: expand(bytes).length, frame };
    if (total.packed === 0 && !options.has('q'))
      yield* shell.print('         compressed        uncompressed  ratio uncompressed_name\n');
    yield* shell.print(row(sizes, path === '-' ? 'stdout' : plainPath(path, bytes, options)));
    Object.assign(total, { packed: total.packed + sizes.packed, plain: total.plain + sizes.plain, frame });
  }
  if (paths.length > 1 && !options.has('q')) yield* shell.print(row(total, '(totals)'));
  return 0;
}

function replaceFile(shell: Shell, path: string, expands: boolean, options: Options): void {
  const full = shell.path(path);
  const bytes = shell.tree.read(full);
  const suffix = options.text('S') ?? '.gz';
  if (!expands && path.endsWith(suffix)) return;
  if (expands && !path.endsWith(suffix) && !path.endsWith('.tgz'))
    throw new Failure(`${path}: unknown suffix -- ignored`, 2);
  const target = expands ? plainPath(full, bytes, options) : full + suffix;
  if (shell.tree.find(target) !== null && !options.has('f'))
    throw new Failure(`${target} already exists; not overwritten`, 2);
  const { mode, modifiedMs } = shell.tree.get(full);
  Object.assign(shell.tree.write(target, expands ? expand(bytes) : compress(bytes, nameFor(path, options))), {
    mode,
    modifiedMs,
  });
  if (!options.has('k')) shell.tree.remove(full);
}

const packer = (name: string, always: string): Command =>
  tool({ ...SPEC, name }, function* (shell, options, paths) {
    if (options.has('l')) return yield* list(shell, options, paths.length === 0 ? ['-'] : paths);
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
      const result = !expands
        ? compress(bytes, nameFor(path, options))
        : options.has('f')
          ? plainBytes(bytes)
          : expand(bytes);
      if (!options.has('t')) yield* shell.write(1, result);
    }
    return 0;
  });

export const gzip = packer('gzip', '');
export const gunzip = packer('gunzip', 'd');
export const zcat = packer('zcat', 'dc');
