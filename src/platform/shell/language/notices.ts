import { isAscii } from '../../../sim/byte-strings.ts';
import { FileHandle } from '../kernel/file-handle.ts';
import { Outlet, PipeEnd } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { isSpecial } from './options.ts';
import type { Shell } from './shell.ts';

/** Says, past all redirections, that a real host may give something else. The script goes on. */
export function mayDiffer(shell: Shell, what: string): void {
  shell.notice(`firedrill: line ${shell.line}: ${what} may differ on a real host`);
}

/** Characters are those of UTF-8 here, whatever the locale says. */
export function noticeLocale(shell: Shell, text: string): void {
  if (isAscii(text)) return;
  const locale = shell.text('LC_ALL') || shell.text('LC_CTYPE') || shell.text('LANG');
  if (!/utf-?8/i.test(locale)) mayDiffer(shell, 'text beyond ASCII in a locale of bytes');
}

/** Whether the script keeps its errors, or mixes them into its output. */
export function keepsErrors({ files: [, output, errors] }: Shell): boolean {
  const to = errors?.destination;
  return to instanceof PipeEnd || to instanceof FileHandle || (errors === output && to instanceof Outlet);
}

/** Not every message is the real one word for word. */
export function noticeWording(shell: Shell, message: string): void {
  if (keepsErrors(shell)) mayDiffer(shell, `the wording of an error of ${message.trim().replace(/:.*/s, '')}`);
}

/** Prints an error of the shell or of one of its own programs. */
export function* printError(shell: Shell, message: string): Steps<void> {
  noticeWording(shell, message);
  yield* shell.warn(message);
}

/** Calls of builtins that dash answers otherwise than bash. */
const UNLIKE_IN_DASH =
  /^(?:read(?: -r)?(?:$| -r?[^rp])|trap .* (?:SIG\w+|ERR|DEBUG|RETURN)\b|printf (?:-v|.*(?:%[q(]|\\[xu]))|(?:type|wait|local|exec|kill) -(?:[a-rt-zA]|SIG)|export -[fn]|\. [^/]*$|set -\w*[ET]|(?:test|\[) -v|hash|jobs|help|builtin|caller|dirs|compgen)/s;

export function noticeDash(shell: Shell, words: readonly string[]): void {
  if (shell.options.has('dash') && UNLIKE_IN_DASH.test(words.join(' ')))
    mayDiffer(shell, `this call of ${words[0]} in sh, which is dash,`);
}

/** Whether a special builtin's mistake ends bash depends, in POSIX mode, on the mistake and on who tests the exit code. */
export function noticePosix(shell: Shell, builtin: string): void {
  if (shell.options.has('posix') && isSpecial(shell.options, builtin))
    mayDiffer(shell, `whether this error of ${builtin} ends a script in POSIX mode`);
}
