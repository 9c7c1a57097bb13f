import type { TreeNode } from '../kernel/file-nodes.ts';
import { Device } from '../kernel/open-file.ts';
import { notModelled } from '../language/leave.ts';
import { GREP_NAMES } from './grep.ts';
import { captured } from './inputs.ts';
import { tool } from './tool.ts';

/** Letters that mean the same to ripgrep and to grep. */
const AS_GREP = 'FivnclqoHwxam:e:f:A:B:C:';

/** ripgrep as far as it is `grep -rP` without hidden files. */
export const rg = tool(
  {
    name: 'rg',
    usage: '[OPTION]... PATTERN [PATH]...',
    letters: `${AS_GREP}INsSg:`,
    names: {
      ...Object.fromEntries(Object.entries(GREP_NAMES).filter(([, letter]) => AS_GREP.includes(letter))),
      glob: 'g',
      hidden: 'hidden',
      'no-filename': 'I',
      'no-line-number': 'N',
      'no-ignore': 'all',
      'case-sensitive': 's',
      'smart-case': 'S',
    },
    wrong: 2,
  },
  function* (shell, options, operands) {
    const args = [...AS_GREP].flatMap((letter) => options.all(letter).map((value) => `-${letter}${value}`));
    for (const glob of options.all('g'))
      args.push(glob.startsWith('!') ? `--exclude=${glob.slice(1)}` : `--include=${glob}`);
    if (options.has('I')) args.push('-h');
    if (options.has('S') && !/[A-Z]/.test(options.text('e') ?? operands[0] ?? '')) args.push('-i');
    if (!options.has('hidden')) args.push('--exclude=.*', '--exclude-dir=.*');
    if (operands.length > (options.has('e', 'f') ? 0 : 1) || shell.files[0] instanceof Device) args.push('-r');
    const { code, printed } = yield* captured(shell, ['grep', '-P', ...args, '--', ...operands]);
    yield* shell.write(1, options.has('c') ? printed.replace(/^(?:.*:)?0\n/gm, '') : printed);
    return code;
  },
);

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
const KINDS: readonly (readonly [RegExp, string])[] = [
  [/^$/, 'empty'],
  [/^.\x8b/s, 'gzip compressed data'],
  [/^.{257}ustar/s, 'POSIX tar archive'],
  [/^#!.*bash/, 'Bourne-Again shell script, ASCII text executable'],
  [/^#!\/bin\/sh/, 'POSIX shell script, ASCII text executable'],
  [/^\{\s*".*\}\s*$/s, 'JSON text data'],
  [/^[\t -~]+$/, 'ASCII text, with no line terminators'],
  [/^[\t\n -~]+$/, 'ASCII text'],
];

function kindOf(path: string, node: TreeNode | null): string {
  if (node === null) return `cannot open \`${path}' (No such file or directory)`;
  if (node.kind === 'folder') return 'directory';
  if (node.kind === 'link') return `symbolic link to ${node.target}`;
  const kind = KINDS.find(([pattern]) => node.kind === 'file' && pattern.test(node.read()));
  if (kind === undefined) throw notModelled(`the kind of ${path}`);
  return kind[1];
}

export const file = tool(
  { name: 'file', usage: '[-bL] FILE...', letters: 'bL', names: { brief: 'b', dereference: 'L' } },
  function* (shell, options, paths) {
    const width = Math.max(...paths.map((path) => path.length)) + 2;
    for (const path of paths) {
      const kind = kindOf(path, shell.tree.find(shell.path(path), options.has('L')));
      yield* shell.print(`${options.has('b') ? '' : `${path}:`.padEnd(width)}${kind}\n`);
    }
    return 0;
  },
);
