import { Failure, WrongUse } from '../language/leave.ts';
import { openPath } from '../language/open.ts';
import { tool } from './tool.ts';

export const tee = tool(
  {
    name: 'tee',
    usage: '[OPTION]... [FILE]...',
    letters: 'aip',
    names: { append: 'a', 'ignore-interrupts': 'i' },
  },
  function* (shell, options, paths) {
    const before = shell.files;
    const files = [];
    let status = 0;
    for (const path of paths) {
      try {
        files.push(openPath(shell, path, options.has('a') ? 'append' : 'write'));
      } catch (error) {
        if (!(error instanceof Failure) || error instanceof WrongUse) throw error;
        yield* shell.warn(`tee: ${error.message}`);
        status = 1;
      }
    }
    try {
      for (let some = yield* shell.readSome(); some !== ''; some = yield* shell.readSome()) {
        yield* shell.write(1, some);
        for (const file of files) {
          shell.files = before.slice();
          shell.files[1] = file;
          yield* shell.write(1, some);
          shell.files = before;
        }
      }
    } finally {
      shell.files = before;
      for (const file of files) file.release();
    }
    return status;
  },
);
