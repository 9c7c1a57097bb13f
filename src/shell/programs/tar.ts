import { LinkNode, type TreeNode } from '../kernel/file-nodes.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import { absolutePath } from '../kernel/file-tree.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import type { Command, Shell } from '../language/shell.ts';
import { toBytes, toText } from '../text/bytes.ts';
import { formatTime } from '../text/dates.ts';
import { globSource } from '../text/patterns.ts';
import { compress, expand } from './gzip.ts';
import { readPath } from './inputs.ts';
import { modeText } from './modes.ts';
import { type Options, tool } from './tool.ts';

const RECORD_BYTES = 512;
/** Names longer than this need an extension of the format that is not written here. */
const NAME_BYTES_MAX = 100;

interface Entry {
  /** Folders end with a slash. */
  readonly name: string;
  readonly node: TreeNode;
}

const octal = (value: number, width: number): string =>
  `${Math.floor(value)
    .toString(8)
    .padStart(width - 1, '0')}\0`;

/** One file in the format of POSIX ustar. */
function packed({ name, node }: Entry): string {
  const bytes = node.kind === 'file' ? node.read() : '';
  const path = toBytes(name);
  if (path.length > NAME_BYTES_MAX) throw notModelled(`a name of more than ${NAME_BYTES_MAX} bytes`);
  const type = node.kind === 'folder' ? '5' : node.kind === 'link' ? '2' : '0';
  const link = node.kind === 'link' ? node.target : '';
  const [before, after] = [
    path.padEnd(100, '\0') +
      octal(node.mode & 0o7777, 8) +
      octal(0, 8) +
      octal(0, 8) +
      octal(bytes.length, 12) +
      octal(node.modifiedMs / 1_000, 12),
    `${type}${link.padEnd(100, '\0')}ustar\x0000${'root'.padEnd(32, '\0')}${'root'.padEnd(32, '\0')}`,
  ];
  const sum = [...`${before}        ${after}`].reduce((total, letter) => total + letter.charCodeAt(0), 0);
  const header = `${before}${sum.toString(8).padStart(6, '0')}\0 ${after}`.padEnd(RECORD_BYTES, '\0');
  return header + bytes.padEnd(Math.ceil(bytes.length / RECORD_BYTES) * RECORD_BYTES, '\0');
}

function* unpacked(shell: Shell, archive: string): Generator<Entry> {
  const field = (at: number, from: number, length: number): string =>
    archive.slice(at + from, at + from + length).replace(/\0.*$/s, '');
  for (let at = 0; at + RECORD_BYTES <= archive.length && archive[at] !== '\0'; ) {
    if (field(at, 257, 5) !== 'ustar') throw new Failure('This does not look like a tar archive', 2);
    const size = Number.parseInt(field(at, 124, 12), 8);
    const modifiedMs = Number.parseInt(field(at, 136, 12), 8) * 1_000;
    const type = field(at, 156, 1);
    const bytes = archive.slice(at + RECORD_BYTES, at + RECORD_BYTES + size);
    const node =
      type === '5'
        ? shell.tree.newFolder()
        : type === '2'
          ? new LinkNode(modifiedMs, field(at, 157, 100))
          : shell.tree.newFile(bytes);
    Object.assign(node, { mode: Number.parseInt(field(at, 100, 8), 8), modifiedMs });
    yield { name: toText(field(at, 0, 100)), node };
    at += RECORD_BYTES + Math.ceil(size / RECORD_BYTES) * RECORD_BYTES;
  }
}

/** `tar -tv`: the time is local, and that is UTC here. */
function line({ name, node }: Entry, long: boolean): string {
  if (!long) return `${name}\n`;
  const size = node.kind === 'file' ? node.sizeBytes : 0;
  const arrow = node.kind === 'link' ? ` -> ${node.target}` : '';
  return `${modeText(node)} root/root ${String(size).padStart(9)} ${formatTime('%F %H:%M', node.modifiedMs)} ${name}${arrow}\n`;
}

