import { posix } from 'node:path';
import type { Internal } from '../../../outside.ts';
import { coded } from '../../runtime/errors.ts';
import { absolute, call, type Path, type Steps, unless } from './calls.ts';
import { copyFile } from './contents.ts';
import { makeFolders } from './names.ts';

/** The parts of `fs.cp` that Node has in C++. */

export function* cpSyncCheckPaths(source: Path, target: Path, follows: boolean, isRecursive: boolean): Steps {
  const [from, to] = [absolute(source), absolute(target)];
  const look = follows ? 'stat' : 'lstat';
  const { kind, ino } = yield* call(look, from);
  const present = yield* unless('ENOENT ENOTDIR', call(look, to));
  const isFolder = kind === 'folder';
  if (present?.ino === ino) throw coded('ERR_FS_CP_EINVAL', `src and dest cannot be the same ${to}`);
  if (present !== undefined && isFolder && present.kind !== 'folder')
    throw coded('ERR_FS_CP_DIR_TO_NON_DIR', `Cannot overwrite non-directory ${to} with directory ${from}`);
  if (!isFolder && present?.kind === 'folder')
    throw coded('ERR_FS_CP_NON_DIR_TO_DIR', `Cannot overwrite directory ${to} with non-directory ${from}`);
  if (isFolder && to.startsWith(`${from}/`))
    throw coded('ERR_FS_CP_EINVAL', `Cannot copy ${from}/ to a subdirectory of self ${to}`);
  if (isFolder && !isRecursive)
    throw coded('ERR_FS_EISDIR', `Recursive option not enabled, cannot copy a directory: ${from}/`);
  if (kind === 'socket') throw coded('ERR_FS_CP_SOCKET', `Cannot copy a socket file: ${to}`);
  yield* makeFolders(posix.dirname(to), 0o777);
}

export function* cpSyncOverrideFile(from: Path, to: Path, mode: number, keepsTimes: boolean): Steps {
  yield* call('unlink', absolute(to));
  yield* copyFile(from, to, mode);
  const { atimeMs, mtimeMs } = yield* call('stat', absolute(from));
  if (keepsTimes) yield* call('utime', absolute(to), atimeMs, mtimeMs);
}

/** With a filter, Node walks through folders in JavaScript. Without one it would need more of C++. */
export function alwaysFiltering(name: string): (exports: Internal) => void {
  return (exports) => {
    const copy = exports[name];
    exports[name] = (from: Path, to: Path, options: Internal) =>
      copy(from, to, { ...options, filter: options.filter ?? (() => true) });
  };
}
