import { compareText, toText } from '../../../sim/byte-strings.ts';
import type { FolderNode } from '../kernel/file-nodes.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import type { Shell } from '../language/shell.ts';
import { formatTime } from '../text/dates.ts';
import { readPathOr } from './inputs.ts';
import { type Options, tool } from './tool.ts';

/** Lines from..to of the one text stand where from..to of the other stand. */
interface Hunk {
  readonly left: readonly [from: number, to: number];
  readonly right: readonly [from: number, to: number];
}

/** The differences by the longest common subsequence; files of runbooks are small. */
function hunksOf(
  left: readonly string[],
  right: readonly string[],
  same: (one: string, other: string) => boolean,
): Hunk[] {
  const common = Array.from({ length: left.length + 1 }, () => new Uint32Array(right.length + 1));
  for (let row = left.length - 1; row >= 0; row--) {
    const here = common[row] as Uint32Array;
    const below = common[row + 1] as Uint32Array;
    for (let column = right.length - 1; column >= 0; column--) {
      here[column] = same(left[row] as string, right[column] as string)
        ? (below[column + 1] as number) + 1
        : Math.max(below[column] as number, here[column + 1] as number);
    }
  }
  const hunks: Hunk[] = [];
  let row = 0;
  let column = 0;
  const equal = (): boolean =>
    row < left.length && column < right.length && same(left[row] as string, right[column] as string);
  while (row < left.length || column < right.length) {
    if (equal()) {
      row++;
      column++;
      continue;
    }
    const begin = [row, column] as const;
    while ((row < left.length || column < right.length) && !equal()) {
      const down = common[row + 1]?.[column] ?? -1;
      const across = common[row]?.[column + 1] ?? -1;
      if (column >= right.length || (row < left.length && down >= across)) row++;
      else column++;
    }
    hunks.push({ left: [begin[0], row], right: [begin[1], column] });
  }
  return hunks;
}

function rangeText([from, to]: readonly [number, number]): string {
  return to - from <= 1 ? String(from === to ? from : from + 1) : `${from + 1},${to}`;
}

function plainText({ left, right }: Hunk, lines: readonly string[], others: readonly string[]): string {
  const kind = left[0] === left[1] ? 'a' : right[0] === right[1] ? 'd' : 'c';
  const gone = lines.slice(...left).map((line) => `< ${line}\n`);
  const come = others.slice(...right).map((line) => `> ${line}\n`);
  return `${rangeText(left)}${kind}${rangeText(right)}\n${gone.join('')}${kind === 'c' ? '---\n' : ''}${come.join('')}`;
}

/** Hunks whose contexts touch stand in one block of `diff -u`. */
function unifiedText(
  hunks: readonly Hunk[],
  lines: readonly string[],
  others: readonly string[],
  context: number,
): string {
  const groups: Hunk[][] = [];
  for (const hunk of hunks) {
    const last = groups.at(-1)?.at(-1);
    if (last !== undefined && hunk.left[0] - last.left[1] <= 2 * context) groups.at(-1)?.push(hunk);
    else groups.push([hunk]);
  }
  const length = (from: number, to: number): string =>
    to - from === 1 ? `${to}` : `${from === to ? from : from + 1},${to - from}`;
  return groups
    .map((group) => {
      const [first, last] = [group[0] as Hunk, group.at(-1) as Hunk];
      const from = Math.max(0, first.left[0] - context);
      const to = Math.min(lines.length, last.left[1] + context);
      const shift = first.right[0] - first.left[0];
      const endShift = last.right[1] - last.left[1];
      let text = `@@ -${length(from, to)} +${length(from + shift, to + endShift)} @@\n`;
      let at = from;
      for (const { left, right } of group) {
        for (; at < left[0]; at++) text += ` ${lines[at]}\n`;
        for (; at < left[1]; at++) text += `-${lines[at]}\n`;
        for (const line of others.slice(...right)) text += `+${line}\n`;
      }
      for (; at < to; at++) text += ` ${lines[at]}\n`;
      return text;
    })
    .join('');
}

function comparison(options: Options): (one: string, other: string) => boolean {
  const key = (whole: string): string => {
    const line = options.has('w', 'b') ? whole.replace(/\n.*/, '') : whole;
    const spaced = options.has('w')
      ? line.replace(/\s+/g, '')
      : options.has('b')
        ? line.replace(/\s+/g, ' ').trimEnd()
        : line;
    return options.has('i') ? spaced.toLowerCase() : spaced;
  };
  return (one, other) => one === other || key(one) === key(other);
}

