import { type FileStatus, HOME } from './calls.ts';

export interface Inode {
  readonly ino: number;
  kind: FileStatus['kind'];
  mode: number;
  uid: number;
  gid: number;
  atimeMs: number;
  mtimeMs: number;
  ctimeMs: number;
  readonly birthtimeMs: number;
  /** Of a symbolic link. */
  target: string;
}

export type Attributes = Partial<Pick<Inode, 'mode' | 'uid' | 'gid'>>;

/** The one user of a host without an image. */
const USER = 1_000;

export function newInode(ino: number, kind: Inode['kind'], nowMs: number): Inode {
  const times = { atimeMs: nowMs, mtimeMs: nowMs, ctimeMs: nowMs, birthtimeMs: nowMs };
  const mode = kind === 'folder' ? 0o755 : 0o644;
  return { ino, kind, mode, uid: USER, gid: USER, ...times, target: '' };
}

export const SET_GROUP_ID = 0o2000;

/** A folder with the set-group-ID bit gives its group to new files, and the bit too to new folders. */
export function inheritGroup(inode: Inode, folder: Inode): void {
  if (!(folder.mode & SET_GROUP_ID)) return;
  inode.gid = folder.gid;
  if (inode.kind === 'folder') inode.mode |= SET_GROUP_ID;
}

export function statusOf(inode: Inode, size: number, nlink = 1): FileStatus {
  const { target: _target, ...status } = inode;
  return { ...status, size, nlink };
}

/** What a file system knows of files besides names and bytes. It is kept beside the disk, and no fault touches it. */
export class Inodes {
  /** By the disk's identity of a file, which follows it through renames and power losses; by name for built-in folders. */
  readonly byFile = new Map<object | string, Inode>();
  /** Names that were ever on the disk. */
  readonly used = new Set<string>();
  /** Paths that the definition names and folders that programs made: what is absent there is meant to be. */
  readonly claimed = new Set<string>();
  /** The folders that exist without being on the disk. In a container, that is only the first. */
  readonly builtInFolders = ['/', HOME, '/tmp'];
  /** The container image that lies below the disk, or '', and the owners and modes that programs have given its files. */
  imageDigest = '';
  readonly changedInImage = new Map<string, Attributes>();
  /** Who owns the next new file. */
  creator: Attributes = {};
  hasSymlinks = false;
  count = 0;
}
