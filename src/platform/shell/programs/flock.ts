import { FileHandle } from '../kernel/file-handle.ts';
import { Watched } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { openPath } from '../language/open.ts';
import { runProgram } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { readDuration } from './inputs.ts';
import { tool } from './tool.ts';

/** A lock on a file; it belongs to the open file and goes with it (flock(2)). */
class Lock extends Watched {
  holder: FileHandle | null = null;
}

export const flock = tool(
  {
    name: 'flock',
    runs: ([, ...words]) => ({ words: words[0] === '-c' ? ['bash', ...words] : words }),
    usage: '[OPTION]... FILE|NUMBER [COMMAND]',
    letters: 'nxeuw:E:oc:',
    names: {
      nonblock: 'n',
      nb: 'n',
      exclusive: 'x',
      unlock: 'u',
      timeout: 'w',
      wait: 'w',
      'conflict-exit-code': 'E',
      close: 'o',
      command: 'c',
    },
    stops: true,
  },
  function* (shell, options, [target, ...words]) {
    if (target === undefined) throw new Failure('requires a file descriptor, file or directory', 64);
    const isNumber = /^\d+$/.test(target) && words.length === 0 && !options.has('c');
    if (shell.tree.find(shell.path(target))?.kind === 'folder') throw notModelled('a lock on a folder');
    const file = isNumber ? shell.files[Number(target)] : openPath(shell, target, 'append');
    if (!(file instanceof FileHandle)) throw new Failure(`${target}: Bad file descriptor`, 65);
    const lock = lockOf(shell, file);
    const free = (): void => {
      if (lock.holder === file) lock.holder = null;
      shell.kernel.wake(lock);
    };
    file.onClose = free;
    if (options.has('u')) {
      free();
      return 0;
    }
    const limit = options.text('w');
    const untilUs = limit === undefined ? Number.POSITIVE_INFINITY : shell.kernel.nowUs + readDuration(limit);
    try {
      while (lock.holder !== null && lock.holder !== file) {
        if (options.has('n') || shell.kernel.nowUs >= untilUs) return Number(options.text('E') ?? 1);
        yield { on: [lock], untilUs };
      }
      lock.holder = file;
      const text = options.text('c') ?? (words[0] === '-c' ? words[1] : undefined);
      if (text !== undefined)
        return yield* runProgram(shell, [shell.variables.exported().get('SHELL') ?? 'dash', '-c', text]);
      return isNumber ? 0 : yield* runProgram(shell, words);
    } finally {
      if (!isNumber) file.release();
    }
  },
);

/** Locks by file; the memo of a host would forget them. */
function lockOf(shell: Shell, { node }: FileHandle): Lock {
  const { locks } = shell.host;
  const known = locks.get(node) ?? new Lock();
  locks.set(node, known);
  return known as Lock;
}
