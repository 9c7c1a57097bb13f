/**
 * A copy of the server's files, for an asynchronous replica and for the cache of prepared databases. No process of the server
 * runs between two events, so the files are then as a crash would leave them, and recovery makes a server of them.
 */
import {
  chownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

/** Mapped memory, and the lock of the running server. */
const NOT_DATA = /^(pg_dynshmem\/|postmaster\.)/;

/** By name, with each folder before its files. A file that is `unchanged` is as in the snapshot. */
export type DataFiles = ReadonlyMap<string, Uint8Array | 'folder' | 'unchanged'>;

function list(data: string) {
  const names = readdirSync(data, { recursive: true, encoding: 'utf8' }).filter((name) => !NOT_DATA.test(name));
  return new Map(names.sort().map((name) => [name, lstatSync(join(data, name))]));
}

export function readDataFiles(folder: string): DataFiles {
  const data = join(folder, 'data');
  return new Map(
    [...list(data)].map(([name, status]) => [
      name,
      // src/programs/servers/postgres/preload/files.c gives the time 0 to each file that equals its copy in `saved`.
      status.isDirectory() ? 'folder' : status.mtimeMs === 0 ? 'unchanged' : readFileSync(join(data, name)),
    ]),
  );
}

/** The server must have been killed. */
export function writeDataFiles(folder: string, files: DataFiles): void {
  const live = (name: string): string => join(folder, 'data', name);
  const now = list(live(''));
  const { uid, gid } = statSync(live(''));
  const changed = new Set<string>();
  for (const name of now.keys()) if (!files.has(name)) rmSync(live(name), { recursive: true, force: true });
  for (const [name, content] of files) {
    if (content === 'folder') mkdirSync(live(name), { recursive: true, mode: 0o700 });
    else if (content !== 'unchanged' || now.get(name)?.mtimeMs !== 0) {
      const bytes = content === 'unchanged' ? readFileSync(join(folder, 'saved', name)) : content;
      writeFileSync(live(name), bytes, { mode: 0o600 });
      changed.add(dirname(name));
    }
    if (!now.has(name)) chownSync(live(name), uid, gid);
  }
  // files.c passes over a database that the server has not written to, unless the time of its folder is not 0.
  for (const name of changed) utimesSync(live(name), 1, 1);
}
