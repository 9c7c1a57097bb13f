/** One tree of names from three sources: the simulated disk, then the made-up files, then the real ones. */

import { posix } from 'node:path';
import { fail } from '../abi.ts';
import { POD_FOLDER } from '../container/pod-view.ts';
import type { Process } from '../tasks/tasks.ts';
import { madeUpEntry, madeUpNames, type Viewer } from './made-up.ts';
import type { Entry } from './open-file.ts';
import { withPipes } from './status.ts';

export const AT_FDCWD = -100;
/** Linux's limits. */
const [NAME_BYTES_MAX, LINKS_MAX] = [255, 40];

/** A path of the disk, without symbolic links. Its folder exists. */
export interface Place {
  readonly path: string;
  readonly entry: Entry | null;
}

export interface Found extends Place {
  readonly entry: Entry;
}

interface Name extends Place {
  readonly last: string;
  /** Whether a slash follows it. */
  readonly needsFolder: boolean;
}

/** `path` has no symbolic link before its last name. */
export function entryAt(viewer: Viewer, path: string): Entry | null {
  const { storage, tree } = viewer.process.job;
  const { files } = storage;
  if (!files.knows(path)) return madeUpEntry(viewer, path) ?? tree.entry(path);
  const status = files.stat(path);
  if (typeof status === 'string') return null;
  if (status.kind === 'link') return { status, isOnDisk: true, target: files.targetOf(path) };
  return { status: withPipes(status), isOnDisk: true };
}

/** Sorted, so that the order does not depend on a real file system. */
export function namesIn(viewer: Viewer, folder: string): string[] {
  const { job } = viewer.process;
  const { storage, tree } = job;
  const view = job.container?.options.pod?.view;
  const onDisk = storage.files.scandir(folder);
  const all = new Set([
    ...(typeof onDisk === 'string' ? [] : onDisk),
    ...madeUpNames(viewer, folder),
    ...tree.names(folder),
    ...(view?.boundIn(job.seen(folder)) ?? []),
  ]);
  if (view !== undefined && folder === '/') all.delete(POD_FOLDER.slice(1));
  return [...all].sort();
}

function folderOf({ folder, descriptors }: Process, fd: number): string {
  if (fd === AT_FDCWD) return folder;
  const file = descriptors.getAny(fd);
  return file.status().kind === 'folder' ? file.name : fail('ENOTDIR');
}

/** Resolves a path as path_resolution(7) describes it. */
export function find(viewer: Viewer, asked: string, followsLast = true, fromFd = AT_FDCWD): Place {
  if (asked === '') fail('ENOENT');
  const needsFolder = asked.endsWith('/');
  const namesOf = (text: string): string[] => text.split('/').filter((name) => name !== '');
  const rest = namesOf(asked);
  const { job } = viewer.process;
  let path = asked.startsWith('/') ? '/' : job.seen(folderOf(viewer.process, fromFd));
  for (let links = 0; rest.length > 0;) {
    const name = rest.shift()!;
    const isLast = rest.length === 0;
    if (name === '..') path = posix.dirname(path);
    if (name === '..' || name === '.') continue;
    if (Buffer.byteLength(name) > NAME_BYTES_MAX) fail('ENAMETOOLONG');
    const next = path === '/' ? `/${name}` : `${path}/${name}`;
    const stored = job.stored(next);
    const entry = entryAt(viewer, stored);
    if (entry === null) return isLast ? { path: stored, entry } : fail('ENOENT');
    if (entry.target !== undefined && (!isLast || followsLast || needsFolder)) {
      if (entry.open !== undefined) return { path: stored, entry: { status: entry.open().status(), open: entry.open } };
      if (++links > LINKS_MAX) fail('ELOOP');
      if (entry.target.startsWith('/')) path = '/';
      rest.unshift(...namesOf(entry.target));
    } else if (entry.status.kind !== 'folder' && (!isLast || needsFolder)) fail('ENOTDIR');
    else if (isLast) return { path: stored, entry };
    else path = next;
  }
  return { path: job.stored(path), entry: entryAt(viewer, job.stored(path)) };
}

/** The last name of a path, for a call that makes, moves or removes that name. Such a call follows no link there. */
export function findName(viewer: Viewer, asked: string, fromFd: number): Name {
  const trimmed = asked.replace(/(?<=.)\/+$/, '');
  const last = posix.basename(trimmed);
  return { ...find(viewer, trimmed, false, fromFd), last, needsFolder: trimmed !== asked };
}

export function findExisting(viewer: Viewer, asked: string, followsLast = true, fromFd = AT_FDCWD): Found {
  const { path, entry } = find(viewer, asked, followsLast, fromFd);
  if (entry === null) viewer.process.job.storage.looksFor(path);
  return { path, entry: entry ?? fail('ENOENT') };
}

/** The `files` of a definition have no modes, so they all count as executable. */
export function isExecutable({ job }: Process, { path, entry }: Found): boolean {
  return (entry.status.mode & 0o111) !== 0 || job.storage.files.inodes.claimed.has(path);
}
