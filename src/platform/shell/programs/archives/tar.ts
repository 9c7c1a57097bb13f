import { toBytes, toText } from '../../../../sim/byte-strings.ts';
import type { TreeNode } from '../../kernel/file-nodes.ts';
import { FileProblem } from '../../kernel/file-problem.ts';
import { absolutePath } from '../../kernel/file-tree.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure, notModelled } from '../../language/leave.ts';
import { mayDiffer, printError } from '../../language/notices.ts';
import type { Shell } from '../../language/shell.ts';
import { formatTime } from '../../text/dates.ts';
import { escapeForRegExp, globSource } from '../../text/patterns.ts';
import { readPath, writePath } from '../inputs.ts';
import { keepAttributes, modeText } from '../modes.ts';
import { type Options, tool } from '../tool.ts';
import { fromBzip2, toBzip2 } from './bzip2.ts';
import { compress, expand, plainBytes, withSizeNotice } from './gzip.ts';
import type { Member } from './tar-format.ts';
import { packed, RECORD_BYTES, unpacked } from './tar-format.ts';

/** `tar -tv`: the time is local, and that is UTC here. */
function line({ name, node }: Member, long: boolean): string {
  if (!long) return `${name}\n`;
  const size = node.kind === 'file' ? node.sizeBytes : 0;
  const arrow = node.kind === 'link' ? ` -> ${node.target}` : '';
  const owner = `${node.owner ?? 'root'}/${node.group ?? 'root'}`;
  return `${modeText(node)} ${owner} ${String(size).padStart(18 - owner.length)} ${formatTime('%F %H:%M', node.modifiedMs)} ${name}${arrow}\n`;
}

function wrapped(bytes: string, options: Options): string {
  const name = options.has('a') ? (options.text('f') ?? '') : '';
  if (/\.(?:t?xz|t?zst|t?lz|lzma|lzo|Z)$/.test(name)) throw notModelled(`the compression of ${name}`);
  if (options.has('z') || /\.t?gz$/.test(name)) return compress(bytes);
  return options.has('j') || /\.t?bz2?$/.test(name) ? toBzip2(bytes) : bytes;
}

function unwrapped(bytes: string, options: Options): string {
  if (options.has('j') || /^BZh\d/.test(bytes)) return fromBzip2(bytes);
  return options.has('z') ? expand(bytes) : plainBytes(bytes);
}

function* exclusions(shell: Shell, options: Options): Steps<RegExp[]> {
  const globs = options.all('exclude');
  for (const list of options.all('X')) globs.push(...(toText(yield* readPath(shell, list)).match(/.+/g) ?? []));
  return globs.map((glob) => new RegExp(`(^|/)${globSource(glob)}(/|$)`));
}

/** What the archive holds to which `-r` and `-u` add. */
function present(shell: Shell, options: Options): Member[] {
  if (!options.has('r', 'u')) return [];
  const file = options.text('f') ?? '-';
  if (file === '-') throw new Failure("Options '-Aru' are incompatible with '-f -'", 2);
  const bytes = shell.tree.find(shell.path(file)) === null ? '' : shell.tree.read(shell.path(file));
  if (options.has('z', 'j') || unwrapped(bytes, options) !== bytes)
    throw new Failure('Cannot update compressed archives', 2);
  return [...unpacked(shell, bytes)];
}

