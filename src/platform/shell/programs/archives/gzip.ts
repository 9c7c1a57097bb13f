import { crc32, gunzipSync } from 'node:zlib';
import { toBytes, toText } from '../../../../sim/byte-strings.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure, notModelled, WrongUse } from '../../language/leave.ts';
import { noticeWording, printError } from '../../language/notices.ts';
import type { Command, Shell } from '../../language/shell.ts';
import { baseName, everything } from '../files.ts';
import { eachInput, readPath } from '../inputs.ts';
import { library } from '../libraries.ts';
import { keepAttributes } from '../modes.ts';
import { type Options, tool } from '../tool.ts';
import { fromBzip2, toBzip2 } from './bzip2.ts';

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

/** By a fixed release of pako: what Node's zlib makes of bytes differs between releases and processors. */
export function compress(bytes: string, { name = '', modifiedMs = 0, level = 6 } = {}): string {
  const blocks = Buffer.from(
    library('pako').deflateRaw(Buffer.from(bytes, 'latin1'), { level: level as 6, memLevel: 9, legacyHash: true }),
  ).toString('latin1');
  const [flags, time, tail] = name === '' ? ['\0', 0, ''] : [HAS_NAME, modifiedMs / 1_000, `${name}\0`];
  const header = `\x1f\x8b\x08${flags}${littleEndian(time, 4)}${level === 9 ? '\x02' : level === 1 ? '\x04' : '\0'}\x03${tail}`;
  const sum = crc32(Buffer.from(bytes, 'latin1'));
  return header + blocks + littleEndian(sum, 4) + littleEndian(bytes.length, 4);
}

/** @throws Failure when the bytes are not gzip's */
export function expand(bytes: string): string {
  try {
    return gunzipSync(Buffer.from(bytes, 'latin1')).toString('latin1');
  } catch (error) {
    if (bytes.startsWith('\x1f\x8b') && String(error).includes('header check'))
      throw notModelled('garbage behind compressed data');
    throw new Failure(bytes.startsWith('\x1f\x8b') ? 'unexpected end of file' : 'not in gzip format');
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

interface Codec {
  readonly name: string;
  readonly suffix: string;
  readonly compress: typeof compress;
  readonly expand: typeof expand;
}

const GZIP: Codec = { name: 'gzip', suffix: '.gz', compress, expand };
const BZIP2: Codec = { name: 'bzip2', suffix: '.bz2', compress: toBzip2, expand: fromBzip2 };

/** gzip first thinks of ending a block after so many symbols, which take about a byte each. */
const ONE_BLOCK_BYTES = 4_096;

/** Hands compressed bytes on, and says so where the real tool's would have another size. */
export function withSizeNotice(shell: Shell, packed: string): string {
  if (packed.startsWith('BZh')) shell.notice('firedrill: bzip2 packs less tightly here, so sizes and digests differ');
  else if (packed.startsWith('\x1f\x8b') && packed.length > ONE_BLOCK_BYTES)
    shell.notice('firedrill: gzip may choose other blocks here, so sizes and digests may differ');
  return packed;
}

function plainPath(path: string, bytes: string, options: Options, codec = GZIP): string {
  if (options.last('nN') === 'N' && nameIn(bytes) !== '')
    return path.replace(/[^/]*$/, () => baseName(toText(nameIn(bytes))));
  const suffix = options.text('S') ?? codec.suffix;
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

function* convert(shell: Shell, codec: Codec, path: string, options: Options): Steps<void> {
  const expands = options.has('d', 't');
  const bytes = yield* shell.readAll();
  const full = shell.path(path);
  const node = path === '-' ? null : shell.tree.find(full);
  const settings = {
    name: nameFor(path, options),
    modifiedMs: node?.modifiedMs ?? 0,
    level: Number(options.last('123456789') || 6),
  };
  if (node === null || options.has('c', 't')) {
    const unpack = codec === GZIP && options.has('f') ? plainBytes : codec.expand;
    const result = expands ? unpack(bytes) : withSizeNotice(shell, codec.compress(bytes, settings));
    return yield* shell.write(1, options.has('t') ? '' : result);
  }
  const suffix = options.text('S') ?? codec.suffix;
  if (!options.has('f') && shell.tree.find(full, false)?.kind === 'link')
    throw new Failure('Too many levels of symbolic links');
  if (!options.has('f') && node.links > 1) throw new Failure('has other links -- file ignored', 2);
  if (!expands && !options.has('f') && (path.endsWith(suffix) || path.endsWith('.tgz'))) return;
  if (expands && !path.endsWith(suffix) && !path.endsWith('.tgz')) throw new Failure('unknown suffix -- ignored', 2);
  const target = expands ? plainPath(full, bytes, options, codec) : full + suffix;
  if (shell.tree.find(target) !== null && !options.has('f'))
    throw new Failure(`${baseName(target)} already exists; not overwritten`, codec === GZIP ? 2 : 1);
  keepAttributes(
    node,
    shell.tree.write(target, expands ? codec.expand(bytes) : withSizeNotice(shell, codec.compress(bytes, settings))),
  );
  if (!options.has('k')) shell.tree.remove(full);
}

const packer = (codec: Codec, ...always: readonly string[]): Command =>
  tool(
    {
      ...SPEC,
      ...(codec === BZIP2 && { letters: 'cdfkqvtz123456789' }),
      name: codec.name,
      spell: (args) => [...always, ...args],
    },
    function* (shell, options, paths) {
      if (options.has('v')) noticeWording(shell, codec.name);
      if (options.has('l')) return yield* list(shell, options, paths.length === 0 ? ['-'] : paths);
      const below = (path: string): string[] =>
        [...everything(path, shell.tree.get(shell.path(path)))]
          .filter(([, node]) => node.kind === 'file')
          .map(([each]) => each);
      const kindOf = (path: string): string | undefined => shell.tree.find(shell.path(path))?.kind;
      const folders = options.has('r') ? [] : paths.filter((path) => kindOf(path) === 'folder');
      for (const path of folders) yield* printError(shell, `${codec.name}: ${path} is a directory -- ignored`);
      const warned = folders.length > 0 ? 2 : 0;
      const found = (options.has('r') ? paths.flatMap(below) : paths.filter((path) => !folders.includes(path))).map(
        (path) => (options.has('d', 't') && !kindOf(path) && kindOf(`${path}.gz`) ? `${path}.gz` : path),
      );
      if (found.length === 0 && paths.length > 0) return warned;
      const status = yield* eachInput(shell, codec.name, found, function* (path) {
        try {
          return yield* convert(shell, codec, path, options);
        } catch (error) {
          if (!(error instanceof Failure) || error instanceof WrongUse) throw error;
          yield* printError(
            shell,
            `${error.code === 1 ? '\n' : ''}${codec.name}: ${path === '-' ? 'stdin' : path}: ${error.message}`,
          );
          return error.code;
        }
      });
      return status || warned;
    },
  );

export const gzip = packer(GZIP);
export const gunzip = packer(GZIP, '-d');
export const zcat = packer(GZIP, '-dc');
export const bzip2 = packer(BZIP2);
export const bunzip2 = packer(BZIP2, '-d');
export const bzcat = packer(BZIP2, '-dc');
