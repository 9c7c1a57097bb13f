/** What goes wrong when YAML is pasted from a web page, a chat or a word processor. */
import type { Diagnostic, Located } from './diagnostics.ts';

const CAUSES: readonly (readonly [sign: RegExp, problem: string, remedy: string])[] = [
  [/^```/m, 'a Markdown code fence was pasted with the YAML', 'remove the lines that begin with three backticks'],
  [
    /(?<=^ *|^[ -]*[\w-]+:|^ *-)[\u00a0\u2007\u202f]/m,
    'a no-break space stands where YAML needs an ordinary space',
    'replace it with a space; it looks the same, and usually comes from copying a web page',
  ],
  [
    /(?<=^ *)\t(?=\s*(-\s|[\w-]+:(\s|$)))/m,
    'a tab is used as indentation, which YAML does not allow',
    'indent with spaces',
  ],
];

/**
 * The likely causes of errors at these lines. A no-break space or a tab is fine inside a script, so a cause counts only
 * within a line of an error.
 */
export function pastingErrors(text: string, located: Located, errors: readonly Diagnostic[]): Diagnostic[] {
  return CAUSES.flatMap(([sign, problem, remedy], index) => {
    const places = [...text.matchAll(new RegExp(sign, 'gm'))].slice(0, 1_000);
    const found = places
      .map((match) => located.atOffset(match.index, problem, remedy))
      .find(({ line }) => index === 0 || errors.some((error) => Math.abs(error.line - line) <= 1));
    return found ?? [];
  });
}