function* create(shell: Shell, options: Options, paths: readonly string[], from: string): Steps<number> {
  const excluded = yield* exclusions(shell, options);
  const before = present(shell, options);
  const entries: Member[] = [];
  const inside = (name: string): string => (options.has('P') ? name : name.replace(/^(?:\/|\.\.\/)+/, ''));
  const add = (name: string, node: TreeNode): void => {
    if (excluded.some((pattern) => pattern.test(name))) return;
    const stored = node.kind === 'folder' ? name.replace(/\/?$/, '/') : name.replace(/\/$/, '');
    // An archive keeps whole seconds.
    const isKept = (old: Member): boolean =>
      old.name === inside(stored) && old.node.modifiedMs + 1_000 > node.modifiedMs;
    if (!options.has('u') || !before.some(isKept)) entries.push({ name: stored, node });
    if (node.kind !== 'folder') return;
    for (const each of node.names()) add(`${name.replace(/\/$/, '')}/${each}`, node.get(each) as TreeNode);
  };
  let status = 0;
  if (paths.length === 0 && !options.has('T')) throw new Failure('Cowardly refusing to create an empty archive', 2);
  for (const path of paths) {
    const node = shell.tree.find(absolutePath(from, path), false);
    if (node === null) {
      yield* printError(shell, `tar: ${path}: Cannot stat: No such file or directory`);
      status = 2;
      continue;
    }
    if (path.startsWith('/') && !options.has('P'))
      yield* printError(shell, "tar: Removing leading `/' from member names");
    add(path, node);
  }
  const bytes = packed([...before, ...entries.map(({ name, node }) => ({ name: inside(name), node }))]);
  const archive = withSizeNotice(shell, wrapped(bytes, options));
  const file = options.text('f') ?? '-';
  const sources = paths.map((path) => absolutePath(from, path));
  yield* shell.host.dataDisk?.copy(shell, sources, file === '-' ? file : shell.path(file)) ?? [];
  if (file === '-') yield* shell.write(1, archive);
  else yield* writePath(shell, file, archive);
  if (entries.some(({ node }) => node.kind === 'file' && node.links > 1)) mayDiffer(shell, 'how tar keeps hard links');
  if (file !== '-' && paths.some((path) => shell.path(file).startsWith(`${absolutePath(from, path)}/`)))
    mayDiffer(shell, 'tar with its archive within what it packs');
  if (options.has('v')) {
    const names = entries.map((entry) => line(entry, options.all('v').length > 1)).join('');
    if (file === '-') yield* shell.warn(names);
    else yield* shell.print(names);
  }
  if (status !== 0) yield* printError(shell, 'tar: Exiting with failure status due to previous errors');
  return status;
}

function* extract(shell: Shell, options: Options, wanted: readonly string[], to: string): Steps<number> {
  const bytes = yield* readPath(shell, options.text('f') ?? '-');
  const archive = unwrapped(bytes, options);
  if (bytes !== '' && archive.length < RECORD_BYTES) throw new Failure('This does not look like a tar archive', 2);
  const strip = Number(options.text('strip') ?? 0);
  const excluded = yield* exclusions(shell, options);
  const sourceOf = options.has('wildcards') ? globSource : escapeForRegExp;
  const missing = new Set(wanted);
  let status = 0;
  for (const entry of unpacked(shell, archive)) {
    const naming = wanted.filter((each) => new RegExp(`^${sourceOf(each.replace(/\/$/, ''))}(/|$)`).test(entry.name));
    for (const each of naming) missing.delete(each);
    if ((wanted.length > 0 && naming.length === 0) || excluded.some((pattern) => pattern.test(entry.name))) continue;
    const name = entry.name.split('/').slice(strip).join('/');
    if (name === '' && !options.has('t')) continue;
    if (options.has('t')) yield* shell.print(line(entry, options.has('v')));
    else if (options.has('v'))
      yield* shell.write(options.has('O') ? 2 : 1, toBytes(line(entry, options.all('v').length > 1)));
    if (options.has('t')) continue;
    if (options.has('O')) {
      if (entry.node.kind === 'file') yield* shell.write(1, entry.node.read());
      continue;
    }
    const path = absolutePath(to, options.has('P') ? name : `./${name}`);
    yield* shell.host.dataDisk?.copy(shell, [], path) ?? [];
    if (options.has('m')) entry.node.modifiedMs = shell.host.wallMs();
    if (options.has('k') && entry.node.kind !== 'folder' && shell.tree.find(path, false) !== null) {
      yield* printError(shell, `tar: ${name}: Cannot open: File exists`);
      status = 2;
    } else place(shell, path, entry.node);
  }
  for (const name of missing) yield* printError(shell, `tar: ${name}: Not found in archive`);
  return missing.size > 0 ? 2 : status;
}

