import { BulkFile, PlainFile, SpecialNode, type TreeNode } from '../kernel/file-nodes.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import { absolutePath } from '../kernel/file-tree.ts';
import { Pipe } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import type { Shell } from '../language/shell.ts';
import { demandDate, formatTime } from '../text/dates.ts';
import { nameQuoted } from '../text/quote.ts';
import { readPath, readSize } from './inputs.ts';
import { changeMode, modeText } from './modes.ts';
import { tool } from './tool.ts';
import { demandUser } from './users.ts';

/** Does something for each path; a path that does not work out is complained of, and the others are done. */
function* eachPath(
  shell: Shell,
  paths: readonly string[],
  what: string,
  act: (path: string) => Steps<void>,
): Steps<number> {
  let status = 0;
  for (const path of paths) {
    try {
      yield* act(path);
    } catch (error) {
      if (!(error instanceof FileProblem)) throw error;
      yield* printError(shell, `${what} ${what.startsWith('mkdir') ? `‘${path}’` : `'${path}'`}: ${error.reason}`);
      status = 1;
    }
  }
  return status;
}

export function demand(paths: readonly string[]): void {
  if (paths.length === 0) throw new Failure('missing operand');
}

export const baseName = (path: string): string => path.replace(/\/+$/, '').replace(/^.*\//, '') || '/';

export const touch = tool(
  {
    name: 'touch',
    usage: '[OPTION]... FILE...',
    letters: 'acmd:r:t:',
    names: { date: 'd', reference: 'r', 'no-create': 'c' },
  },
  (shell, options, paths) => {
    demand(paths);
    const date =
      options
        .text('t')
        ?.replace(/^\d{8}(?!\d)/, `${formatTime('%Y', shell.host.wallMs())}$&`)
        .replace(/^\d{10}(?!\d)/, (stamp) => `${stamp < '69' ? 20 : 19}${stamp}`)
        .replace(/^(\d{8})(\d\d)(\d\d)/, '$1 $2:$3')
        .replace('.', ':') ?? options.text('d');
    const like = options.text('r');
    const fromMs = like === undefined ? shell.host.wallMs() : shell.tree.get(shell.path(like)).modifiedMs;
    const ms = date === undefined ? fromMs : demandDate(date, fromMs);
    // biome-ignore lint/correctness/useYield: takes no time
    return eachPath(shell, paths, 'touch: cannot touch', function* (path) {
      const full = shell.path(path);
      const node = shell.tree.find(full);
      if (node === null && options.has('c')) return;
      if (node === null && path.endsWith('/')) throw new FileProblem('No such file or directory', path);
      const file = node ?? shell.tree.file(full);
      if (options.has('m') || !options.has('a')) file.modifiedMs = ms;
    });
  },
);

/** `a/b/c`, `a/b`, `a` */
function withParents(path: string): string[] {
  return [...path.matchAll(/[^/]+/g)].map((part) => path.slice(0, part.index + part[0].length)).reverse();
}

export const mkdir = tool(
  {
    name: 'mkdir',
    usage: '[OPTION]... DIRECTORY...',
    letters: 'pvm:',
    names: { parents: 'p', verbose: 'v', mode: 'm' },
  },
  (shell, options, paths) => {
    demand(paths);
    return eachPath(shell, paths, 'mkdir: cannot create directory', function* (path) {
      const full = shell.path(path);
      const made = withParents(path)
        .filter((each) => shell.tree.find(shell.path(each)) === null)
        .reverse();
      if (options.has('p')) shell.tree.makeFolders(full);
      else {
        if (shell.tree.place(full, false).node !== null) throw new FileProblem('File exists', path);
        shell.tree.put(full, shell.tree.newFolder());
      }
      const mode = options.text('m');
      if (mode !== undefined && made.length > 0)
        changeMode(Object.assign(shell.tree.get(shell.path(path)), { mode: 0o777 }), mode);
      if (options.has('v'))
        for (const each of made) yield* shell.print(`mkdir: created directory ${nameQuoted(each)}\n`);
    });
  },
);

export const rmdir = tool(
  { name: 'rmdir', usage: 'DIRECTORY...', letters: 'pv', names: { parents: 'p', verbose: 'v' } },
  (shell, options, paths) => {
    demand(paths);
    return eachPath(
      shell,
      options.has('p') ? paths.flatMap(withParents) : paths,
      'rmdir: failed to remove',
      function* (path) {
        if (options.has('v')) yield* shell.print(`rmdir: removing directory, ${nameQuoted(path)}\n`);
        const node = shell.tree.get(shell.path(path), false);
        if (node.kind !== 'folder') throw new FileProblem('Not a directory', path);
        if (baseName(path) === '.') throw new FileProblem('Invalid argument', path);
        if (node.names().length > 0) throw new FileProblem('Directory not empty', path);
        shell.tree.remove(shell.path(path));
      },
    );
  },
);

export const rm = tool(
  {
    name: 'rm',
    usage: '[OPTION]... [FILE]...',
    letters: 'rRfvd',
    names: {
      recursive: 'r',
      force: 'f',
      verbose: 'v',
      dir: 'd',
      'preserve-root': 'preserve',
      'one-file-system': 'one',
    },
  },
  function* (shell, options, paths) {
    if (!options.has('f')) demand(paths);
    const { dataDisk } = shell.host;
    // A product's guard decides about these all at once.
    const later: (readonly [path: string, said: string])[] = [];
    const status = yield* eachPath(shell, paths, 'rm: cannot remove', function* (path) {
      const full = shell.path(path);
      if (full === '/')
        throw new Failure(
          "it is dangerous to operate recursively on '/'\nrm: use --no-preserve-root to override this failsafe",
        );
      const node = shell.tree.find(full, false);
      if (node === null && options.has('f')) return;
      if (/(^|\/)\.\.?\/*$/.test(path)) throw new FileProblem("refusing to remove '.' or '..' directory", path);
      if (node?.kind === 'link' && path.endsWith('/')) throw notModelled('a link with a slash behind it');
      const mayGo = node?.kind !== 'folder' || options.has('r', 'R') || (options.has('d') && node.names().length === 0);
      if (!mayGo) throw new FileProblem('Is a directory', path);
      const said = options.has('v') && node !== null ? removedText(path, node) : '';
      if (node !== null && dataDisk?.holds(full) === true) later.push([full, said]);
      else {
        shell.tree.remove(full);
        if (said !== '') yield* shell.print(said);
      }
    });
    if (dataDisk === undefined || later.length === 0) return status;
    yield* dataDisk.remove(
      shell,
      later.map(([path]) => path),
    );
    yield* shell.print(later.map(([, said]) => said).join(''));
    return status;
  },
);

function removedText(path: string, node: TreeNode): string {
  if (node.kind !== 'folder') return `removed ${nameQuoted(path)}\n`;
  const below = node
    .names()
    .map((name) => removedText(`${path.replace(/\/$/, '')}/${name}`, node.get(name) as TreeNode));
  return `${below.join('')}removed directory ${nameQuoted(path)}\n`;
}

/** A file or folder with all that is below it, each folder before its entries. */
export function* everything(path: string, node: TreeNode): Generator<readonly [string, TreeNode]> {
  yield [path, node];
  if (node.kind !== 'folder') return;
  for (const name of node.names()) yield* everything(`${path.replace(/\/$/, '')}/${name}`, node.get(name) as TreeNode);
}

export const chmod = tool(
  {
    name: 'chmod',
    usage: '[OPTION]... MODE[,MODE]... FILE...',
    letters: 'RvfrwxX',
    names: { recursive: 'R', verbose: 'v' },
  },
  (shell, options, operands) => {
    // `chmod -x file` takes the right away: what looks like an option is the mode.
    const taken = [...'rwxX'].filter((letter) => options.has(letter)).join('');
    const mode = taken === '' ? operands.shift() : `-${taken}`;
    if (mode === undefined || operands.length === 0)
      throw new Failure(`missing operand${mode === undefined ? '' : ` after '${mode}'`}`);
    const shown = (node: TreeNode): string => `${node.mode.toString(8).padStart(4, '0')} (${modeText(node).slice(1)})`;
    return eachPath(shell, operands, 'chmod: cannot access', function* (path) {
      for (const [name, node] of everything(path, shell.tree.get(shell.path(path)))) {
        if (node.kind === 'link') continue;
        const before = shown(node);
        changeMode(node, mode, shell.inherited.umask);
        if (node.kind === 'folder' && (node.mode & 0o2000) !== 0)
          mayDiffer(shell, 'what is made in a set-group-ID folder');
        const change = before === shown(node) ? 'retained as' : `changed from ${before} to`;
        if (options.has('v')) yield* shell.print(`mode of ${nameQuoted(name)} ${change} ${shown(node)}\n`);
        if (!options.has('R')) break;
      }
    });
  },
);

const owner = (name: string) =>
  tool(
    { name, usage: '[OPTION]... OWNER FILE...', letters: 'Rfh', names: { recursive: 'R' } },
    (shell, options, operands) => {
      const [user, group] = `${name === 'chgrp' ? ':' : ''}${operands[0]}`
        .split(':')
        .map((each) => each.replace(/^0$/, 'root'));
      if (operands.length < 2) throw new Failure('missing operand');
      for (const each of [user, group]) if (each) demandUser(shell, each);
      // biome-ignore lint/correctness/useYield: takes no time
      return eachPath(shell, operands.slice(1), `${name}: cannot access`, function* (path) {
        for (const [, node] of everything(path, shell.tree.get(shell.path(path), !options.has('h', 'R')))) {
          if (user) node.owner = user;
          if (group !== undefined) node.group = group || (user ?? 'root');
          if (!options.has('R')) break;
        }
      });
    },
  );
export const chown = owner('chown');
export const chgrp = owner('chgrp');

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

export const mktemp = tool(
  {
    name: 'mktemp',
    most: 1,
    usage: '[OPTION]... [TEMPLATE]',
    letters: 'dup:tq',
    names: { directory: 'd', 'dry-run': 'u', quiet: 'q', suffix: 'suffix:', tmpdir: 'p?' },
  },
  function* (shell, options, [given]) {
    const template = given ?? 'tmp.XXXXXXXXXX';
    if (!/X{3}[^X/]*$/.test(template)) throw new Failure(`too few X's in template '${template}'`);
    const name = template.replace(/X+(?=[^X]*$)/, (places) =>
      places.replace(/X/g, () => LETTERS.charAt(shell.host.draw32() % LETTERS.length)),
    );
    const folder =
      options.text('p') ||
      (options.has('p', 't') || given === undefined ? (shell.variables.exported().get('TMPDIR') ?? '/tmp') : '');
    const path = `${folder === '' ? '' : folder.replace(/\/?$/, '/')}${name}${options.text('suffix') ?? ''}`;
    if (!options.has('u')) {
      const node = options.has('d') ? shell.tree.newFolder() : shell.tree.newFile();
      node.mode = options.has('d') ? 0o700 : 0o600;
      shell.tree.put(shell.path(path), node);
    }
    yield* shell.print(`${path}\n`);
    return 0;
  },
);

const HELD_BYTES_MAX = 2 ** 26;

function resize(shell: Shell, path: string, sizeAfter: (before: number) => number, isSparse: boolean): void {
  const full = shell.path(path);
  const file = shell.tree.file(full);
  const size = sizeAfter(file.sizeBytes);
  const isHole = isSparse && file.sizeBytes === 0;
  if (size <= HELD_BYTES_MAX) shell.tree.write(full, size === 0 ? '' : file.read().slice(0, size).padEnd(size, '\0'));
  else shell.tree.put(full, Object.assign(new BulkFile(shell.host.wallMs(), size), { mode: file.mode }));
  const resized = shell.tree.file(full);
  if (resized instanceof PlainFile) resized.isSparse = isHole;
}

export const fallocate = tool(
  { name: 'fallocate', usage: '-l LENGTH FILE', letters: 'l:', names: { length: 'l' } },
  (shell, options, [path]) => {
    const length = options.text('l');
    if (length === undefined || path === undefined) throw new Failure('no length argument or no filename specified');
    resize(shell, path, (before) => Math.max(before, readSize(length)), false);
    return 0;
  },
);

export const truncate = tool(
  {
    name: 'truncate',
    usage: 'OPTION... FILE...',
    letters: 's:c',
    names: { size: 's', 'no-create': 'c' },
  },
  (shell, options, paths) => {
    const text = options.text('s');
    if (text === undefined) throw new Failure("you must specify either '--size' or '--reference'");
    demand(paths);
    for (const path of paths) {
      if (options.has('c') && shell.tree.find(shell.path(path)) === null) continue;
      resize(shell, path, (before) => Math.max(0, readSize(text) + (/^[-+]/.test(text) ? before : 0)), true);
    }
    return 0;
  },
);

export const mkfifo = tool(
  { name: 'mkfifo', usage: 'NAME...', letters: 'm:', names: { mode: 'm' } },
  (shell, options, paths) => {
    demand(paths);
    for (const path of paths) {
      if (shell.tree.find(shell.path(path)) !== null) throw new Failure(`cannot create fifo '${path}': File exists`);
      const pipe = new Pipe(shell.kernel, { named: true });
      const open = (writes: boolean) => (writes ? pipe.openWriter() : pipe.openReader());
      const node = new SpecialNode(shell.host.wallMs(), open, pipe);
      changeMode(node, options.text('m') ?? '=rw', shell.inherited.umask);
      shell.tree.put(shell.path(path), node);
    }
    return 0;
  },
);

export const install = tool(
  {
    name: 'install',
    usage: '[OPTION]... SOURCE... DIRECTORY',
    letters: 'dDm:o:g:t:',
    names: { mode: 'm', directory: 'd', owner: 'o', group: 'g', 'target-directory': 't' },
  },
  function* (shell, options, operands) {
    demand(operands);
    for (const name of [...options.all('o'), ...options.all('g')]) demandUser(shell, name);
    const finish = (node: TreeNode): void => {
      node.mode = 0;
      changeMode(node, options.text('m') ?? '755', 0);
      Object.assign(node, { owner: options.text('o') ?? 'root', group: options.text('g') ?? 'root' });
    };
    if (options.has('d')) {
      for (const path of operands) finish(shell.tree.makeFolders(shell.path(path)));
      return 0;
    }
    const target = options.text('t') ?? operands.pop();
    if (target === undefined || operands.length === 0) throw new Failure('missing destination file operand');
    const to = shell.path(target);
    if (options.has('D')) shell.tree.makeFolders(absolutePath(to, options.has('t') ? '.' : '..'));
    const folder = shell.tree.find(to)?.kind === 'folder';
    if (!folder && (operands.length > 1 || options.has('t') || target.endsWith('/')))
      throw new Failure(`target '${target}': No such file or directory`);
    for (const path of operands) {
      const bytes = yield* readPath(shell, path);
      const place = folder ? `${to}/${baseName(path)}` : to;
      if (shell.path(path) === place) throw new Failure(`'${path}' and '${target}' are the same file`);
      if (shell.tree.find(place, false)?.kind === 'link') shell.tree.remove(place);
      finish(shell.tree.write(place, bytes));
    }
    return 0;
  },
);
