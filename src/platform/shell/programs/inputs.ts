import { FileHandle } from '../kernel/file-handle.ts';
import { type OpenFile, Outlet, TextInput } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled, WrongUse } from '../language/leave.ts';
import { printError } from '../language/notices.ts';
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
      yield* printError(shell, `${tool}: -: Bad file descriptor`);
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
      yield* printError(shell, `${tool}: ${error.message.replace(/^.*(?=: No such)/, MISSING.get(tool) ?? '$&')}`);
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
  const found = /^\s*([-+]?\d+)(?:(b|[kKmMGT])(i?B)?)?$/.exec(text);
  if (found === null && /^[<>/%]\d|^[\d.]*[gtKMGTPE]i?B?$/.test(text)) throw notModelled(`the size ${text}`);
  if (found === null) throw new Failure(`invalid number of lines: ‘${text}’`);
  const power = 'KMGT'.indexOf((found[2] ?? '').toUpperCase()) + 1;
  return (
    Number(found[1]) *
    (found[2] === 'b' ? 512 : found[2] === undefined ? 1 : (found[3] === 'B' ? 1_000 : 1_024) ** power)
  );
}

/** Seconds of `5`, `0.5`, `2m`, `1h`, `1d` or `infinity`, in microseconds. @throws Failure */
export function readDuration(written: string): number {
  const text = written.replace(/^\s*\+?/, '');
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

/** For a tool whose code 1 is an answer, such as "no match": a file that it cannot read has another. */
export function* readPathOr(shell: Shell, path: string, code: number): Steps<string> {
  try {
    return yield* readPath(shell, path);
  } catch (error) {
    throw error instanceof Failure && error.code === 1 ? new Failure(error.message, code) : error;
  }
}

/** Writes to a path as a redirection does, so also to /dev/stdout. */
export function* writePath(shell: Shell, path: string, bytes: string): Steps<void> {
  const [file, before] = [openPath(shell, path, 'write'), shell.files];
  shell.files = before.with(1, file);
  try {
    yield* shell.write(1, bytes);
    yield* shell.flush();
  } finally {
    shell.files = before;
    file.release();
  }
}

/** A program reads in blocks. What it has read too much it may give back to a file, and cannot to a pipe. */
export function loseBlock(input: OpenFile | null | undefined, bytes: number, givesBack = true): void {
  if (!givesBack || !(input instanceof FileHandle)) input?.skip(Math.min(bytes, input.peek()?.length ?? 0));
}
