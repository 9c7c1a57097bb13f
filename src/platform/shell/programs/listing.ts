import { compareText } from '../../../sim/byte-strings.ts';
import { type FolderNode, PlainFile, type TreeNode, timeOf } from '../kernel/file-nodes.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import type { Shell } from '../language/shell.ts';
import { formatTime } from '../text/dates.ts';
import { unescapeFormat } from '../text/escapes.ts';
import { modeText } from './modes.ts';
import { type Options, tool } from './tool.ts';

/** What a folder itself takes, as on ext4. */
const FOLDER_BYTES = 4_096;
const BLOCK_BYTES = 4_096;

export function sizeOf(node: TreeNode): number {
  if (node.kind === 'file') return node.sizeBytes;
  if (node.kind === 'link') return node.target.length;
  return node.kind === 'folder' ? FOLDER_BYTES : 0;
}

function linksOf(node: TreeNode): number {
  return node.kind === 'folder'
    ? 2 + node.names().filter((name) => node.get(name)?.kind === 'folder').length
    : node.links;
}

/** Bytes on the disk, in whole blocks. */
export function usedBytes(node: TreeNode): number {
  if (node.kind === 'folder') return FOLDER_BYTES;
  if (node instanceof PlainFile && node.isSparse) return 0;
  return node.kind === 'file' ? Math.ceil(node.sizeBytes / BLOCK_BYTES) * BLOCK_BYTES : 0;
}

/** `1.5K`, `12M`, as `-h` writes sizes: rounded up, one digit behind the point below ten. */
function humanSize(bytes: number): string {
  if (bytes < 1_024) return String(bytes);
  let value = bytes;
  let unit = -1;
  while (Math.ceil(value) >= 1_024) {
    value /= 1_024;
    unit++;
  }
  const tenths = Math.ceil(value * 10) / 10;
  return `${tenths < 10 ? tenths.toFixed(1) : Math.ceil(value)}${'KMGTPE'[unit]}`;
}

type Entry = readonly [name: string, node: TreeNode];

/** Half a year: older files show their year instead of the time. */
const RECENT_MS = 15_778_476_000;

class Listing {
  private readonly shell: Shell;
  private readonly options: Options;
  private printed = false;

  constructor(shell: Shell, options: Options) {
    this.shell = shell;
    this.options = options;
  }

  sort(entries: readonly Entry[]): Entry[] {
    const { options } = this;
    const by = options.last('tSU');
    const compare = ([one, left]: Entry, [other, right]: Entry): number => {
      const order = by === 't' ? timeOf(right) - timeOf(left) : by === 'S' ? sizeOf(right) - sizeOf(left) : 0;
      return order || (by === 'U' ? 0 : compareText(one, other));
    };
    const sorted = [...entries].sort(compare);
    return options.has('r') ? sorted.reverse() : sorted;
  }

  /** The folders `beside` are listed later, and count for the widths of these lines. */
  *show(entries: readonly Entry[], beside: readonly Entry[] = []): Steps<void> {
    const { options, shell } = this;
    const all = [...entries, ...beside];
    const sizes = all.map(([, node]) => (options.has('h') ? humanSize(sizeOf(node)) : String(sizeOf(node))));
    const width = Math.max(0, ...sizes.map((size) => size.length));
    const links = Math.max(0, ...all.map(([, node]) => String(linksOf(node)).length));
    const named = (node: TreeNode, key: 'owner' | 'group'): string =>
      (node[key] ?? 'root').padEnd(Math.max(...all.map(([, each]) => (each[key] ?? 'root').length)));
    for (const [index, [name, node]] of entries.entries()) {
      this.printed = true;
      const long = options.has('l', 'g', 'o', 'full');
      const owner =
        (options.has('g') ? '' : `${named(node, 'owner')} `) + (options.has('o') ? '' : `${named(node, 'group')} `);
      const details = long
        ? `${modeText(node)} ${String(linksOf(node)).padStart(links)} ${owner}${(sizes[index] as string).padStart(width)} ${this.time(node)} `
        : '';
      if (long && (node.kind === 'special' || (node.kind === 'link' && options.has('F'))))
        mayDiffer(shell, `the line of ls for ${name}`);
      const arrow = long && node.kind === 'link' ? ` -> ${node.target}` : '';
      yield* shell.print(`${details}${name}${this.mark(node)}${arrow}\n`);
    }
  }

