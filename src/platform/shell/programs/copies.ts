import type { TreeNode } from '../kernel/file-nodes.ts';
import { timeOf } from '../kernel/file-nodes.ts';
import { absolutePath, type FileTree } from '../kernel/file-tree.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import { descriptorAt } from '../language/open.ts';
import type { Shell } from '../language/shell.ts';
import { nameQuoted } from '../text/quote.ts';
import { baseName, everything } from './files.ts';
import { readPath, writePath } from './inputs.ts';
import { keepAttributes } from './modes.ts';
import { type Options, tool } from './tool.ts';

interface Transfer {
  readonly name: 'cp' | 'mv';
  readonly options: Options;
  /** Where everything goes, as it was written. */
  readonly to: string;
  readonly intoFolder: boolean;
}

const LONG_NAMES = {
  backup: 'b',
  'no-clobber': 'n',
  force: 'f',
  verbose: 'v',
  suffix: 'S',
  'target-directory': 't',
  'no-target-directory': 'T',
  update: 'u',
};

export const cp = tool(
  {
    name: 'cp',
    usage: '[OPTION]... SOURCE... DEST',
    letters: 'rRapfvnudTt:PS:b',
    names: {
      recursive: 'r',
      archive: 'a',
      preserve: 'p?',
      ...LONG_NAMES,
      'no-dereference': 'P',
      reflink: 'reflink?',
      sparse: 'sparse:',
    },
  },
  (shell, options, operands) => transfer(shell, 'cp', options, operands),
);

export const mv = tool(
  {
    name: 'mv',
    usage: '[OPTION]... SOURCE... DEST',
    letters: 'fvnuTt:S:b',
    names: LONG_NAMES,
  },
  (shell, options, operands) => transfer(shell, 'mv', options, operands),
);

function* transfer(shell: Shell, name: 'cp' | 'mv', options: Options, operands: string[]): Steps<number> {
  const to = options.text('t') ?? operands.pop();
  if (to === undefined) throw new Failure('missing file operand');
  if (operands.length === 0) throw new Failure(`missing destination file operand after '${to}'`);
  const intoFolder = shell.tree.find(shell.path(to))?.kind === 'folder' && !options.has('T');
  if ((operands.length > 1 || options.has('t')) && !intoFolder)
    throw new Failure(`target '${to}': ${shell.tree.find(shell.path(to)) ? 'Not a' : 'No such file or'} directory`);
  if (options.text('p') && options.text('p') !== 'all') mayDiffer(shell, 'what cp keeps beside the attributes named');
  let status = 0;
  for (const from of operands) {
    const problem = yield* transferOne(shell, { name, options, to, intoFolder }, from);
    if (problem === '') continue;
    yield* printError(shell, `${name}: ${problem}`);
    status = 1;
  }
  return status;
}

/** Copies or moves one file or folder; answers what is wrong, or ''. */
function* transferOne(shell: Shell, { name, options, to, intoFolder }: Transfer, from: string): Steps<string> {
  const { tree } = shell;
  const source = shell.path(from);
  const follows = (name === 'cp' && !options.has('a', 'd', 'P', 'r', 'R')) || /\/\.?$/.test(from);
  const node =
    follows && source.startsWith('/dev/') ? tree.newFile(yield* readPath(shell, from)) : tree.find(source, follows);
  if (node === null) return `cannot stat '${from}': No such file or directory`;
  const recursive = name === 'mv' || options.has('r', 'R', 'a');
  if (node.kind === 'folder' && !recursive) return `-r not specified; omitting directory '${from}'`;
  const target = intoFolder ? absolutePath(tree.place(shell.path(to)).path, baseName(from)) : shell.path(to);
  const shown = intoFolder ? `${to.replace(/\/$/, '')}/${baseName(from)}` : to;
  if (tree.find(absolutePath(target, '..')) === null)
    return `cannot create ${node.kind === 'folder' ? 'directory' : 'regular file'} '${shown}': No such file or directory`;
  const old = tree.place(target, false).node;
  if (!intoFolder && to.endsWith('/') && node.kind !== 'folder')
    return `cannot create regular file '${to}': Not a directory`;
  const spares = (there: TreeNode, given: TreeNode): boolean =>
    options.last(name === 'mv' ? 'nf' : 'n') === 'n' ||
    (options.has('u') && given.kind !== 'folder' && timeOf(there) >= timeOf(given));
  if (old !== null && (name === 'mv' || node.kind !== 'folder') && spares(old, node)) return '';
  if (name === 'mv' && old?.kind === 'folder' && old.names().length > 0 && !options.has('b', 'S'))
    return `cannot move '${from}' to '${shown}': Directory not empty`;
  if (name === 'mv' && node.kind === 'folder' && node.isMounted) throw notModelled(`moving ${from}`);

  if (
    target === source ||
    old === node ||
    (name === 'cp' && tree.find(target) === node) ||
    (old !== null && tree.find(source) === old)
  )
    return `'${from}' and '${shown}' are the same file`;
  const isWithin =
    node.kind === 'folder' && tree.place(target, false).path.startsWith(`${tree.place(source, follows).path}/`);
  if (isWithin && name === 'cp') mayDiffer(shell, 'what cp leaves of a copy into itself');
  if (name === 'mv' && from.endsWith('/') && tree.find(source, false)?.kind === 'link')
    return `cannot move '${from}' to '${shown}': Not a directory`;
  if (name === 'mv' && baseName(from) === '.') return `cannot move '${from}' to '${shown}': Device or resource busy`;
  if (isWithin)
    return name === 'cp'
      ? `cannot copy a directory, '${from}', into itself, '${shown}'`
      : `cannot move '${from}' to a subdirectory of itself, '${shown}'`;
  if (old?.kind === 'folder' && node.kind !== 'folder')
    return `cannot overwrite directory '${shown}' with non-directory`;
  if (old !== null && old.kind !== 'folder' && node.kind === 'folder')
    return `cannot overwrite non-directory '${shown}' with directory '${from}'`;
  if (shell.host.dataDisk !== undefined) {
    if (name === 'mv' && shell.host.dataDisk.holds(source)) throw notModelled(`moving ${from}`);
    yield* shell.host.dataDisk.copy(shell, [source], target);
  }
  return yield* carry(shell, { name, options, from, shown, node, target, spares });
}

