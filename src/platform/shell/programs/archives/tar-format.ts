import { toBytes, toText } from '../../../../sim/byte-strings.ts';
import type { TreeNode } from '../../kernel/file-nodes.ts';
import { LinkNode } from '../../kernel/file-nodes.ts';
import { Failure, notModelled } from '../../language/leave.ts';
import type { Shell } from '../../language/shell.ts';

export const RECORD_BYTES = 512;
/** tar writes twenty records at a time. */
const BLOCK_BYTES = 20 * RECORD_BYTES;
const NAME_BYTES_MAX = 100;

export interface Member {
  /** Folders end with a slash. */
  readonly name: string;
  readonly node: TreeNode;
}

const octal = (value: number, width: number): string =>
  `${Math.floor(value)
    .toString(8)
    .padStart(width - 1, '0')}\0`;
const field = (text: string, width: number): string => text.slice(0, width).padEnd(width, '\0');
const filled = (bytes: string, unit: number): string => field(bytes, Math.ceil(bytes.length / unit) * unit);

function record(path: string, type: string, node: TreeNode, bytes: string): string {
  const link = node.kind === 'link' ? toBytes(node.target) : '';
  if (link.length > NAME_BYTES_MAX) throw notModelled(`a link of more than ${NAME_BYTES_MAX} bytes`);
  const before =
    field(path, NAME_BYTES_MAX) +
    octal(node.mode & 0o7777, 8) +
    octal(0, 8).repeat(2) +
    octal(bytes.length, 12) +
    octal(node.modifiedMs / 1_000, 12);
  const after = `${type}${field(link, NAME_BYTES_MAX)}ustar  \0${field(node.owner ?? 'root', 32)}${field(node.group ?? 'root', 32)}`;
  return field(`${before}${octal(sumOf(before, after), 7)} ${after}`, RECORD_BYTES) + filled(bytes, RECORD_BYTES);
}

/** Of a header, in which the sum itself counts as blanks. */
function sumOf(before: string, after: string): number {
  return [...`${before}        ${after}`].reduce((total, letter) => total + letter.charCodeAt(0), 0);
}

/** In GNU's format, where a long name is a member of its own. */
export function packed(members: readonly Member[]): string {
  const records = members.map(({ name, node }) => {
    const path = toBytes(name);
    const long = path.length > NAME_BYTES_MAX ? record('././@LongLink', 'L', node, `${path}\0`) : '';
    return (
      long +
      record(
        path,
        node.kind === 'folder' ? '5' : node.kind === 'link' ? '2' : '0',
        node,
        node.kind === 'file' ? node.read() : '',
      )
    );
  });
  return filled(records.join('') + '\0'.repeat(2 * RECORD_BYTES), BLOCK_BYTES);
}

export function* unpacked({ tree }: Shell, archive: string): Generator<Member> {
  let longName: string | undefined;
  for (let at = 0; at + RECORD_BYTES <= archive.length && archive[at] !== '\0';) {
    const header = archive.slice(at, at + RECORD_BYTES);
    const text = (from: number, length: number): string => header.slice(from, from + length).replace(/\0.*$/s, '');
    const number = (from: number, length: number): number => Number.parseInt(text(from, length), 8);
    if (number(148, 8) !== sumOf(header.slice(0, 148), header.slice(156)))
      throw new Failure('This does not look like a tar archive', 2);
    const [size, modifiedMs, type] = [number(124, 12), number(136, 12) * 1_000, text(156, 1)];
    const bytes = archive.slice(at + RECORD_BYTES, at + RECORD_BYTES + size);
    at += RECORD_BYTES + Math.ceil(size / RECORD_BYTES) * RECORD_BYTES;
    if (!/^[025Lxg]?$/.test(type)) throw notModelled(`a member of type ${type}`);
    if (/[Lxg]/.test(type)) longName = type === 'L' ? bytes.slice(0, -1) : /^\d+ path=(.*)/m.exec(bytes)?.[1];
    else {
      const node =
        type === '5'
          ? tree.newFolder()
          : type === '2'
            ? new LinkNode(modifiedMs, toText(text(157, 100)))
            : tree.newFile(bytes);
      Object.assign(node, {
        mode: number(100, 8),
        modifiedMs,
        owner: text(265, 32) || 'root',
        group: text(297, 32) || 'root',
      });
      yield { name: toText(longName ?? [text(345, 155), text(0, 100)].filter(Boolean).join('/')), node };
      longName = undefined;
    }
    if (at > archive.length) throw new Failure('Unexpected EOF in archive', 2);
  }
}
