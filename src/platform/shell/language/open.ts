import { toBytes, toText } from '../../../sim/byte-strings.ts';
import { FileHandle } from '../kernel/file-handle.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import type { OpenFile } from '../kernel/open-file.ts';
import { TextInput } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from './leave.ts';
import { OWN_PROCESS } from './own-process.ts';
import type { Shell } from './shell.ts';

const STANDARD: readonly string[] = ['/dev/stdin', '/dev/stdout', '/dev/stderr'];

/** The descriptor that a path names, or -1. */
export function descriptorAt(path: string): number {
  return STANDARD.includes(path)
    ? STANDARD.indexOf(path)
    : Number(/^\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(path)?.[1] ?? -1);
}

/** Opens a path by the working directory of a shell. @throws Failure with the path and the reason */
export function openPath(shell: Shell, path: string, use: 'read' | 'write' | 'append' | 'both'): OpenFile {
  const descriptor = descriptorAt(path);
  if (descriptor >= 0) {
    const file = shell.files[descriptor];
    if (file === undefined) throw new Failure(`${path}: No such file or directory`);
    if (!(file instanceof FileHandle)) return file.hold();
    // Linux opens the file anew, so `>/dev/stderr` empties a log.
    if (use === 'write') file.node.replace('');
    return new FileHandle(shell.tree, file.node, use);
  }
  if (/^\/dev\/(tcp\/|udp\/|tty$)/.test(path)) throw notModelled(path);
  const { tree } = shell;
  const full = shell.path(path);
  const own = use === 'read' ? OWN_PROCESS.get(full) : undefined;
  if (own !== undefined) return new TextInput(toBytes(own(shell)));
  try {
    const node = tree.find(full);
    if (node === null && /^\/(proc|sys)\//.test(full)) throw notModelled(path);
    if (
      node === null &&
      use === 'read' &&
      /^\/etc\/(passwd|group|hosts|fstab|resolv\.conf|debian_version|services)$/.test(full)
    )
      throw notModelled(path);
    if (node?.kind === 'special' && node.pipe !== null && use === 'both') throw notModelled('<> on a named pipe');
    if (node?.kind === 'special') return node.open(use !== 'read');
    if (use === 'read') {
      const file = tree.get(full);
      if (file.kind === 'folder') return new FolderHandle(tree, tree.newFile(), use);
      if (file.kind !== 'file') throw new FileProblem('No such device or address', full);
      return new FileHandle(tree, file, use);
    }
    if (path.endsWith('/')) throw new FileProblem('Is a directory', full);
    const file = tree.file(full);
    if (use === 'write') {
      file.replace('');
      tree.touch(file);
    }
    return new FileHandle(tree, file, use);
  } catch (error) {
    if (error instanceof FileProblem) throw new Failure(`${path}: ${error.reason}`);
    throw error;
  }
}

/** The text at a path, for the shell itself. @throws Failure */
export function* readWhole(shell: Shell, path: string): Steps<string> {
  const file = openPath(shell, path, 'read');
  const descriptor = shell.files.push(file) - 1;
  try {
    if (file instanceof FolderHandle) throw new Failure(`${path}: is a directory`);
    return toText(yield* shell.readAll(descriptor));
  } finally {
    shell.files[descriptor] = undefined;
    file.release();
  }
}

/** An open folder: there is nothing in it to read, and programs say so. */
export class FolderHandle extends FileHandle {
  override peek(): string {
    throw new FileProblem('Is a directory', '-');
  }
}
