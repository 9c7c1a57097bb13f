import { speltAt } from '../../text/patterns.ts';
import type { Substitution } from './script.ts';

/** Builds the text that replaces a match: `&`, `\1`, and GNU's `\U`, `\L`, `\E`, `\u`, `\l`. */
function filled(template: string, groups: readonly (string | undefined)[]): string {
  let text = '';
  let mode = '';
  let once = '';
  const add = (part: string): void => {
    for (const letter of part) {
      const cased = once || mode;
      text += /[Uu]/.test(cased) ? letter.toUpperCase() : /[Ll]/.test(cased) ? letter.toLowerCase() : letter;
      once = '';
    }
  };
  for (let at = 0; at < template.length; at++) {
    const here = template[at] as string;
    if (here === '&') add(groups[0] ?? '');
    else if (here !== '\\') add(here);
    else {
      const next = template.charAt(++at);
      if (/\d/.test(next)) add(groups[Number(next)] ?? '');
      else if (next === 'U' || next === 'L') mode = next;
      else if (next === 'E') mode = '';
      else if (next === 'u' || next === 'l') once = next;
      else {
        const [letter, length] = speltAt(template, at - 1, 'sed') ?? [next, 2];
        add(letter);
        at += length - 2;
      }
    }
  }
  return text;
}

/** Replaces what a substitution says; null when nothing matched. `expression` is its own or the last one used. */
export function substitute(text: string, expression: RegExp, { replacement, first, all }: Substitution): string | null {
  let count = 0;
  let replaced = false;
  let lastEnd = -1;
  expression.lastIndex = 0;
  const result = text.replace(expression, (match: string, ...rest: unknown[]) => {
    const end = rest.findIndex((each) => typeof each === 'number');
    // Nothing matches emptily just behind a match.
    if (match === '' && rest[end] === lastEnd) return match;
    lastEnd = (rest[end] as number) + match.length;
    count++;
    if (count < first || (count > first && !all)) return match;
    replaced = true;
    return filled(replacement, [match, ...(rest.slice(0, end) as (string | undefined)[])]);
  });
  return replaced ? result : null;
}
