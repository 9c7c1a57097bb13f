import { type Address, type Bound, type FileCall, OPEN, type StreamEnd, type StreamEvents } from '../kernel/calls.ts';
import type { FileRequests } from '../kernel/file-requests.ts';
import type { Owner } from '../kernel/owner.ts';
import type { Sockets } from '../kernel/sockets.ts';

/** Listens on a Unix socket, whose file exists for as long as it is open. `path` is `at.path` with its links followed. */
export function listenOnFile(
  owner: Owner & { fileNow(call: FileCall): unknown },
  { sockets, files }: { readonly sockets: Sockets; readonly files: FileRequests },
  at: Address,
  path: string,
  accept: (end: StreamEnd) => StreamEvents,
): Bound | string {
  const fd = owner.fileNow(['open', at.path!, OPEN.O_CREAT | OPEN.O_EXCL | OPEN.O_WRONLY, 0o755]);
  if (typeof fd === 'string') return fd === 'EEXIST' ? 'EADDRINUSE' : fd;
  owner.fileNow(['close', fd as number]);
  files.files.inode(path).kind = 'socket';
  const bound = sockets.listen(owner, { ...at, path }, accept);
  if (typeof bound === 'string') return bound;
  const close = (): void => {
    if (owner.opened.has(bound)) owner.fileNow(['unlink', path]);
    bound.close();
  };
  return { port: bound.port, close };
}