interface Checked extends Pick<Transfer, 'name' | 'options'> {
  readonly from: string;
  readonly shown: string;
  readonly node: TreeNode;
  readonly target: string;
  readonly spares: Spares;
}

/** Whether what is there stays in the place of what is given. */
type Spares = (there: TreeNode, given: TreeNode) => boolean;

function* carry(shell: Shell, { name, options, from, shown, node, target, spares }: Checked): Steps<string> {
  const { tree } = shell;
  const source = shell.path(from);
  const old = tree.find(target, false);
  if (name === 'cp' && node.kind === 'file' && descriptorAt(target) >= 0) {
    yield* writePath(shell, target, node.read());
    return '';
  }
  if (
    name === 'cp' &&
    old?.kind === 'link' &&
    node.kind === 'file' &&
    tree.find(target) === null &&
    !options.has('b', 'S')
  )
    return `not writing through dangling symlink '${shown}'`;
  if (name === 'cp' && old?.kind === 'folder' && options.has('b', 'S', 'v'))
    mayDiffer(shell, 'what cp lists or backs up in a folder that is there');
  const suffix = old !== null && options.has('b', 'S') ? (options.text('S') ?? '~') : '';
  if (old !== null && suffix !== '') tree.put(target + suffix, name === 'mv' ? old : tree.copy(old));
  const kept = suffix && ` (backup: ${nameQuoted(shown + suffix)})`;
  if (name === 'mv') {
    tree.put(target, node);
    const { links } = node;
    tree.remove(source);
    node.links = links;
    if (shell.inherited.entered === undefined && `${shell.directory}/`.startsWith(`${source}/`))
      shell.directory = target + shell.directory.slice(source.length);
  } else copy(tree, node, target, options.has('p', 'a'), spares);
  if (!options.has('v')) return '';
  if (name === 'mv') yield* shell.print(`renamed ${nameQuoted(from)} -> ${nameQuoted(shown)}${kept}\n`);
  else
    for (const [below] of everything('', node))
      yield* shell.print(`${nameQuoted(from + below)} -> ${nameQuoted(shown + below)}${kept}\n`);
  return '';
}

/** Copies into what is there already: a file keeps its rights, a folder its other files. */
export function copy(tree: FileTree, node: TreeNode, target: string, keeps: boolean, spares?: Spares): void {
  const old = tree.find(target);
  if (old?.kind === 'special' || (old !== null && node.kind !== 'folder' && spares?.(old, node))) return;
  if (node.kind === 'folder') {
    const folder = old?.kind === 'folder' ? old : tree.makeFolders(target);
    for (const name of node.names()) copy(tree, node.get(name) as TreeNode, `${target}/${name}`, keeps, spares);
    if (keeps) keepAttributes(node, folder);
    else if (old === null) folder.mode = node.mode & ~tree.umask;
  } else if (node.kind === 'file') {
    const file = tree.write(target, node.read());
    if (keeps) keepAttributes(node, file);
    else if (old === null) file.mode = node.mode & ~tree.umask;
  } else tree.put(target, node);
}
