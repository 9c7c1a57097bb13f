import type { TreeNode } from '../kernel/file-nodes.ts';
import { notModelled } from '../language/leave.ts';
import { tool } from './tool.ts';

export const tree = tool(
  { name: 'tree', usage: '[-adf] [-L LEVEL] [DIRECTORY]...', letters: 'adfL:' },
  function* (shell, options, paths) {
    const deepest = options.count('L', 1) ?? Number.POSITIVE_INFINITY;
    const counts = { folders: 0, files: 0 };
    const below = (path: string, node: TreeNode, indent: string): string => {
      counts[node.kind === 'folder' ? 'folders' : 'files']++;
      if (node.kind !== 'folder' || indent.length / 4 >= deepest)
        return node.kind === 'link' ? ` -> ${node.target}\n` : '\n';
      const names = node
        .names()
        .filter(
          (name) =>
            (options.has('a') || !name.startsWith('.')) && (!options.has('d') || node.get(name)?.kind === 'folder'),
        );
      const rows = names.map((name) => {
        const [branch, line] = name === names.at(-1) ? ['└── ', '    '] : ['├── ', '│\u00a0\u00a0 '];
        const full = `${path}/${name}`;
        return (
          indent + branch + (options.has('f') ? full : name) + below(full, node.get(name) as TreeNode, indent + line)
        );
      });
      return `\n${rows.join('')}`;
    };
    for (const path of paths.length === 0 ? ['.'] : paths)
      yield* shell.print(path + below(path, shell.tree.get(shell.path(path)), ''));
    const files = options.has('d') ? '' : `, ${counts.files} file${counts.files === 1 ? '' : 's'}`;
    yield* shell.print(`\n${counts.folders} director${counts.folders === 1 ? 'y' : 'ies'}${files}\n`);
    return 0;
  },
);

/** By the first of these that its bytes match. Of an archive the real tool goes on to tell more. */
const KINDS: readonly (readonly [RegExp, ...Kind])[] = [
  [/^$/, 'empty', 'inode/x-empty; charset=binary'],
  [/^.\x8b/s, 'gzip compressed data', 'application/gzip; charset=binary'],
  [/^.{257}ustar/s, 'POSIX tar archive (GNU)', 'application/x-tar; charset=binary'],
  [/^#!.*bash/, 'Bourne-Again shell script, ASCII text executable', 'text/x-shellscript; charset=us-ascii'],
  [/^#!\/bin\/sh/, 'POSIX shell script, ASCII text executable', 'text/x-shellscript; charset=us-ascii'],
  [/^#!.*python/, 'Python script, ASCII text executable', 'text/x-script.python; charset=us-ascii'],
  [/^<\?xml version="1.0"/, 'XML 1.0 document, ASCII text', 'text/xml; charset=us-ascii'],
  [/^BZh9/, 'bzip2 compressed data, block size = 900k', 'application/x-bzip2; charset=binary'],
  [/^([\t -~]*\r\n)+$/, 'ASCII text, with CRLF line terminators', 'text/plain; charset=us-ascii'],
  [/^\{\s*".*\}\s*$/s, 'JSON text data', 'application/json; charset=us-ascii'],
  [/^[\t -~]+$/, 'ASCII text, with no line terminators', 'text/plain; charset=us-ascii'],
  [/^(?!#!|[<[]|-----|(?:.*,.*,.*\n){2})[\t\n -~]+$/, 'ASCII text', 'text/plain; charset=us-ascii'],
];

type Kind = readonly [words: string, mime: string];

function kindOf(path: string, node: TreeNode | null): Kind {
  const missing = `cannot open \`${path}' (No such file or directory)`;
  if (node === null) return [missing, missing];
  if (node.kind === 'folder') return ['directory', 'inode/directory; charset=binary'];
  if (node.kind === 'link') return [`symbolic link to ${node.target}`, 'inode/symlink; charset=binary'];
  const kind = KINDS.find(([pattern]) => node.kind === 'file' && pattern.test(node.read()));
  if (kind === undefined) throw notModelled(`the kind of ${path}`);
  return [kind[1], kind[2]];
}

export const file = tool(
  {
    name: 'file',
    usage: '[-biL] FILE...',
    letters: 'biL',
    names: { mime: 'i', 'mime-type': 'type', brief: 'b', dereference: 'L' },
  },
  function* (shell, options, paths) {
    const width = Math.max(...paths.map((path) => path.length)) + 2;
    for (const path of paths) {
      const [words, mime] = kindOf(path, shell.tree.find(shell.path(path), options.has('L')));
      if (mime.startsWith('text/plain'))
        shell.notice('firedrill: file does not detect languages or long lines in a text here');
      if (words.startsWith('gzip') && !options.has('i', 'type'))
        shell.notice('firedrill: file leaves out the name, time and size within gzip data here');
      const kind = options.has('i') ? mime : options.has('type') ? mime.split(';')[0] : words;
      yield* shell.print(`${options.has('b') ? '' : `${path}:`.padEnd(width)}${kind}\n`);
    }
    return 0;
  },
);
