/** Splits a file of settings of any format into names and whole values. In doubt, a line belongs to the value before it. */
import { attempt } from '../attempt.ts';
import { isHarmless, isUsualName, LEFT_OUT } from './harmless.ts';

export interface Statement {
  /** It is '' for a text before the first name. */
  readonly name: string;
  /** What stands before the value, with the name. */
  readonly head: string;
  /** With all its lines. */
  value: string;
}

const WITH_SIGN = /^[\s"'{-]*(?:export )?([A-Za-z_][\w.-]*)["']?\s*(?:=|:(?=[\s"[{]|$)|(?=\{$))\s*/;
/** Redis and others put only a space between a name and its value. */
const WITH_SPACE = /^\s*([A-Za-z_][\w.-]*)[ \t]+(?=\S)/;
const SECTION = /^\s*\[+([A-Za-z_][\w.-]*)\]+\s*$/;
const COMMENT = /^\s*(#|;|\/\/|$)/;
const BLOCK = /^[|>][-+\d]*(\n|$)/;
const PUNCTUATION = /["'[\]{};\\]|\s+/g;

const countOf = (pattern: RegExp, text: string): number => text.match(pattern)?.length ?? 0;
const indentOf = (line: string): number => line.search(/\S/);

/** JSON gets a line for each name. */
const laidOut = (text: string): string =>
  /^\s*\{/.test(text) ? attempt(() => JSON.stringify(JSON.parse(text), null, 2), text) : text;

export function statementsIn(text: string): Statement[] {
  const statements: Statement[] = [];
  let [brackets, quotes, isContinued] = [0, 0, false];
  for (const line of laidOut(text).split(/\r?\n/)) {
    if (COMMENT.test(line)) continue;
    const last = statements.at(-1);
    const isDeeper = last !== undefined && indentOf(line) > indentOf(last.head);
    const isOpen = brackets > 0 || quotes % 2 === 1 || isContinued || (isDeeper && BLOCK.test(last.value));
    const mayContinue = isDeeper && /[=:]\s*$/.test(last.head);
    const start = isOpen
      ? null
      : (WITH_SIGN.exec(line) ?? SECTION.exec(line) ?? (mayContinue ? null : WITH_SPACE.exec(line)));
    const [head = '', name = ''] = start ?? [];
    const value = line.slice(head.length);
    if (start === null && last !== undefined) last.value += `\n${value}`;
    else statements.push({ name, head, value });
    const unescaped = value.replace(/\\./g, '');
    const unquoted = unescaped.replace(/"[^"]*"/g, '');
    brackets = Math.max(0, brackets + countOf(/[[(]/g, unquoted) - countOf(/[\])]/g, unquoted));
    quotes += countOf(/"|'''/g, unescaped);
    isContinued = value.endsWith('\\');
  }
  return statements;
}

export const hasHarmlessValue = ({ name, value }: Statement): boolean =>
  isHarmless(value.replace(PUNCTUATION, ' ').replace(/^[\s,]+|[\s,]+$/g, ''), name);

/** For a bug report: the settings without their comments, and without each name and each value that may be a secret. */
export function outlineOf(text: string): string {
  const shown = (statement: Statement): string => {
    const { name, head, value } = statement;
    const closers = /(\n\s*\}[,;]?)*$/.exec(value)![0];
    return (
      (isUsualName(name) ? head : head.replace(name, LEFT_OUT)) +
      (hasHarmlessValue(statement) ? value : LEFT_OUT + closers)
    );
  };
  return statementsIn(text).map(shown).join('\n');
}
