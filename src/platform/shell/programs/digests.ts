import { createHash } from 'node:crypto';
import { toBytes, toText } from '../../../sim/byte-strings.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import type { Shell } from '../language/shell.ts';
import { eachInput, readPath } from './inputs.ts';
import { type Options, tool } from './tool.ts';

function digest(algorithm: string, bytes: string): string {
  return createHash(algorithm).update(bytes, 'latin1').digest('hex');
}

/** `md5sum`, `sha256sum` ... with `-c`. */
const sum = (name: string, algorithm: string) =>
  tool(
    {
      name,
      usage: '[OPTION]... [FILE]...',
      letters: 'cbtw',
      names: {
        check: 'c',
        binary: 'b',
        text: 't',
        warn: 'w',
        quiet: 'quiet',
        status: 'status',
        strict: 'strict',
        'ignore-missing': 'missing',
      },
    },
    (shell, options, paths) => {
      if (options.has('c')) return check(shell, name, algorithm, paths, options);
      if (options.has('quiet', 'status', 'strict', 'missing', 'w'))
        throw new Failure('this option is meaningful only when verifying checksums');
      return eachInput(shell, name, paths, function* (path) {
        if (/[\\\n]/.test(path)) mayDiffer(shell, `how ${name} escapes a name`);
        yield* shell.print(`${digest(algorithm, yield* shell.readAll())} ${options.has('b') ? '*' : ' '}${path}\n`);
      });
    },
  );

function* check(
  shell: Shell,
  name: string,
  algorithm: string,
  paths: readonly string[],
  options: Options,
): Steps<number> {
  const [quiet, silent] = [options.has('quiet', 'status'), options.has('status')];
  const form = new RegExp(`^([\\da-f]{${digest(algorithm, '').length}}) [ *]?(.+)$`, 'i');
  let wrong = 0;
  let missing = 0;
  const status = yield* eachInput(shell, name, paths, function* (list) {
    const lines = (toText(yield* shell.readAll()).match(/^[^#\n].*/gm) ?? []).map((line) => form.exec(line));
    const proper = lines.filter((found) => found !== null);
    if (proper.length === 0) throw new Failure(`${list}: no properly formatted checksum lines found`);
    if (options.has('strict') && proper.length < lines.length) throw notModelled('--strict with a malformed line');
    const wanted = proper.filter(
      ([, , path = '']) => !options.has('missing') || shell.tree.find(shell.path(path)) !== null,
    );
    if (wanted.length === 0) throw new Failure(`${list}: no file was verified`);
    for (const found of wanted) {
      const [, expected, path = ''] = found;
      if (path === '-') throw notModelled('a check of the standard input');
      const node = shell.tree.find(shell.path(path));
      const matches = node?.kind === 'file' && digest(algorithm, node.read()) === expected?.toLowerCase();
      if (node === null) {
        missing++;
        yield* printError(shell, `${name}: ${path}: No such file or directory`);
      } else if (!matches) wrong++;
      if (!silent && !(quiet && matches)) {
        yield* shell.print(`${path}: ${matches ? 'OK' : node === null ? 'FAILED open or read' : 'FAILED'}\n`);
      }
    }
  });
  const plural = (count: number, one: string, many: string): string => `${count} ${count === 1 ? one : many}`;
  if (missing > 0)
    yield* printError(shell, `${name}: WARNING: ${plural(missing, 'listed file', 'listed files')} could not be read`);
  if (wrong > 0)
    yield* printError(
      shell,
      `${name}: WARNING: ${plural(wrong, 'computed checksum', 'computed checksums')} did NOT match`,
    );
  return wrong + missing > 0 ? 1 : status;
}

export const md5sum = sum('md5sum', 'md5');
export const sha1sum = sum('sha1sum', 'sha1');
export const sha256sum = sum('sha256sum', 'sha256');
export const sha512sum = sum('sha512sum', 'sha512');

export const base64 = tool(
  {
    name: 'base64',
    most: 1,
    counts: 'w',
    usage: '[OPTION]... [FILE]',
    letters: 'dw:i',
    names: { decode: 'd', wrap: 'w', 'ignore-garbage': 'i' },
  },
  function* (shell, options, [path = '-']) {
    const bytes = yield* readPath(shell, path);
    if (options.has('d')) {
      const compact = bytes.replace(options.has('i') ? /[^A-Za-z\d+/=]/g : /\n/g, '');
      // What stands before a mistake is printed.
      const groups = compact.match(/[A-Za-z\d+/]{4}|[A-Za-z\d+/]{3}=?|[A-Za-z\d+/]{2}(?:==)?/gy) ?? [];
      yield* shell.write(1, groups.map((group) => atob(group)).join(''));
      if (4 * groups.length !== compact.length || groups.join('') !== compact) throw new Failure('invalid input');
      return 0;
    }
    const width = Number(options.text('w') ?? 76);
    const text = btoa(bytes);
    const rows = width === 0 ? text : text.replace(new RegExp(`.{1,${width}}`, 'g'), '$&\n');
    yield* shell.write(1, toBytes(rows));
    return 0;
  },
);
