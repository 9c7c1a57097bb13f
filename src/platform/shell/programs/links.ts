import { LinkNode } from '../kernel/file-nodes.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import { absolutePath } from '../kernel/file-tree.ts';
import { Failure } from '../language/leave.ts';
import { printError } from '../language/notices.ts';
import type { Shell } from '../language/shell.ts';
import { nameQuoted } from '../text/quote.ts';
import { baseName, demand } from './files.ts';
import { type Options, tool } from './tool.ts';

export const ln = tool(
  {
    name: 'ln',
    usage: '[OPTION]... TARGET... LINK_NAME',
    letters: 'sfnTv',
    names: {
      symbolic: 's',
      force: 'f',
      'no-dereference': 'n',
      'no-target-directory': 'T',
      verbose: 'v',
    },
  },
  function* (shell, options, operands) {
    demand(operands);
    const { tree } = shell;
    const link = operands.length > 1 ? (operands.pop() as string) : '.';
    const isInto =
      !options.has('T') && tree.find(shell.path(link), !options.has('n') || link.endsWith('/'))?.kind === 'folder';
    if (!isInto && (operands.length > 1 || link.endsWith('/')))
      throw new Failure(`target '${link}': No such file or directory`);
    let status = 0;
    for (const target of operands) {
      const name = isInto ? `${link.replace(/\/$/, '')}/${baseName(target)}` : link;
      const problem = makeLink(shell, options, target, name);
      if (problem !== '') {
        yield* printError(shell, `ln: ${problem}`);
        status = 1;
      } else if (options.has('v'))
        yield* shell.print(`${nameQuoted(name)} ${options.has('s') ? '->' : '=>'} ${nameQuoted(target)}\n`);
    }
    return status;
  },
);

/** Answers what is wrong, or ''. */
function makeLink(shell: Shell, options: Options, target: string, name: string): string {
  const { tree } = shell;
  const path = shell.path(name);
  const old = tree.find(path, false);
  const node = options.has('s')
    ? new LinkNode(shell.host.wallMs(), target)
    : tree.find(shell.path(target), target.endsWith('/'));
  if (node === null || target === '') return `failed to access '${target}': No such file or directory`;
  if (node.kind === 'folder') return `${target}: hard link not allowed for directory`;
  if (old !== null) {
    if (!options.has('f'))
      return `failed to create ${options.has('s') ? 'symbolic' : 'hard'} link '${name}': File exists`;
    if (old.kind === 'folder') return `${name}: cannot overwrite directory`;
    if (old.kind !== 'link' && shell.path(target) === path) return `'${target}' and '${name}' are the same file`;
    tree.remove(path);
  }
  tree.put(path, node);
  if (!options.has('s')) node.links++;
  return '';
}

export const readlink = tool(
  {
    name: 'readlink',
    usage: '[OPTION]... FILE...',
    letters: 'femnqsv',
    names: { canonicalize: 'f', 'canonicalize-existing': 'e', 'canonicalize-missing': 'm' },
  },
  function* (shell, options, paths) {
    demand(paths);
    let status = 0;
    for (const path of paths) {
      const found = options.has('f', 'e', 'm')
        ? realPath(shell, path, options.has('e'), options.has('m'))
        : linkTarget(shell, path);
      if (found === null) status = 1;
      else yield* shell.print(found + (options.has('n') && paths.length === 1 ? '' : '\n'));
    }
    return status;
  },
);

function linkTarget(shell: Shell, path: string): string | null {
  const node = shell.tree.find(shell.path(path), false);
  return node?.kind === 'link' ? node.target : null;
}

/** The path without links; null when it leads nowhere. `whole`: its last part has to exist, `loose`: no part has to. */
function realPath(shell: Shell, path: string, whole: boolean, loose: boolean): string | null {
  try {
    const place = shell.tree.place(shell.path(path));
    return place.node === null && whole ? null : place.path;
  } catch (error) {
    if (!(error instanceof FileProblem)) throw error;
    return loose ? absolutePath('/', shell.path(path)) : null;
  }
}

export const realpath = tool(
  {
    name: 'realpath',
    usage: '[OPTION]... FILE...',
    letters: 'emq',
  },
  function* (shell, options, paths) {
    demand(paths);
    let status = 0;
    for (const path of paths) {
      const found = realPath(shell, path, options.has('e'), options.has('m'));
      if (found !== null) yield* shell.print(`${found}\n`);
      else {
        yield* printError(shell, `realpath: ${path}: No such file or directory`);
        status = 1;
      }
    }
    return status;
  },
);
