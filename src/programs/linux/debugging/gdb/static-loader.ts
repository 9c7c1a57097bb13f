import { attempt } from '../../../../plan/attempt.ts';
import { readLong } from '../../struct.ts';
import { binaryAt } from '../../symbols/binaries.ts';
import type { Thread } from '../../tasks/tasks.ts';
import { codeAt } from '../live/points.ts';

/**
 * A static executable has glibc's loader inside. If gdb finds a pointer to that while it connects, it takes all the code for
 * the loader's, and `reverse-next` goes back to the first instruction.
 */
export function pointsToStaticLoader(thread: Thread, bytes: Buffer): boolean {
  const address = bytes.length === 8 ? readLong(bytes, 0) : 0;
  const code = codeAt(thread, address);
  if (code?.path !== thread.process.executable) return false;
  const name = attempt(() => {
    const binary = binaryAt(code.real);
    return binary?.symbolAt(address - binary.elf.biasOf(code));
  }, undefined);
  return name?.endsWith('_dl_debug_state') === true;
}