function* create(shell: Shell, options: Options, paths: readonly string[], from: string): Steps<number> {
  const excluded = options
    .all('exclude')
    .map((pattern) => new RegExp(`(^|/)${globSource(pattern.replace(/\/$/, ''))}(/|$)`));
  const entries: Entry[] = [];
  const add = (name: string, node: TreeNode): void => {
    if (excluded.some((pattern) => pattern.test(name))) return;
    entries.push({ name: node.kind === 'folder' ? `${name.replace(/\/$/, '')}/` : name, node });
    if (node.kind !== 'folder') return;
    for (const each of node.names()) add(`${name.replace(/\/$/, '')}/${each}`, node.get(each) as TreeNode);
  };
  let status = 0;
  if (paths.length === 0) throw new Failure('Cowardly refusing to create an empty archive', 2);
  for (const path of paths) {
    const node = shell.tree.find(absolutePath(from, path), false);
    if (node === null) {
      yield* shell.warn(`tar: ${path}: Cannot stat: No such file or directory`);
      status = 2;
      continue;
    }
    if (path.startsWith('/')) yield* shell.warn("tar: Removing leading `/' from member names");
    add(path.replace(/^\/+/, ''), node);
  }
  const bytes = entries.map(packed).join('') + '\0'.repeat(2 * RECORD_BYTES);
  const archive = options.has('z') ? compress(bytes) : bytes;
  const file = options.text('f') ?? '-';
  if (file === '-') yield* shell.write(1, archive);
  else shell.tree.write(shell.path(file), archive);
  if (options.has('v')) {
    const names = entries.map((entry) => line(entry, false)).join('');
    if (file === '-') yield* shell.warn(names);
    else yield* shell.print(names);
  }
  if (status !== 0) yield* shell.warn('tar: Exiting with failure status due to previous errors');
  return status;
}

function* extract(shell: Shell, options: Options, wanted: readonly string[], to: string): Steps<number> {
  const bytes = yield* readPath(shell, options.text('f') ?? '-');
  const archive = options.has('z') || bytes.startsWith('\x1f\x8b') ? expand(bytes) : bytes;
  if (bytes !== '' && archive.length < RECORD_BYTES) throw new Failure('This does not look like a tar archive', 2);
  const strip = Number(options.text('strip') ?? 0);
  const isWanted = (name: string): boolean =>
    wanted.length === 0 ||
    wanted.some((each) => name.replace(/\/$/, '') === each || name.startsWith(`${each.replace(/\/$/, '')}/`));
  const missing = new Set(wanted);
  for (const entry of unpacked(shell, archive)) {
    if (!isWanted(entry.name)) continue;
    for (const each of wanted) if (entry.name.startsWith(each)) missing.delete(each);
    if (options.has('t')) yield* shell.print(line(entry, options.has('v')));
    else if (options.has('v')) yield* shell.print(line(entry, false));
    const name = entry.name.split('/').slice(strip).join('/');
    if (options.has('t') || name === '') continue;
    if (options.has('O')) {
      if (entry.node.kind === 'file') yield* shell.write(1, entry.node.read());
      continue;
    }
    place(shell, absolutePath(to, name), entry.node);
  }
  for (const name of missing) yield* shell.warn(`tar: ${name}: Not found in archive`);
  return missing.size > 0 ? 2 : 0;
}

/** Puts an extracted file where it belongs; the host's own folders decide what they take. */
function place(shell: Shell, path: string, node: TreeNode): void {
  const { tree } = shell;
  if (node.kind === 'folder') tree.makeFolders(path);
  else {
    tree.makeFolders(absolutePath(path, '..'));
    if (node.kind !== 'file') tree.put(path, node);
    else Object.assign(tree.write(path, node.read()), { mode: node.mode, modifiedMs: node.modifiedMs });
  }
}

const tarTool = tool(
  {
    name: 'tar',
    usage: '[OPTION]... [FILE]...',
    letters: 'cxtzvf:C:OpT:',
    names: {
      create: 'c',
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
    wrong: 64,
  },
  function* (shell, options, paths) {
    if (options.all('C').length > 1) throw notModelled('a second -C');
    for (const list of options.all('T')) paths.push(...(toText(yield* readPath(shell, list)).match(/.+/g) ?? []));
    try {
      return yield* act(shell, options, paths);
    } catch (error) {
      // Whatever keeps tar from its work is 2.
      if (error instanceof FileProblem) throw new Failure(`${error.path}: ${error.reason}`, 2);
      throw error instanceof Failure && error.code === 1 ? new Failure(error.message, 2) : error;
    }
  },
);

function act(shell: Shell, options: Options, paths: readonly string[]): Steps<number> {
  const folder = options.text('C');
  const at = folder === undefined ? shell.directory : shell.path(folder);
  if (shell.tree.find(at)?.kind !== 'folder')
    throw new FileProblem('Cannot open: No such file or directory', folder ?? at);
  if (options.has('c')) return create(shell, options, paths, at);
  if (options.has('x', 't')) return extract(shell, options, paths, at);
  throw new Failure("You must specify one of the '-Acdtrux', '--delete' or '--test-label' options", 2);
}

/** The first word may lack its dash: `tar czf`. */
export const tar: Command = (shell, [first = '', ...rest]) =>
  tarTool(shell, [/^[a-zA-Z]/.test(first) ? `-${first.replace(/f(.+)/, '$1f')}` : first, ...rest]);
