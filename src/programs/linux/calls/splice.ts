/** Moving bytes between a pipe and another descriptor. */

import { fail, longBytes } from '../abi.ts';
import { FLAG, type OpenFile, POLL, SeekableFile, WOULD_BLOCK } from '../files/open-file.ts';
import { PipeEnd } from '../files/pipe.ts';
import { type SyscallResult, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { tryRestOfCopy } from './limits.ts';
import { seekable, whenReady, writeAll, writeToFile } from './transfer.ts';

const [SPLICE_F_NONBLOCK, SPLICE_F_ALL] = [2, 15];

/** The offset that a pointer gives in the place of the file's own position. */
function offsetOf({ memory }: Caller, file: OpenFile, at: number): number | undefined {
  if (at === 0) return undefined;
  seekable(file);
  return memory.long(at) < 0 ? fail('EINVAL') : memory.long(at);
}

function splice(
  caller: Caller,
  fd_in: number,
  inAt: number,
  fd_out: number,
  outAt: number,
  len: number,
  flags: number,
): SyscallResult {
  const { descriptors, memory } = caller;
  if (len === 0) return 0;
  if (flags & ~SPLICE_F_ALL) fail('EINVAL');
  const [source, target] = [descriptors.get(fd_in), descriptors.get(fd_out)];
  if (!source.isReadable || !target.isWritable) fail('EBADF');
  if (!(source instanceof PipeEnd || target instanceof PipeEnd)) fail('EINVAL');
  if (len < 0 || source.name === target.name || target.flags & FLAG.O_APPEND) fail('EINVAL');
  const [off_in, off_out] = [offsetOf(caller, source, inAt), offsetOf(caller, target, outAt)];
  const waitsFor = (file: OpenFile): boolean =>
    file.isBlocking && !(file instanceof PipeEnd && flags & SPLICE_F_NONBLOCK);

  const put = (bytes: Uint8Array): SyscallResult => {
    if (target instanceof SeekableFile)
      return then(writeToFile(caller, target, bytes, off_out), (count) => {
        tryRestOfCopy(caller, target, off_out, count, bytes.length);
        return count;
      });
    return writeAll(caller, target, bytes, (rest) => target.write(rest) as number, { waits: false });
  };
  // Only what the target takes may leave the source. So a pipe is read afterwards, and anything else up to the room there is.
  const move = (): SyscallResult => {
    const room =
      target instanceof PipeEnd ? Math.min(len, Math.max(1, target.pipe.capacity - target.unreadBytes())) : len;
    if (source instanceof PipeEnd)
      return then(put(source.pipe.bytes.peek(room)), (count) =>
        count > 0 ? (source.read(count)?.length ?? count) : count,
      );
    const bytes = off_in === undefined ? source.read(room) : seekable(source).readAt(off_in, room);
    return bytes === null ? WOULD_BLOCK : put(bytes);
  };
  const whenBothAreReady = (): SyscallResult => {
    for (const [file, events, timeoutNs] of [
      [source, POLL.IN, source.readTimeoutNs],
      [target, POLL.OUT, target.writeTimeoutNs],
    ] as const) {
      const isReady = (): boolean => (file.poll() & (events | POLL.HUP | POLL.ERR)) !== 0;
      if (!isReady())
        return whenReady(caller, file, waitsFor(file), timeoutNs, () => (isReady() ? whenBothAreReady() : undefined));
    }
    return move();
  };
  return then(whenBothAreReady(), (count) => {
    if (count > 0 && off_in !== undefined) memory.write(inAt, longBytes(off_in + count));
    if (count > 0 && off_out !== undefined) memory.write(outAt, longBytes(off_out + count));
    return count;
  });
}

export const SPLICE_CALLS: Calls = { splice: ['fpfpnx', splice] };
