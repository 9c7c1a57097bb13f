/** The disk of a host. Its folder is the root of that host. */
import { lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { attempt } from '../../../plan/attempt.ts';
import type { Loss } from '../schedule.ts';

export interface PowerLoss {
  readonly keeps: Loss['keeps'];
  /** By the path on the host. With `names`, the contents of the other files reach the disk in time. */
  losesContents(path: string): boolean;
}

export interface Disk {
  readonly folder: string;
  /** Only of a model: the folder into which the tracer copies a file when it is synced. */
  readonly copies?: string;
  /** Makes it empty. No program of the host may be running. */
  format(): Promise<void>;
  syncAll(): Promise<void>;
  /** Only of a model: a program is about to sync one file, or all of them. */
  onSync?(extent: 'one' | 'all'): void;
  /** The programs have been stopped, and may still have files open. */
  losePower(loss: PowerLoss): Promise<void>;
  /** The programs are gone. Afterwards the folder has what was durable. */
  recover(): Promise<void>;
}

export interface Entry {
  /** On the host. */
  readonly path: string;
  readonly type: 'folder' | 'file' | 'link';
  readonly mode: number;
  readonly inode: number;
  readonly target: string;
}

/** A folder comes before its contents, and no link is followed. Other threads of the node may remove files meanwhile. */
export function entriesOf(root: string, folder = '/'): Entry[] {
  return attempt(() => readdirSync(root + folder), []).flatMap((name): Entry[] => {
    const path = folder + name;
    const status = attempt(() => lstatSync(root + path), undefined);
    if (status === undefined) return [];
    const entry = { path, mode: status.mode & 0o777, inode: status.ino, target: '' };
    if (status.isDirectory()) return [{ ...entry, type: 'folder' }, ...entriesOf(root, `${path}/`)];
    if (status.isFile()) return [{ ...entry, type: 'file' }];
    const target = attempt(() => readlinkSync(root + path), '');
    return target === '' ? [] : [{ ...entry, type: 'link', target }];
  });
}