export const diff = tool(
  {
    name: 'diff',
    most: 2,
    counts: 'U',
    usage: '[OPTION]... FILES',
    letters: 'uqswbirU:',
    names: {
      recursive: 'r',
      brief: 'q',
      'report-identical-files': 's',
      unified: 'u',
      'ignore-all-space': 'w',
      'ignore-space-change': 'b',
      'ignore-case': 'i',
      color: 'color?',
    },
    wrong: 2,
  },
  (shell, options, [first, second]) => {
    if (first === undefined || second === undefined) throw new Failure(`missing operand after '${first ?? 'diff'}'`, 2);
    return compare(shell, options, first, second, '');
  },
);

function* compareFolders(
  shell: Shell,
  options: Options,
  paths: readonly string[],
  folders: readonly FolderNode[],
): Steps<number> {
  let status = 0;
  for (const name of [...new Set(folders.flatMap((folder) => folder.names()))].sort(compareText)) {
    const lacking = folders.findIndex((folder) => folder.get(name) === undefined);
    const [one = '', other = ''] = paths.map((path) => `${path.replace(/\/$/, '')}/${name}`);
    if (lacking >= 0) yield* shell.print(`Only in ${paths[1 - lacking]}: ${name}\n`);
    const title = `diff ${shell.process?.name.match(/(?<= )-(?:U )?\S+/g)?.join(' ')} ${one} ${other}\n`;
    status = Math.max(status, lacking >= 0 ? 1 : yield* compare(shell, options, one, other, title));
  }
  return status;
}

function* compare(shell: Shell, options: Options, first: string, second: string, title: string): Steps<number> {
  const folders = [first, second]
    .map((path) => shell.tree.find(shell.path(path)))
    .filter((node) => node?.kind === 'folder');
  if (folders.length === 2 && options.has('r')) return yield* compareFolders(shell, options, [first, second], folders);
  if (folders.length > 0) throw notModelled('a folder without -r, or against a file,');
  const [one, other] = [yield* linesOf(shell, first), yield* linesOf(shell, second)];
  shell.spend((one.length * other.length) / 64);
  const hunks = hunksOf(one, other, comparison(options));
  if (hunks.length === 0) {
    if (options.has('s')) yield* shell.print(`Files ${first} and ${second} are identical\n`);
    return 0;
  }
  const moved = hunks.some(
    ({ left, right }) =>
      one.slice(...left).some((line) => other.includes(line)) ||
      other.slice(...right).some((line) => one.includes(line)),
  );
  if (moved && !options.has('q')) mayDiffer(shell, 'which of several equal lines diff pairs');
  if (options.has('q')) yield* shell.print(`Files ${first} and ${second} differ\n`);
  else if ([...one, ...other].some((line) => line.includes('\0')))
    yield* shell.print(`Binary files ${first} and ${second} differ\n`);
  else if (options.has('u', 'U')) {
    yield* shell.print(`${title}--- ${first}\t${stamp(shell, first)}\n+++ ${second}\t${stamp(shell, second)}\n`);
    yield* shell.print(unifiedText(hunks, one, other, Number(options.text('U') ?? 3)));
  } else yield* shell.print(title + hunks.map((hunk) => plainText(hunk, one, other)).join(''));
  return 1;
}

const bytesOf = (shell: Shell, path: string): Steps<string> => readPathOr(shell, path, 2);

function* linesOf(shell: Shell, path: string): Steps<string[]> {
  const lines = toText(yield* bytesOf(shell, path)).split('\n');
  const open = lines.pop();
  return open === '' ? lines : [...lines, `${open}\n\\ No newline at end of file`];
}

function stamp(shell: Shell, path: string): string {
  return formatTime('%F %T.%N %z', shell.tree.find(shell.path(path))?.modifiedMs ?? shell.host.wallMs());
}

export const cmp = tool(
  {
    name: 'cmp',
    usage: '[OPTION]... FILE1 FILE2',
    letters: 's',
    names: { quiet: 's', silent: 's' },
    wrong: 2,
  },
  function* (shell, options, [first, second = '-', skip]) {
    if (skip !== undefined) throw notModelled('skipping bytes');
    if (first === undefined) throw new Failure('missing operand', 2);
    const [one, other] = [yield* bytesOf(shell, first), yield* bytesOf(shell, second)];
    if (one === other) return 0;
    let at = 0;
    while (at < one.length && at < other.length && one[at] === other[at]) at++;
    const line = one.slice(0, at).split('\n').length;
    if (options.has('s')) return 1;
    if (at < one.length && at < other.length)
      yield* shell.print(`${first} ${second} differ: byte ${at + 1}, line ${line}\n`);
    else
      yield* printError(
        shell,
        `cmp: EOF on ${one.length < other.length ? first : second} after byte ${at}, in line ${line}`,
      );
    return 1;
  },
);
