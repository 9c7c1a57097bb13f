import { LinkNode } from '../kernel/file-nodes.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import { Failure } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';
import { baseName, demand } from './files.ts';
import { tool } from './tool.ts';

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
    const link = operands.length > 1 ? (operands.pop() as string) : baseName(operands[0] as string);
    for (const target of operands) {
      const at = tree.find(shell.path(link), !options.has('n', 'T'));
      const path = at?.kind === 'folder' ? `${shell.path(link)}/${baseName(target)}` : shell.path(link);
      if (tree.find(path, false) !== null) {
        if (!options.has('f'))
          throw new Failure(`failed to create ${options.has('s') ? 'symbolic' : 'hard'} link '${link}': File exists`);
        tree.remove(path);
      }
      if (options.has('s')) tree.put(path, new LinkNode(shell.host.wallMs(), target));
      else {
        const node = tree.find(shell.path(target));
        if (node === null) throw new Failure(`failed to access '${target}': No such file or directory`);
        if (node.kind === 'folder') throw new Failure(`${target}: hard link not allowed for directory`);
        node.links++;
        tree.put(path, node);
      }
      const shown = at?.kind === 'folder' ? `${link.replace(/\/$/, '')}/${baseName(target)}` : link;
      if (options.has('v')) yield* shell.print(`'${shown}' ${options.has('s') ? '->' : '=>'} '${target}'\n`);
    }
    return 0;
  },
);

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
      else yield* shell.print(found + (options.has('n') ? '' : '\n'));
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
    return loose ? shell.path(path) : null;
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
        yield* shell.warn(`realpath: ${path}: No such file or directory`);
        status = 1;
      }
    }
    return status;
  },
);
