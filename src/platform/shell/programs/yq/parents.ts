import { notModelled } from '../../language/leave.ts';

const PARENT = /(?<![\w.$])parents?\b(?!\s*:)/;
const STRING = /"(?:[^"\\]|\\.)*"/gs;

const blank = (text: string): string => '_'.repeat(text.length);
const asks = (text: string): boolean => text.replace(STRING, blank).search(PARENT) >= 0;

/** Values of jq do not know where they stand, so a filter that asks for `parent` carries the path along in `$__at`. */
export function withParents(filter: string): string {
  return asks(filter) ? `[] as $__at | ${pipeline(filter)}` : filter;
}

/** The text with its strings and the insides of its brackets blanked. */
function outline(text: string): string {
  let depth = 0;
  return text.replace(STRING, blank).replace(/./gs, (letter) => {
    if (')]}'.includes(letter)) depth--;
    const shown = depth > 0 ? '_' : letter;
    if ('([{'.includes(letter)) depth++;
    return shown;
  });
}

/** Changes the pieces that a pattern finds outside strings and brackets. */
function rewrite(text: string, pattern: RegExp, change: (piece: string, rest: string) => string): string {
  return [...outline(text).matchAll(pattern)].reduceRight((all, { 0: { length }, index }) => {
    const end = index + length;
    return all.slice(0, index) + change(text.slice(index, end), text.slice(end)) + all.slice(end);
  }, text);
}

function pipeline(text: string): string {
  return rewrite(text, /(?:[^|]|\|=)+/g, (stage, rest) => {
    if (!asks(rest) || /\bas\s/.test(outline(stage))) return terms(stage);
    const up = /^\s*parent(?:\((\d+)\))?\s*$/.exec(stage);
    if (up !== null) return `${above(up[1])} as $__at | $root | getpath($__at)`;
    return `path(${terms(stage)}) as $__step | ($__at + $__step) as $__at | getpath($__step)`;
  });
}

const above = (levels = '1'): string => `($__at | select(length >= ${levels}) | .[:length - ${levels}])`;

function terms(stage: string): string {
  if (asks(stage) && outline(stage).includes('|=')) throw notModelled('parent beside |=');
  return rewrite(stage, /(?<![\w.$])parents?\b(?:\(_*\))?|\w*\(_*\)|[[{]_*[\]}]/g, (term) => {
    if (!asks(term)) return term;
    if (term.startsWith('parents')) return '[$root | getpath($__at[:range($__at | length - 1; -1; -1)])]';
    const [, name, open, inside] = /^(\w*)(?:(.)(.*).)?$/s.exec(term) ?? [];
    if (name === 'parent' || inside === undefined) return `($root | getpath(${above(inside)}))`;
    if (name === 'map') return `[${pipeline(`.[] | ${inside}`)}]`;
    if (open === '{') return `{${rewrite(inside, /(?<=:)[^,]+/g, (value) => `(${pipeline(value)})`)}}`;
    // Other functions may give their argument another input than their own.
    if (!/^(?:select|first|last|)$/.test(name ?? '')) throw notModelled(`parent within ${name}`);
    return `${name}${open}${pipeline(inside)}${term.at(-1)}`;
  });
}
