/**
 * An asynchronous replica, as a copy of the server's files. No process of the server runs between two events, so the files
 * are then as a crash would leave them, and recovery makes a server of them.
 */
import { chownSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Mapped memory, and the lock of the running server. */
const NOT_DATA = /^(pg_dynshmem\/|postmaster\.)/;

/** Copies the data folder, and returns what puts the copy back. By then the server must have been killed. */
export function copyData(folder: string): () => void {
  const live = (name: string): string => join(folder, 'data', name);
  const list = () =>
    new Map(
      readdirSync(live(''), { recursive: true, encoding: 'utf8' })
        .filter((name) => !NOT_DATA.test(name))
        .sort()
        .map((name) => [name, lstatSync(live(name))]),
    );
  const before = list();
  // src/servers/postgres/preload/files.c gives the time 0 to each file that equals its copy in `saved`.
  const changed = [...before].filter(([, status]) => status.isFile() && status.mtimeMs !== 0);
  const contents = new Map(changed.map(([name]) => [name, readFileSync(live(name))]));
  return () => {
    const now = list();
    const { uid, gid } = statSync(live(''));
    for (const name of now.keys()) if (!before.has(name)) rmSync(live(name), { recursive: true, force: true });
    for (const [name, status] of before) {
      if (status.isDirectory()) mkdirSync(live(name), { recursive: true, mode: 0o700 });
      else if (now.get(name)?.mtimeMs !== 0)
        writeFileSync(live(name), contents.get(name) ?? readFileSync(join(folder, 'saved', name)), { mode: 0o600 });
      if (!now.has(name)) chownSync(live(name), uid, gid);
    }
  };
}