  private time({ modifiedMs }: TreeNode): string {
    const style = this.options.text('style');
    if (this.options.has('full') || style === 'full-iso') return formatTime('%F %T.%N %z', modifiedMs);
    if (style === 'long-iso') return formatTime('%F %H:%M', modifiedMs);
    if (style?.startsWith('+') === true) return formatTime(style.slice(1), modifiedMs);
    if (style !== undefined) throw notModelled(`--time-style=${style}`);
    const age = this.shell.host.wallMs() - modifiedMs;
    return formatTime(age >= 0 && age < RECENT_MS ? '%b %e %H:%M' : '%b %e  %Y', modifiedMs);
  }

  private mark(node: TreeNode): string {
    if (!this.options.has('F', 'p')) return '';
    if (node.kind === 'folder') return '/';
    if (this.options.last('Fp') === 'p') return '';
    if (modeText(node).startsWith('p')) return '|';
    return node.kind === 'link' ? '@' : node.kind === 'file' && (node.mode & 0o111) !== 0 ? '*' : '';
  }

  *folder(name: string, folder: FolderNode, titled: boolean): Steps<void> {
    const { options, shell } = this;
    if (this.printed) yield* shell.print('\n');
    this.printed = true;
    if (titled) yield* shell.print(`${name}:\n`);
    const names = folder.names().filter((each) => options.has('a', 'A') || !each.startsWith('.'));
    const dots: Entry[] =
      options.last('aA') === 'a'
        ? [
            ['.', folder],
            ['..', shell.tree.get(shell.path(`${name}/..`))],
          ]
        : [];
    const entries = this.sort([...dots, ...names.map((each): Entry => [each, folder.get(each) as TreeNode])]);
    if (options.has('l', 'g', 'o', 'full')) {
      const bytes = entries.reduce((sum, [, node]) => sum + usedBytes(node), 0);
      yield* shell.print(`total ${options.has('h') ? humanSize(bytes) : Math.floor(bytes / 1_024)}\n`);
    }
    yield* this.show(entries);
    if (!options.has('R')) return;
    for (const [each, node] of entries) {
      if (node.kind === 'folder' && each !== '.' && each !== '..')
        yield* this.folder(`${name.replace(/\/$/, '')}/${each}`, node, true);
    }
  }
}

export const ls = tool(
  {
    name: 'ls',
    usage: '[OPTION]... [FILE]...',
    letters: 'laAh1tSrRdFpUgo',
    names: {
      all: 'a',
      'almost-all': 'A',
      'human-readable': 'h',
      reverse: 'r',
      recursive: 'R',
      directory: 'd',
      classify: 'F',
      'time-style': 'style:',
      'full-time': 'full',
      color: 'color?',
    },
    wrong: 2,
  },
  function* (shell, options, paths) {
    const listing = new Listing(shell, options);
    const files: Entry[] = [];
    const folders: Entry[] = [];
    let status = 0;
    for (const path of paths.length === 0 ? ['.'] : paths) {
      const full = shell.path(path);
      const node =
        shell.tree.find(full, !options.has('l', 'd', 'F', 'g', 'o', 'full') || path.endsWith('/')) ??
        shell.tree.find(full, false);
      if (node === null) {
        yield* printError(shell, `ls: cannot access '${path}': No such file or directory`);
        status = 2;
      } else (node.kind === 'folder' && !options.has('d') ? folders : files).push([path, node]);
    }
    yield* listing.show(listing.sort(files), folders);
    for (const [path, node] of listing.sort(folders)) {
      yield* listing.folder(path, node as FolderNode, paths.length > 1 || options.has('R'));
    }
    return status;
  },
);

const STAT = `  File: %n
  Size: %-10s\tBlocks: %-10b IO Block: 4096   %F
Access: (%04a/%A)  Uid: (    0/    root)   Gid: (    0/    root)
Access: %x
Modify: %y
Change: %z
 Birth: %w`;

function statField(path: string, node: TreeNode, letter: string): string | null {
  const stamp = formatTime('%F %T.%N %z', node.modifiedMs);
  const size = sizeOf(node);
  const kind = { file: size > 0 ? 'regular file' : 'regular empty file', folder: 'directory', link: 'symbolic link', special: 'character special file' };
  switch (letter) {
    case 'n': return path;
    case 'N': return node.kind === 'link' ? `'${path}' -> '${node.target}'` : `'${path}'`;
    case 's': return String(size);
    case 'b': return String(Math.ceil(usedBytes(node) / 512));
    case 'B': return '512';
    case 'o': return String(BLOCK_BYTES);
    case 'a': return (node.mode & 0o7777).toString(8);
    case 'A': return modeText(node);
    case 'F': return modeText(node).startsWith('p') ? 'fifo' : kind[node.kind];
    case 'f': return (node.mode | ('?pc?d???-?l'.indexOf(modeText(node).charAt(0)) << 12)).toString(16);
    case 'h': return String(linksOf(node));
    case 'u':
    case 'g': return (node.owner ?? node.group ?? 'root') === 'root' ? '0' : null;
    case 'U': return node.owner ?? 'root';
    case 'G': return node.group ?? 'root';
    case 'm': return '/';
    case 'x':
    case 'y':
    case 'z':
    case 'w': return stamp;
    case 'X':
    case 'Y':
    case 'Z':
    case 'W': return String(Math.floor(timeOf(node) / 1_000));
    case '%': return '%';
    default: return null;
  }
} // biome-ignore format: a table reads better in rows

