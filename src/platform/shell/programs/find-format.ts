import type { TreeNode } from '../kernel/file-nodes.ts';
import { timeOf } from '../kernel/file-nodes.ts';
import { notModelled } from '../language/leave.ts';
import { formatTime } from '../text/dates.ts';
import { unescapeFormat } from '../text/escapes.ts';
import { baseName } from './files.ts';
import { sizeOf, usedBytes } from './listing.ts';
import { modeText } from './modes.ts';

/** A file that `find` looks at. */
export interface Found {
  readonly path: string;
  readonly node: TreeNode;
  /** Below the folder that was named. */
  readonly within: string;
  readonly depth: number;
  pruned: boolean;
}

/** `-printf` */
export function foundText(format: string, { path, node, within, depth }: Found): string {
  const fields: Readonly<Record<string, string>> = {
    p: path,
    f: baseName(path),
    h: path.includes('/') ? path.replace(/\/[^/]*$/, '') : '.',
    P: within,
    s: String(sizeOf(node)),
    m: (node.mode & 0o7777).toString(8),
    y: { file: 'f', folder: 'd', link: 'l', special: 'c' }[node.kind],
    d: String(depth),
    u: node.owner ?? 'root',
    g: node.group ?? 'root',
    M: modeText(node),
    l: node.kind === 'link' ? node.target : '',
    k: String(usedBytes(node) / 1_024),
    t: formatTime('%a %b %e %T.%N0 %Y', node.modifiedMs),
    '%': '%',
    'T@': (node.modifiedMs / 1_000).toFixed(10),
    'T+': formatTime('%F+%T.%N0', node.modifiedMs),
  };
  return format
    .replace(/\\(?:[0-7]{1,3}|[abfnrtv\\])/g, unescapeFormat)
    .replace(/%(-?)(\d*)(?:\.(\d+))?(T[\s\S]|.)/g, (whole, left, width, most, field: string) => {
      if (/^t/i.test(field)) timeOf(node);
      const known = fields[field]?.slice(0, most);
      if (known !== undefined)
        return left === ''
          ? known.padStart(Number(width), width.startsWith('0') && 'md'.includes(field) ? '0' : ' ')
          : known.padEnd(Number(width));
      if (!field.startsWith('T')) throw notModelled(`the field ${whole}`);
      return formatTime(`%${field.slice(1)}${/T[ST]/.test(field) ? '.%N0' : ''}`, node.modifiedMs);
    });
}
