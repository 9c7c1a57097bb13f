import { FileHandle } from '../kernel/file-handle.ts';
import { PipeEnd } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure } from '../language/leave.ts';
import type { Command, Shell } from '../language/shell.ts';

/**
 * A filter that writes to a pipe or a file in blocks, unless it has the option `atOnce` or runs under `stdbuf`: the reason
 * why `tail -f LOG | grep x | head -1` hangs. What it holds when a signal ends it is lost.
 */
export function buffering(command: Command, atOnce?: RegExp): Command {
  function* run(shell: Shell, args: readonly string[]): Steps<number> {
    const output = shell.files[1]?.destination;
    const isAsked = /^[L0]$/.test(shell.text('_STDBUF_O')) || args.some((word) => atOnce?.test(word));
    if (!isAsked && (output instanceof PipeEnd || output instanceof FileHandle)) shell.buffer = '';
    try {
      const steps = command(shell, args);
      const code = typeof steps === 'number' ? steps : yield* steps;
      yield* shell.flush();
      return code;
    } catch (error) {
      if (error instanceof Failure) yield* shell.flush();
      throw error;
    } finally {
      shell.buffer = null;
    }
  }
  return Object.assign(run, command);
}