export const stat = tool(
  {
    name: 'stat',
    usage: '[OPTION]... FILE...',
    letters: 'c:L',
    names: { format: 'c', printf: 'printf:', dereference: 'L' },
  },
  function* (shell, options, paths) {
    if (paths.length === 0) throw new Failure('missing operand');
    const printf = options.text('printf');
    const format = options.text('c') ?? printf ?? STAT;
    if (format === STAT) mayDiffer(shell, 'the full report of stat');
    else if (/%[xzwXZWm]/.test(format))
      mayDiffer(shell, 'a time other than that of the last change of content, or the mount point,');
    const lacking = /%[-\d]*[.#+'][\d.]*\w/.exec(format);
    if (lacking !== null) throw notModelled(`the field ${lacking[0]}`);
    let status = 0;
    for (const path of paths) {
      const node = shell.tree.find(shell.path(path), options.has('L') || path.endsWith('/'));
      if (node === null) {
        yield* printError(shell, `stat: cannot statx '${path}': No such file or directory`);
        status = 1;
        continue;
      }
      const text = format.replace(/%(-?)(0?)(\d*)([a-zA-Z%])/g, (whole, left, zero, width, letter) => {
        const value =
          letter === 'i' ? String(shell.tree.inode(shell.path(path), options.has('L'))) : statField(path, node, letter);
        if (value === null) throw notModelled(`the field ${whole}`);
        return left === '-' ? value.padEnd(Number(width)) : value.padStart(Number(width), zero === '' ? ' ' : '0');
      });
      yield* shell.print(printf === undefined ? `${text}\n` : unescapeFormat(text));
    }
    return status;
  },
);

export const du = tool(
  {
    name: 'du',
    counts: 'd',
    exclusive: ['sa'],
    usage: '[OPTION]... [FILE]...',
    letters: 'shackmbd:x',
    names: {
      summarize: 's',
      'human-readable': 'h',
      all: 'a',
      total: 'c',
      bytes: 'b',
      'apparent-size': 'apparent',
      'max-depth': 'd',
      'one-file-system': 'x',
    },
  },
  function* (shell, options, paths) {
    const exact = options.has('b', 'apparent');
    if (options.has('s') && options.count('d'))
      throw new Failure(`warning: summarizing conflicts with --max-depth=${options.text('d')}`);
    const scale = options.last('bhkm');
    const unit = scale === 'b' ? 1 : scale === 'm' ? 1_048_576 : 1_024;
    const shown = (bytes: number): string => (scale === 'h' ? humanSize(bytes) : String(Math.ceil(bytes / unit)));
    const deepest = options.has('s') ? 0 : Number(options.text('d') ?? Number.POSITIVE_INFINITY);
    const seen = new Set<TreeNode>();
    const measure = function* (path: string, node: TreeNode, depth: number): Steps<number> {
      if (seen.has(node)) return 0;
      seen.add(node);
      let bytes = exact ? sizeOf(node) : usedBytes(node);
      if (node.kind === 'folder') {
        for (const name of node.names())
          bytes += yield* measure(`${path.replace(/\/$/, '')}/${name}`, node.get(name) as TreeNode, depth + 1);
      }
      if (depth <= deepest && (depth === 0 || node.kind === 'folder' || options.has('a')))
        yield* shell.print(`${shown(bytes)}\t${path}\n`);
      return bytes;
    };
    let total = 0;
    let status = 0;
    for (const path of paths.length === 0 ? ['.'] : paths) {
      const node = shell.tree.find(shell.path(path), path.endsWith('/'));
      if (node !== null) total += yield* measure(path, node, 0);
      else {
        yield* printError(shell, `du: cannot access '${path}': No such file or directory`);
        status = 1;
      }
    }
    if (options.has('c')) yield* shell.print(`${shown(total)}\ttotal\n`);
    return status;
  },
);
