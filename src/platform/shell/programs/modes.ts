import type { TreeNode } from '../kernel/file-nodes.ts';
import { Failure, notModelled } from '../language/leave.ts';

const WHO: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };
const RIGHTS: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, X: 0o111, s: 0o6000, t: 0o1000 };

/** Sets the rights of a file: `600`, `+x`, `u=rw,go-w`. @throws Failure when the mode is none */
export function changeMode(node: Pick<TreeNode, 'kind' | 'mode'>, mode: string, umask = 0o022): void {
  if (/^0*[0-7]{1,4}$/.test(mode)) {
    // A folder keeps its set-ID bits unless five digits are given.
    node.mode = Number.parseInt(mode, 8) | (node.kind === 'folder' && mode.length < 5 ? node.mode & 0o6000 : 0);
    return;
  }
  for (const part of mode.split(',')) {
    const found = /^([ugoa]*)([-+=])([rwxXst]*)$/.exec(part);
    if (found === null && /^[ugoa]*([-+=][rwxXstugo0-7]*)+$/.test(part)) throw notModelled(`the mode ${part}`);
    if (found === null) throw new Failure(`invalid mode: ‘${mode}’`);
    const [, who = '', sign, rights = ''] = found;
    const mask = who === '' ? 0o7777 & ~umask : [...who].reduce((all, each) => all | (WHO[each] as number), 0);
    let bits = 0;
    for (const right of rights) {
      if (right === 'X' && node.kind !== 'folder' && (node.mode & 0o111) === 0) continue;
      bits |= RIGHTS[right] as number;
    }
    if (sign === '+') node.mode |= bits & mask;
    else if (sign === '-') node.mode &= ~(bits & mask);
    else node.mode = (node.mode & ~(who === '' ? 0o777 : mask)) | (bits & mask);
  }
}

/** `-rw-r--r--` */
export function modeText({ kind, mode, ...node }: TreeNode): string {
  const pipe = kind === 'special' && 'pipe' in node && node.pipe !== null;
  const type = { file: '-', folder: 'd', link: 'l', special: pipe ? 'p' : 'c' }[kind];
  const rights = [6, 3, 0].map((shift) => {
    const bits = mode >> shift;
    const last = (mode & (0o1000 << (shift / 3))) === 0 ? '-x' : shift === 0 ? 'Tt' : 'Ss';
    return `${(bits & 4) !== 0 ? 'r' : '-'}${(bits & 2) !== 0 ? 'w' : '-'}${last[bits & 1]}`;
  });
  return type + rights.join('');
}

export function keepAttributes({ mode, modifiedMs, owner = 'root', group = 'root' }: TreeNode, copy: TreeNode): void {
  Object.assign(copy, { mode, modifiedMs, owner, group });
}
