import type { Reach } from '../../engine/reach.ts';
import type { TreeNode } from '../../platform/shell/kernel/file-nodes.ts';
import { absolutePath } from '../../platform/shell/kernel/file-tree.ts';
import type { Steps } from '../../platform/shell/kernel/process.ts';
import { pathsMatching } from '../../platform/shell/language/globbing.ts';
import { Failure, notModelled, WrongUse } from '../../platform/shell/language/leave.ts';
import { mayDiffer } from '../../platform/shell/language/notices.ts';
import { type Command, Shell, type ShellHost } from '../../platform/shell/language/shell.ts';
import { copy } from '../../platform/shell/programs/copies.ts';
import { baseName, everything } from '../../platform/shell/programs/files.ts';
import { tool } from '../../platform/shell/programs/tool.ts';
import { connect } from './ssh.ts';

type HostOf = (name: string) => ShellHost;

/** A path, and a shell on its host. */
interface End {
  readonly shell: Shell;
  readonly path: string;
}

/** What `[HOST:]SOURCE... [HOST:]TARGET` name. */
function* endsOf<Fleet>(
  reach: Reach<Fleet>,
  hostOf: HostOf,
  here: Shell,
  words: readonly string[],
  settings: readonly string[],
): Steps<{ sources: End[]; target: End }> {
  if (words.length < 2) throw new WrongUse('unknown-option', 'a source and a target are needed');
  const ends: End[] = [];
  for (const word of words) {
    const [, name, far] = /^(?:[^@/:]*@)?([^/:]+):(?:~\/?)?(.*)$/.exec(word) ?? [];
    const shell = name === undefined ? here : new Shell(hostOf(yield* connect(reach, here, name, settings)));
    const path = (far ?? word) || '.';
    const [dataDisk] = reach.files?.roots(shell.host.name) ?? [];
    if (dataDisk !== undefined && `${shell.path(path)}/`.startsWith(`${dataDisk}/`))
      throw notModelled(`copying ${word}, on the data disk,`);
    const found = far === undefined ? [] : pathsMatching(shell, path);
    for (const each of found.length > 0 ? found : [path]) ends.push({ shell, path: each });
  }
  return { sources: ends.slice(0, -1), target: ends.at(-1) as End };
}

function nodeAt({ shell, path }: End): TreeNode | null {
  return shell.tree.find(shell.path(path));
}

/** Here a link that is named is followed, and one below it is kept. */
function noticeLinks(here: Shell, { shell, path }: End, keepsLinks: boolean): void {
  const node = shell.tree.find(shell.path(path), path.endsWith('/'));
  const nodes = node === null || keepsLinks ? [node] : [...everything('', node)].map(([, each]) => each);
  if (nodes.some((each) => each?.kind === 'link')) mayDiffer(here, `the copy of a link in ${path}`);
}

function copyTo({ shell, path }: End, node: TreeNode, keepsTimes: boolean): void {
  const place = shell.tree.place(shell.path(path));
  if ([...everything('', node)].some(([, each]) => each === place.folder))
    throw notModelled('copying a folder into itself');
  copy(shell.tree, node, place.path, keepsTimes);
}

/** `scp` of ordinary files. It takes no time. */
export function scp<Fleet>(reach: Reach<Fleet>, hostOf: HostOf): Command {
  return tool(
    { name: 'scp', usage: '[OPTION]... SOURCE... TARGET', letters: '346BCOpqrvi:o:P:F:J:' },
    function* (shell, options, words) {
      const { sources, target } = yield* endsOf(reach, hostOf, shell, words, options.all('o'));
      const into = nodeAt(target)?.kind === 'folder' || target.path.endsWith('/') || sources.length > 1;
      let status = 0;
      for (const source of sources) {
        const node = nodeAt(source);
        noticeLinks(shell, source, false);
        if (node === null || (node.kind === 'folder' && !options.has('r'))) {
          yield* shell.warn(
            `scp: ${source.path}: ${node === null ? 'No such file or directory' : 'not a regular file'}`,
          );
          status = 1;
        } else
          copyTo(
            into ? { ...target, path: `${target.path}/${baseName(source.path)}` } : target,
            node,
            options.has('p'),
          );
      }
      return status;
    },
  );
}

/** Exit codes of rsync(1). */
const FILE_ERROR = 11;
const PARTIAL = 23;

/** `rsync` of ordinary files. With `-v` it lists all that it looked at, and no totals. */
export function rsync<Fleet>(reach: Reach<Fleet>, hostOf: HostOf): Command {
  const names = { archive: 'a', recursive: 'r', verbose: 'v', compress: 'z', quiet: 'q', delete: 'delete' };
  return tool(
    { name: 'rsync', usage: '[OPTION]... SOURCE... TARGET', letters: 'arvzqhe:', names },
    function* (shell, options, words) {
      if (options.has('delete') && !options.has('a', 'r'))
        throw new Failure('--delete does not work without --recursive (-r) or --dirs (-d).');
      const { sources, target } = yield* endsOf(reach, hostOf, shell, words, []);
      if (target.shell !== shell && sources.some((source) => source.shell !== shell))
        throw new Failure('The source and destination cannot both be remote.');
      if (nodeAt({ ...target, path: absolutePath(target.shell.path(target.path), '..') }) === null)
        throw new Failure(`mkdir "${target.path}" failed: No such file or directory (2)`, FILE_ERROR);
      if (options.has('v'))
        shell.notice('firedrill: rsync -v lists unchanged files too here, and no heading, deletions or totals');
      let status = 0;
      for (const source of sources) {
        const node = nodeAt(source);
        // A slash behind a folder means what is in it.
        const name = source.path.endsWith('/') ? '.' : baseName(source.path);
        noticeLinks(shell, source, options.has('a'));
        if (node === null) {
          yield* shell.warn(`rsync: link_stat "${source.path}" failed: No such file or directory (2)`);
          status = PARTIAL;
        } else if (node.kind === 'folder' && !options.has('a', 'r')) yield* shell.print(`skipping directory ${name}\n`);
        else {
          if (node.kind === 'folder' || target.path.endsWith('/') || sources.length > 1)
            target.shell.tree.makeFolders(target.shell.path(target.path));
          const to = nodeAt(target)?.kind === 'folder' ? { ...target, path: `${target.path}/${name}` } : target;
          copyTo(to, node, options.has('a'));
          if (options.has('delete')) removeOthers(node, nodeAt(to) ?? undefined);
          if (!options.has('v')) continue;
          for (const [path, each] of everything(name, node))
            yield* shell.print(`${path.replace(/^\.\//, '')}${each.kind === 'folder' ? '/' : ''}\n`);
        }
      }
      return status;
    },
  );
}

function removeOthers(source: TreeNode | undefined, target: TreeNode | undefined): void {
  if (source?.kind !== 'folder' || target?.kind !== 'folder') return;
  for (const name of target.names()) {
    if (source.get(name) === undefined) target.remove(name);
    else removeOthers(source.get(name), target.get(name));
  }
}
