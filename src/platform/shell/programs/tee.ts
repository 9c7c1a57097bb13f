import { FileProblem } from '../kernel/file-problem.ts';
import { Failure, WrongUse } from '../language/leave.ts';
import { printError } from '../language/notices.ts';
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
        yield* printError(shell, `tee: ${error.message}`);
        status = 1;
      }
    }
    try {
      for (let some = yield* shell.readSome(); some !== ''; some = yield* shell.readSome()) {
        yield* shell.write(1, some);
        for (const [at, file] of files.entries()) {
          shell.files = before.with(1, file);
          try {
            yield* shell.write(1, some);
          } catch (error) {
            if (!(error instanceof FileProblem)) throw error;
            if (status === 0) yield* printError(shell, `tee: ${paths[at]}: ${error.reason}`);
            status = 1;
          }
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
