import { toText } from '../../../sim/byte-strings.ts';
import { notModelled } from '../language/leave.ts';
import { eachInput } from './inputs.ts';
import { library } from './libraries.ts';
import { tool } from './tool.ts';

type Problem = readonly [line: number, column: number, level: 'warning' | 'error', text: string, rule: string];

const LINE_MAX = 80;
/** What the other default rules might find: spaces around signs and comments, truthy words, empty lines. */
const OTHER_STYLE =
  /[:,-] {2,}[^ #\n]| [:,}]|[[{] | \]|\S #|(?:^| )#[^ #!\n]|: (?:yes|no|on|off|True|False)$|\n{4}|\r/m;

function problemsOf(text: string): Problem[] {
  const lines = text.split('\n');
  const problems: Problem[] = [];
  const first = lines.findIndex((line) => /^\s*[^#\s]/.test(line));
  if (lines[first]?.startsWith('---') === false)
    problems.push([first + 1, 1, 'warning', 'missing document start "---"', 'document-start']);
  for (const [at, line] of lines.entries()) {
    const error = (column: number, words: string, rule: string): number =>
      problems.push([at + 1, column + 1, 'error', words, rule]);
    if (line.length > LINE_MAX && /[^\s#-] /.test(line))
      error(LINE_MAX, `line too long (${line.length} > ${LINE_MAX} characters)`, 'line-length');
    if (/[ \t]$/.test(line)) error(line.trimEnd().length, 'trailing spaces', 'trailing-spaces');
    if (at === lines.length - 1 && line !== '')
      error(line.length, 'no new line character at the end of file', 'new-line-at-end-of-file');
  }
  const [mistake] = library('yaml')
    .parseAllDocuments(text, { logLevel: 'silent' })
    .flatMap(({ errors }) => errors);
  if (mistake !== undefined) {
    const { line = 1, col = 1 } = mistake.linePos?.[0] ?? {};
    const key = lines[line - 1]?.slice(col - 1).split(':')[0];
    problems.push(
      mistake.code === 'DUPLICATE_KEY'
        ? [line, col, 'error', `duplication of key "${key}" in mapping`, 'key-duplicates']
        : [line, col, 'error', `syntax error: ${mistake.message.replace(/ at line.*/s, '')}`, 'syntax'],
    );
  } else if (
    OTHER_STYLE.test(text.replace(/"[^"\n]*"|(?<=# ).*/g, 'x')) ||
    text.endsWith('\n\n') ||
    !isEvenlyIndented(text)
  )
    throw notModelled('the style of this file');
  return problems.sort((one, other) => one[0] - other[0] || one[1] - other[1]);
}

function isEvenlyIndented(text: string): boolean {
  const steps = [...text.matchAll(/^([ -]*)\w.*:\n(?=( *)(\S))/gm)].flatMap(([, outer = '', inner = '', sign]) =>
    inner.length > outer.length || sign === '-' ? [inner.length - outer.length] : [],
  );
  return steps.every((step) => step > 0 && step === steps[0]);
}

/** With its default rules. A syntax error is told in the words of our parser. */
export const yamllint = tool({ name: 'yamllint', usage: 'FILE...' }, (shell, _, paths) =>
  eachInput(shell, 'yamllint', paths, function* (path) {
    const problems = problemsOf(toText(yield* shell.readAll()));
    const rows = problems.map(
      ([line, column, level, text, rule]) =>
        `  ${`${line}:${column}`.padEnd(10)}${level.padEnd(9)}${text}  (${rule})\n`,
    );
    if (rows.length > 0) yield* shell.print(`${path === '-' ? 'stdin' : path}\n${rows.join('')}\n`);
    return problems.some(([, , level]) => level === 'error') ? 1 : 0;
  }),
);
