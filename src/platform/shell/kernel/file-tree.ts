import { toBytes } from '../../../sim/byte-strings.ts';
import { notModelled } from '../language/leave.ts';
import { type FileNode, FolderNode, PlainFile, type TreeNode } from './file-nodes.ts';
import { FileProblem } from './file-problem.ts';

/** Links that are followed before a path counts as a circle, as in Linux. */
const LINKS_MAX = 40;
/** Linux's NAME_MAX. */
const NAME_BYTES_MAX = 255;
const FIRST_INODE = 131_073;

/** Where a path leads: the folder and the name there, and what stands there now. */
export interface Place {
  /** null for the root itself. */
  readonly folder: FolderNode | null;
  readonly name: string;
  readonly node: TreeNode | null;
  /** The path without links. */
  readonly path: string;
}

/** An absolute path without `.` and `..`. */
export function absolutePath(from: string, path: string): string {
  if (/^(?:\/[^./][^/]*)+$/.test(path)) return path;
  const parts: string[] = [];
  for (const part of (path.startsWith('/') ? path : `${from}/${path}`).split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}

/** The files of a simulated host. All paths are absolute (see {@link absolutePath}). */
export class FileTree {
  readonly root: FolderNode;
  /** Rights that new files and folders do not get. */
  umask = 0o022;
  private readonly nowMs: () => number;
  private readonly inodes = new Map<TreeNode | string, number>();

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
    this.root = new FolderNode(nowMs());
  }

  /** @throws FileProblem when the way there is broken; a missing last part is a place without a node */
  place(path: string, follow = true): Place {
    const place = this.walk(path, follow, 0);
    if (place instanceof FileProblem) throw place;
    return place;
  }

  /** A problem is answered, not thrown: each search of PATH meets some. */
  private walk(path: string, follow: boolean, links: number): Place | FileProblem {
    if (path === '') return new FileProblem('No such file or directory', path);
    if (links > LINKS_MAX) return new FileProblem('Too many levels of symbolic links', path);
    const parts = path.split('/').filter((part) => part !== '');
    let node: TreeNode = this.root;
    let place: Place = { folder: null, name: '/', node, path: '/' };
    for (const [index, name] of parts.entries()) {
      if (node.kind !== 'folder') return new FileProblem('Not a directory', path);
      const isLast = index === parts.length - 1;
      const here = `${place.path === '/' ? '' : place.path}/${name}`;
      const next = node.get(name);
      if (next === undefined) {
        if (toBytes(name).length > NAME_BYTES_MAX) return new FileProblem('File name too long', path);
        if (isLast) return { folder: node, name, node: null, path: here };
        return new FileProblem('No such file or directory', path);
      }
      if (next.kind === 'link' && (!isLast || follow)) {
        const rest = parts.slice(index + 1).join('/');
        return this.walk(absolutePath(place.path, `${next.target}/${rest}`), follow, links + 1);
      }
      place = { folder: node, name, node: next, path: here };
      node = next;
    }
    return place;
  }

  /** As {@link absolutePath}, but `..` behind a link leads above its target. */
  resolve(from: string, path: string): string {
    if (!path.includes('..')) return absolutePath(from, path);
    // Behind what is missing, or no folder, the path stays one that leads nowhere.
    const step = (here: string, part: string): string => {
      if (part !== '..' && !/\/\.\.(?:\/|$)/.test(here)) return absolutePath(here, part);
      if (this.find(here)?.kind === 'folder') return absolutePath(this.place(here).path, part);
      return here === from ? absolutePath(here, part) : `${here}/${part}`;
    };
    return path.split('/').reduce(step, path.startsWith('/') ? '/' : from);
  }

  /** What stands at a path; null when there is nothing. */
  find(path: string, follow = true): TreeNode | null {
    try {
      const place = this.walk(path, follow, 0);
      return place instanceof FileProblem ? null : place.node;
    } catch (error) {
      if (error instanceof FileProblem) return null;
      throw error;
    }
  }

  /** @throws FileProblem when there is nothing */
  get(path: string, follow = true): TreeNode {
    const { node } = this.place(path, follow);
    if (node === null) throw new FileProblem('No such file or directory', path);
    return node;
  }

  /** Bytes of a file. @throws FileProblem when there is none */
  read(path: string): string {
    const node = this.get(path);
    if (node.kind === 'folder') throw new FileProblem('Is a directory', path);
    return node.kind === 'file' ? node.read() : '';
  }

  /** The file at a path, made when there is none. @throws FileProblem */
  file(path: string): FileNode {
    const place = this.place(path);
    if (place.node?.kind === 'file') return place.node;
    if (place.node !== null) throw new FileProblem('Is a directory', path);
    this.touch(place.folder as FolderNode);
    return Object.assign((place.folder as FolderNode).create(place.name, this.nowMs()), { mode: 0o666 & ~this.umask });
  }

  /** Replaces the bytes of a file. @throws FileProblem */
  write(path: string, bytes: string): FileNode {
    const file = this.file(path);
    file.replace(bytes);
    this.touch(file);
    return file;
  }

  /** Makes a folder and those above it. @throws FileProblem when a file stands in the way */
  makeFolders(path: string): FolderNode {
    if (path === '') throw new FileProblem('No such file or directory', path);
    const up = path.search(/\/\.\.(?:\/|$)/);
    if (up > 0) {
      this.makeFolders(path.slice(0, up));
      return this.makeFolders(this.resolve('/', path));
    }
    let folder = this.root;
    let here = '';
    for (const name of path.split('/').filter((part) => part !== '')) {
      here += `/${name}`;
      const at = folder.get(name);
      const next: TreeNode = at?.kind === 'link' ? this.get(here) : (at ?? this.newFolder());
      if (next.kind !== 'folder') throw new FileProblem('File exists', path);
      if (at === undefined) folder.put(name, next);
      // A folder on a disk takes a copy of what is put into it.
      folder = at === undefined ? (folder.get(name) as FolderNode) : next;
    }
    return folder;
  }

  /** Puts a node in its place, over what stood there. @throws FileProblem */
  put(path: string, node: TreeNode): void {
    const { folder, name } = this.place(path, false);
    if (folder === null) throw new FileProblem('Device or resource busy', path);
    folder.put(name, node);
    this.touch(folder);
  }

  /** @throws FileProblem when there is nothing */
  remove(path: string): void {
    const { folder, name, node } = this.place(path, false);
    if (node === null) throw new FileProblem('No such file or directory', path);
    if (folder === null) throw new FileProblem('Device or resource busy', path);
    if (node.kind === 'folder' && node.isMounted) throw notModelled(`taking ${path} away like this`);
    folder.remove(name);
    if (node.kind === 'file' && node.links > 1) node.links--;
    this.touch(folder);
  }

  /** Numbers are given as they are asked for. A node that is made anew at each look is known by its path. */
  inode(path: string, follow: boolean): number {
    const place = this.place(path, follow);
    const node = this.get(path, follow);
    const key = node === place.node ? node : place.path;
    const number = this.inodes.get(key) ?? FIRST_INODE + this.inodes.size;
    this.inodes.set(key, number);
    return number;
  }

  /** Where a folder stands now; null when it has been removed. */
  locate(wanted: FolderNode, folder = this.root, path = ''): string | null {
    if (folder === wanted) return path || '/';
    for (const name of folder.names()) {
      const node = folder.get(name);
      const found = node?.kind === 'folder' ? this.locate(wanted, node, `${path}/${name}`) : null;
      if (found !== null) return found;
    }
    return null;
  }

  touch(node: TreeNode): void {
    node.modifiedMs = this.nowMs();
  }

  newFile(bytes = ''): PlainFile {
    return new PlainFile(this.nowMs(), bytes);
  }

  newFolder(): FolderNode {
    return Object.assign(new FolderNode(this.nowMs()), { mode: 0o777 & ~this.umask });
  }

  /** A copy with all that is below it, as new as the present. */
  copy(node: TreeNode): TreeNode {
    if (node.kind === 'folder') {
      const folder = this.newFolder();
      folder.mode = node.mode;
      for (const name of node.names()) folder.put(name, this.copy(node.get(name) as TreeNode));
      return folder;
    }
    if (node.kind !== 'file') return node;
    const file = this.newFile(node.read());
    file.mode = node.mode;
    return file;
  }
}
