import { isAscii } from '../../../sim/byte-strings.ts';

const WORD = '[\\p{Alphabetic}\\d_]';
const EDGE = `(?:(?<=${WORD})(?!${WORD})|(?<!${WORD})(?=${WORD}))`;

/** The classes as patterns.ts spells them, and what they hold in C.UTF-8. */
const WIDER: ReadonlyMap<string, string> = new Map([
  ['A-Z\\u0061-z', '\\p{Alphabetic}'],
  ['\\u0041-Z', '\\p{Uppercase}'],
  ['\\u0061-z', '\\p{Lowercase}'],
  ['\\u0020-~', '\\P{C}'],
  ['\\u0021-~', '\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}'],
  ['\\u007b-~', '\\p{P}\\p{S}'],
  ['\\w', WORD],
  ['\\W', `[^${WORD.slice(1)}`],
  ['\\b', EDGE],
  ['\\B', `(?!${EDGE})`],
]);

/** As POSIX has it: of the ways to match at the first place, the longest counts, not the first. */
function longest(expression: RegExp, text: string): RegExpExecArray | null {
  const { source, flags } = expression;
  let best = RegExp.prototype.exec.call(expression, text);
  if (!/\||[*+?}]\(.*\)[?*]/.test(source)) return best;
  while (best !== null) {
    const end = best.index + best[0].length;
    if (expression.global || expression.sticky) expression.lastIndex = end;
    if (end === text.length) break;
    const longer = new RegExp(`(?:${source})(?![^]{${[...text.slice(end)].length}})`, `${flags.replace(/[gy]/g, '')}y`);
    longer.lastIndex = best.index;
    const found = longer.exec(text);
    if (found === null) break;
    best = found;
  }
  return best;
}

export class ByteRegExp extends RegExp {
  override test(text: string): boolean {
    return super.exec(text) !== null;
  }

  override exec(text: string): RegExpExecArray | null {
    return longest(this, text);
  }
}

/** Unicode's classes are dear to compile, so that waits for a text that needs them. */
class TextRegExp extends ByteRegExp {
  private wide: RegExp | undefined;

  override test(text: string): boolean {
    return isAscii(text) ? super.test(text) : this.exec(text) !== null;
  }

  override exec(text: string): RegExpExecArray | null {
    if (isAscii(text)) return super.exec(text);
    this.wide ??= new RegExp(
      this.source.replace(/A-Z\\u0061-z|\\u00..-.|\\./g, (part) => WIDER.get(part) ?? part),
      `${this.flags}u`,
    );
    // Behind an empty match the caller steps on by half a pair of surrogates.
    this.wide.lastIndex = this.lastIndex + ((text.codePointAt(this.lastIndex - 1) ?? 0) > 0xffff ? 1 : 0);
    const found = longest(this.wide, text);
    this.lastIndex = this.wide.lastIndex;
    return found;
  }
}

/** Compiles what patterns.ts made. Its dot matches every character, a carriage return too. */
export function posixRegExp(source: string, flags = ''): RegExp {
  return new TextRegExp(source, flags.includes('m') ? flags : `${flags}s`);
}

/** The pieces between the matches of a global expression. An empty match divides nothing, and groups add nothing. */
export function splitAt(text: string, expression: RegExp): string[] {
  const pieces: string[] = [];
  let from = 0;
  for (const { 0: match, index } of text.matchAll(expression)) {
    if (match === '') continue;
    pieces.push(text.slice(from, index));
    from = index + match.length;
  }
  return [...pieces, text.slice(from)];
}
