import type { ProgramFiles } from '../engine/reach.ts';
import { type FileCall, type FileStatus, HOME, OPEN } from '../programs/kernel/calls.ts';
import { Overlay } from '../programs/kernel/overlay.ts';
import type { Image } from '../programs/node/realm/image.ts';
import type { Installation } from '../programs/supervisor/kernel.ts';
import { ProcessFiles } from '../programs/supervisor/process-files.ts';

/** In the words of strerror(3). */
const REASONS: Readonly<Record<string, string>> = {
  ENOSPC: 'No space left on device',
  ENOENT: 'No such file or directory',
  EIO: 'Input/output error',
  EEXIST: 'File exists',
};

const problemIn = (result: unknown): string => (typeof result === 'string' ? (REASONS[result] ?? result) : '');

/** The files of a host through the calls that its programs make. They are there while the service is stopped, too. */
export function programFilesOf(installation: Installation, tools?: Image): ProgramFiles {
  const image = installation.units[0]?.image ?? tools!;
  const container = image.commands?.container;
  const owner = { isAlive: true, opened: new Set<never>(), enter() {}, random: () => 0 };
  const withFiles = <Result>(action: (call: (...call: FileCall) => unknown) => Result): Result => {
    const { kernel } = installation;
    if (kernel === undefined) return action(() => 'ENOENT');
    const below = container?.filesOn(kernel) ?? image.project;
    const files = new ProcessFiles(owner, kernel, new Overlay(below, kernel.files.files));
    const result = action((...call) => files.now(call));
    // A program that watches a file has to hear of the change.
    if (!kernel.machine.paused) kernel.machine.act(() => kernel.finishEvent());
    return result;
  };
  const status: ProgramFiles['status'] = (path) => {
    const found = withFiles((call) => call('stat', path)) as FileStatus | string;
    return typeof found === 'string'
      ? null
      : { isFolder: found.kind === 'folder', size: found.size, modifiedMs: found.mtimeMs };
  };
  return {
    takesNewFiles: installation.kernel !== undefined && (tools ?? image).commands !== undefined,
    status,
    list(path) {
      const names = withFiles((call) => call('scandir', path));
      if (!Array.isArray(names)) return [];
      return path === '/' && container === undefined ? [...new Set([HOME.slice(1), ...names])] : names;
    },
    read: (path) =>
      withFiles((call) => {
        const fd = call('open', path, OPEN.O_RDONLY);
        if (typeof fd !== 'number') return '';
        const bytes = call('read', fd, status(path)?.size ?? 0, 0);
        call('close', fd);
        return typeof bytes === 'string' ? '' : Buffer.from(bytes as Uint8Array).toString('latin1');
      }),
    write: (path, bytes) =>
      withFiles((call) => {
        const fd = call('open', path, OPEN.O_WRONLY | OPEN.O_CREAT | OPEN.O_TRUNC, 0o644);
        if (typeof fd !== 'number') return problemIn(fd);
        const count = bytes === '' ? 0 : call('write', fd, Buffer.from(bytes, 'latin1'), 0);
        call('fsync', fd);
        call('close', fd);
        return problemIn(typeof count === 'number' && count < bytes.length ? 'ENOSPC' : count);
      }),
    touch: (path, atMs) => void withFiles((call) => call('utime', path, atMs, atMs)),
    makeFolder: (path) => problemIn(withFiles((call) => call('mkdir', path, 0o755))),
    makeFolders(path) {
      for (const { index } of `${path}/`.matchAll(/(?<=[^/])\//g)) this.makeFolder(path.slice(0, index));
    },
    remove: (path) => problemIn(withFiles((call) => call(status(path)?.isFolder ? 'rmdir' : 'unlink', path))),
  };
}