/** Puts an extracted file where it belongs; the host's own folders decide what they take. */
function place(shell: Shell, path: string, node: TreeNode): void {
  const { tree } = shell;
  if (node.kind === 'folder') keepAttributes(node, tree.makeFolders(path));
  else {
    const folder = tree.makeFolders(absolutePath(path, '..'));
    const { modifiedMs } = folder;
    if (node.kind !== 'file') tree.put(path, node);
    else keepAttributes(node, tree.write(path, node.read()));
    folder.modifiedMs = modifiedMs;
  }
}

export const tar = tool(
  {
    name: 'tar',
    usage: '[OPTION]... [FILE]...',
    letters: 'cruxtazjvf:C:OpPkmT:X:',
    // The first word may lack its dash: `tar czf`.
    spell: ([first = '', ...rest]) => [/^[a-zA-Z]/.test(first) ? `-${first.replace(/f(.+)/, '$1f')}` : first, ...rest],
    names: {
      create: 'c',
      append: 'r',
      update: 'u',
      'auto-compress': 'a',
      bzip2: 'j',
      gunzip: 'z',
      'absolute-names': 'P',
      'keep-old-files': 'k',
      touch: 'm',
      'exclude-from': 'X',
      wildcards: 'wildcards',
      extract: 'x',
      get: 'x',
      list: 't',
      gzip: 'z',
      verbose: 'v',
      file: 'f',
      directory: 'C',
      'files-from': 'T',
      exclude: 'exclude:',
      'strip-components': 'strip:',
      'to-stdout': 'O',
      'preserve-permissions': 'p',
    },
    // These count only for the names behind them.
    demand: (options) => {
      if (options.all('C').length > 1) throw notModelled('a second -C');
      if (options.has('c', 'r', 'u') && options.late.some((letter) => ['C', 'X', 'exclude'].includes(letter)))
        throw notModelled('--exclude, -X or -C behind a name, for which it does not count,');
    },
    wrong: 64,
  },
  function* (shell, options, paths) {
    for (const list of options.all('T')) paths.push(...(toText(yield* readPath(shell, list)).match(/.+/g) ?? []));
    try {
      return yield* act(shell, options, paths);
    } catch (error) {
      // Whatever keeps tar from its work is 2.
      if (error instanceof FileProblem) throw new Failure(`${error.path}: ${error.reason}`, 2);
      throw error instanceof Failure && error.code === 1
        ? new Failure(
            `${error.message.replace(': No such', ': Cannot open$&')}\ntar: Error is not recoverable: exiting now`,
            2,
          )
        : error;
    }
  },
);

function act(shell: Shell, options: Options, paths: readonly string[]): Steps<number> {
  if ([...'cruxt'].filter((letter) => options.has(letter)).length > 1)
    throw new Failure("You may not specify more than one '-Acdtrux' option", 2);
  if (options.has('x') && options.late.includes('C'))
    mayDiffer(shell, 'tar with -C behind a name, for which it does not count,');
  const folder = options.text('C');
  if (options.has('x') && folder !== undefined && shell.tree.find(shell.path(folder))?.kind !== 'folder')
    mayDiffer(shell, 'whether tar minds a missing folder, with nothing to put there,');
  const at = folder === undefined ? shell.directory : shell.path(folder);
  if (shell.tree.find(at)?.kind !== 'folder')
    throw new FileProblem('Cannot open: No such file or directory', folder ?? at);
  if (options.has('c', 'r', 'u')) return create(shell, options, paths, at);
  if (options.has('x', 't')) return extract(shell, options, paths, at);
  throw new Failure("You must specify one of the '-Acdtrux', '--delete' or '--test-label' options", 2);
}
