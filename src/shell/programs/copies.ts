import type { TreeNode } from '../kernel/file-nodes.ts';
import { timeOf } from '../kernel/file-nodes.ts';
import { absolutePath, type FileTree } from '../kernel/file-tree.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';
import { baseName, everything } from './files.ts';
import { readPath } from './inputs.ts';
import { keepAttributes } from './modes.ts';
import { type Options, tool } from './tool.ts';

interface Transfer {
  readonly name: 'cp' | 'mv';
  readonly options: Options;
  /** Where everything goes, as it was written. */
  readonly to: string;
  readonly intoFolder: boolean;
}

export const cp = tool(
  {
    name: 'cp',
    usage: '[OPTION]... SOURCE... DEST',
    letters: 'rRapfvnudTt:PS:b',
    names: {
      recursive: 'r',
      archive: 'a',
      backup: 'b',
      preserve: 'p?',
      'no-clobber': 'n',
      force: 'f',
      verbose: 'v',
      suffix: 'S',
      'target-directory': 't',
      'no-target-directory': 'T',
      update: 'u',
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
    names: {
      backup: 'b',
      'no-clobber': 'n',
      force: 'f',
      verbose: 'v',
      suffix: 'S',
      'target-directory': 't',
      'no-target-directory': 'T',
      update: 'u',
    },
  },
  (shell, options, operands) => transfer(shell, 'mv', options, operands),
);

function* transfer(shell: Shell, name: 'cp' | 'mv', options: Options, operands: string[]): Steps<number> {
  const to = options.text('t') ?? operands.pop();
  if (to === undefined) throw new Failure('missing file operand');
  if (operands.length === 0) throw new Failure(`missing destination file operand after '${to}'`);
  const intoFolder = shell.tree.find(shell.path(to))?.kind === 'folder' && !options.has('T');
  if (operands.length > 1 && !intoFolder)
    throw new Failure(`target '${to}': ${shell.tree.find(shell.path(to)) ? 'Not a' : 'No such file or'} directory`);
  let status = 0;
  for (const from of operands) {
    const problem = yield* transferOne(shell, { name, options, to, intoFolder }, from);
    if (problem === '') continue;
    yield* shell.warn(`${name}: ${problem}`);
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
  const target = intoFolder ? absolutePath(shell.path(to), baseName(from)) : shell.path(to);
  const shown = intoFolder ? `${to.replace(/\/$/, '')}/${baseName(from)}` : to;
  if (tree.find(absolutePath(target, '..')) === null)
    return `cannot create ${node.kind === 'folder' ? 'directory' : 'regular file'} '${shown}': No such file or directory`;
  const old = tree.place(target, false).node;
  if (!intoFolder && to.endsWith('/') && node.kind !== 'folder')
    return `cannot create regular file '${to}': Not a directory`;
  if (name === 'mv' && old?.kind === 'folder' && old.names().length > 0)
    return `cannot move '${from}' to '${shown}': Directory not empty`;
  if (name === 'mv' && node.kind === 'folder' && node.isMounted) throw notModelled(`moving ${from}`);
  if (old !== null && (options.has('n') || (options.has('u') && timeOf(old) >= timeOf(node)))) return '';
  if (target === source || old === node) return `'${from}' and '${shown}' are the same file`;
  if (target.startsWith(`${source}/`))
    return name === 'cp'
      ? `cannot copy a directory, '${from}', into itself, '${shown}'`
      : `cannot move '${from}' to a subdirectory of itself, '${shown}'`;
  if (old?.kind === 'folder' && node.kind !== 'folder')
    return `cannot overwrite directory '${shown}' with non-directory`;
  if (old?.kind === 'file' && node.kind === 'folder')
    return `cannot overwrite non-directory '${shown}' with directory '${from}'`;
  if (old !== null && options.has('b', 'S'))
    tree.put(target + (options.text('S') ?? '~'), name === 'mv' ? old : tree.copy(old));
  if (name === 'mv') {
    tree.put(target, node);
    const { links } = node;
    tree.remove(source);
    node.links = links;
    if (shell.inherited.entered === undefined && `${shell.directory}/`.startsWith(`${source}/`))
      shell.directory = target + shell.directory.slice(source.length);
  } else copy(tree, node, target, options.has('p', 'a'));
  if (!options.has('v')) return '';
  if (name === 'mv') yield* shell.print(`renamed '${from}' -> '${shown}'\n`);
  else for (const [below] of everything('', node)) yield* shell.print(`'${from}${below}' -> '${shown}${below}'\n`);
  return '';
}

/** Copies into what is there already: a file keeps its rights, a folder its other files. */
export function copy(tree: FileTree, node: TreeNode, target: string, keeps: boolean): void {
  const old = tree.find(target);
  if (old?.kind === 'special') return;
  if (node.kind === 'folder') {
    const folder = old?.kind === 'folder' ? old : tree.makeFolders(target);
    for (const name of node.names()) copy(tree, node.get(name) as TreeNode, `${target}/${name}`, keeps);
    if (keeps) keepAttributes(node, folder);
    else if (old === null) folder.mode = node.mode & ~tree.umask;
  } else if (node.kind === 'file') {
    const file = tree.write(target, node.read());
    if (keeps) keepAttributes(node, file);
    else if (old === null) file.mode = node.mode & ~tree.umask;
  } else tree.put(target, node);
}
