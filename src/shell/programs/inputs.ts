import { Outlet, TextInput } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, WrongUse } from '../language/leave.ts';
import { FolderHandle, openPath } from '../language/open.ts';
import { inSubshell } from '../language/processes.ts';
import { runProgram } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';

/** Tools that say more than the name of a file that is not there. */
const MISSING: ReadonlyMap<string, string> = new Map([
  ['head', "cannot open '$&' for reading"],
  ['tail', "cannot open '$&' for reading"],
  ['tac', "failed to open '$&' for reading"],
  ['sort', 'cannot read: $&'],
]);

/**
 * Gives a tool its inputs one after the other as descriptor 0: the files that are named, or the standard input for none
 * and for `-`. A file that cannot be read is complained of and left out. Answers the last exit code that was not 0.
 */
export function* eachInput(
  shell: Shell,
  tool: string,
  paths: readonly string[],
  use: (path: string) => Steps<unknown>,
): Steps<number> {
  let status = 0;
  for (const path of paths.length === 0 ? ['-'] : paths) {
    const before = shell.files;
    if (path === '-' && before[0] === undefined) {
      yield* shell.warn(`${tool}: -: Bad file descriptor`);
      status = 1;
      continue;
    }
    if (path === '-') {
      status = codeOf(yield* use(path)) || status;
      continue;
    }
    try {
      const file = openPath(shell, path, 'read');
      shell.files = before.slice();
      shell.files[0] = file;
      try {
        if (file instanceof FolderHandle) throw new Failure(`${path}: Is a directory`);
        status = codeOf(yield* use(path)) || status;
      } finally {
        shell.files = before;
        file.release();
      }
    } catch (error) {
      if (!(error instanceof Failure) || error instanceof WrongUse) throw error;
      yield* shell.warn(`${tool}: ${error.message.replace(/^.*(?=: No such)/, MISSING.get(tool) ?? '$&')}`);
      status = error.code;
    }
  }
  return status;
}

/** An input that says nothing else went well. */
function codeOf(result: unknown): number {
  return typeof result === 'number' ? result : 0;
}

/** All the bytes of a file, or of the standard input for `-`. @throws Failure when it cannot be read */
export function* readPath(shell: Shell, path: string): Steps<string> {
  if (path === '-') return yield* shell.readAll();
  const file = openPath(shell, path, 'read');
  const before = shell.files;
  shell.files = before.slice();
  shell.files[0] = file;
  try {
    if (file instanceof FolderHandle) throw new Failure(`${path}: Is a directory`);
    return yield* shell.readAll();
  } finally {
    shell.files = before;
    file.release();
  }
}

/** Lines of descriptor 0, one at a time, so that a reader behind this one finds the rest. null at the end. */
export function* readLine(shell: Shell, delimiter = '\n'): Steps<{ text: string; ended: boolean } | null> {
  const { text, end } = yield* shell.readRecord(delimiter);
  if (end === 'end' && text === '') return null;
  return { text, ended: end === 'delimiter' };
}

/** `10`, `5k`, `2M`; a `+` or `-` before it is kept. @throws Failure when it is no number */
export function readSize(text: string): number {
  const found = /^\s*([-+]?\d+)(?:(b|[kKMGT])(i?B)?)?$/.exec(text);
  if (found === null) throw new Failure(`invalid number of lines: ‘${text}’`);
  const power = 'KMGT'.indexOf((found[2] ?? '').toUpperCase()) + 1;
  return (
    Number(found[1]) *
    (found[2] === 'b' ? 512 : found[2] === undefined ? 1 : (found[3] === 'B' ? 1_000 : 1_024) ** power)
  );
}

/** Seconds of `5`, `0.5`, `2m`, `1h`, `1d` or `infinity`, in microseconds. @throws Failure */
export function readDuration(text: string): number {
  if (text === 'infinity' || text === 'inf') return Number.POSITIVE_INFINITY;
  const found = /^((?:\d*\.?\d+|\d+\.)(?:e-?\d+)?)([smhd]?)$/.exec(text);
  if (found === null) throw new Failure(`invalid time interval ‘${text}’`);
  const seconds = { '': 1, s: 1, m: 60, h: 3_600, d: 86_400 }[found[2] ?? ''] ?? 1;
  return Math.round(Number(found[1]) * seconds * 1_000_000);
}

/** Runs another program, on `input` where one is given, and answers the bytes that it printed. */
export function* captured(
  shell: Shell,
  words: readonly string[],
  input?: string,
): Steps<{ code: number; printed: string }> {
  const parts: string[] = [];
  const code = yield* inSubshell(shell, function* (child) {
    if (input !== undefined) child.replaceFile(0, new TextInput(input));
    child.replaceFile(1, new Outlet((bytes) => parts.push(bytes)));
    child.status = yield* runProgram(child, words);
  });
  return { code, printed: parts.join('') };
}
