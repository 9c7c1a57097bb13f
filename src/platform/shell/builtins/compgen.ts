import { compareText } from '../../../sim/byte-strings.ts';
import type { Steps } from '../kernel/process.ts';
import { expandList, expandText } from '../language/expand.ts';
import { FieldBuilder } from '../language/fields.ts';
import { pathsMatching, patternOf } from '../language/globbing.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { SET_NAMES, SHOPT_NAMES } from '../language/options.ts';
import { parameter, parameterList } from '../language/parameters.ts';
import type { Shell } from '../language/shell.ts';
import { hashOrder } from '../language/variables.ts';
import { type Options, tool } from '../programs/tool.ts';
import { parseAssignment, parseQuoted } from '../syntax/parse.ts';
import { escapeForPattern } from '../text/patterns.ts';
import { singleQuoted } from '../text/quote.ts';
import { KEYWORDS } from './names.ts';

/** The actions that have a letter. */
const ACTIONS: ReadonlyMap<string, string> = new Map([
  ['a', 'alias'],
  ['b', 'builtin'],
  ['c', 'command'],
  ['d', 'directory'],
  ['e', 'export'],
  ['f', 'file'],
  ['g', 'group'],
  ['j', 'job'],
  ['k', 'keyword'],
  ['s', 'service'],
  ['u', 'user'],
  ['v', 'variable'],
]);
/** In the order in which `complete -p` prints them. */
const LETTERS = 'o:abcdefgjksuvA:G:W:P:S:X:C:F:';

const pathsFrom = (shell: Shell, prefix: string): string[] =>
  [...(/(^|\/)$/.test(prefix) ? ['.*'] : []), '*'].flatMap((rest) =>
    pathsMatching(shell, escapeForPattern(prefix) + rest),
  );

function namesOf(shell: Shell, action: string, prefix: string): readonly string[] {
  const { variables, host } = shell;
  const sorted = (names: Iterable<string>): string[] => [...names].sort(compareText);
  switch (action) {
    case 'alias':
      return [];
    case 'arrayvar':
      return variables.names().filter((name) => variables.find(name)?.list !== undefined);
    case 'builtin':
      return sorted(host.builtins.keys());
    case 'command':
      return [...KEYWORDS, ...sorted(shell.functions.keys()), ...sorted(host.builtins.keys()), ...host.programs.keys()];
    case 'directory':
      return pathsFrom(shell, prefix).filter((path) => shell.tree.find(shell.path(path))?.kind === 'folder');
    case 'export':
      return sorted(variables.exported().keys());
    case 'file':
      return pathsFrom(shell, prefix);
    case 'function':
      return sorted(shell.functions.keys());
    case 'keyword':
      return KEYWORDS;
    case 'setopt':
      return SET_NAMES;
    case 'shopt':
      return SHOPT_NAMES;
    case 'user':
      return [...host.users];
    case 'variable':
      return variables.names();
    default:
      throw notModelled(`the action ${action}`);
  }
}

/** What `-W`, `-F` and `-C` give. */
function* computed(shell: Shell, options: Options, prefix: string): Steps<string[]> {
  const words = new FieldBuilder(parameter(shell, 'IFS') ?? ' \t\n');
  const list = options.text('W') ?? '';
  const items = /['"\\{]/.test(list) ? parseAssignment(`list=(${list})`)?.list : null;
  if (!items) words.addDivided(yield* expandText(shell, parseQuoted(list)));
  words.endField();
  const all = items
    ? (yield* expandList(shell, items)).map(({ value }) => value)
    : words.fields.map(({ text }) => text);
  const found = all.filter((word) => word.startsWith(prefix));
  for (const name of options.all('F')) {
    yield* shell.host.interpreter.words(shell, [name, 'compgen', prefix, ''], true);
    found.push(...parameterList(shell, 'COMPREPLY'));
    shell.variables.delete('COMPREPLY');
  }
  for (const command of options.all('C'))
    found.push(
      ...((yield* expandText(shell, parseQuoted(`$(${command} compgen ${singleQuoted(prefix)} '')`))).match(/.+/g) ??
        []),
    );
  return found;
}

export const compgen = tool(
  { name: 'compgen', usage: '[OPTION]... [WORD]', letters: LETTERS, stops: true },
  function* (shell, options, [prefix = '']) {
    if (!options.has(...LETTERS)) return 0;
    const named = (action: string): string[] =>
      namesOf(shell, action, prefix).filter((name) => name.startsWith(prefix));
    const actions = [...ACTIONS].flatMap(([letter, action]) => (options.has(letter) ? [action] : []));
    const filter = options.text('X');
    const found = [
      ...[...actions, ...options.all('A')].flatMap(named),
      ...options.all('G').flatMap((glob) => pathsMatching(shell, glob)),
      ...(yield* computed(shell, options, prefix)),
    ]
      .filter(
        (word) =>
          filter === undefined || patternOf(shell, filter.replace(/^!/, '')).test(word) === filter.startsWith('!'),
      )
      .map((word) => `${options.text('P') ?? ''}${word}${options.text('S') ?? ''}`);
    const wishes = options.all('o');
    if (wishes.includes('plusdirs') || (found.length === 0 && wishes.includes('dirnames')))
      found.push(...named('directory'));
    if (found.length === 0 && wishes.includes('default')) found.push(...named('file'));
    for (const word of found) yield* shell.print(`${word}\n`);
    return found.length > 0 ? 0 : 1;
  },
);

/** Keeps and prints what a script sets; no script presses Tab. */
export const complete = tool(
  { name: 'complete', usage: '[OPTION]... [NAME]...', letters: `${LETTERS}prDE`, stops: true },
  function* (shell, options, operands) {
    const names = options.has('D', 'E') ? [`-${options.last('DE')}`] : operands;
    const completions = new Map(shell.tables.completions);
    shell.tables = { ...shell.tables, completions };
    const given = [...LETTERS].flatMap((letter) => options.all(letter).map((value) => [letter, value] as const));
    for (const name of names.length > 0 ? names : hashOrder(completions.keys(), 512)) {
      const known = completions.get(name);
      if (names.length > 0 && !options.has('p', 'r')) completions.set(name, given);
      else if (known === undefined) throw new Failure(`${name}: no completion specification`);
      else if (options.has('r')) completions.delete(name);
      else {
        const words = known.map(([letter, value]) =>
          `-${letter} ${'GWPSXC'.includes(letter) ? singleQuoted(value) : value}`.trim(),
        );
        yield* shell.print(`${['complete', ...words, name].join(' ')}\n`);
      }
    }
    return 0;
  },
);

export const compopt = tool(
  {
    name: 'compopt',
    usage: '[-o|+o OPTION] NAME...',
    letters: 'o:O:',
    spell: (args) => args.map((word) => (word === '+o' ? '-O' : word)),
  },
  (shell, options, names) => {
    if (names.length === 0) throw new Failure('not currently executing completion function');
    if (!options.has('o', 'O')) throw notModelled('the list of options');
    const changed = [...options.all('o'), ...options.all('O')];
    for (const name of names) {
      const kept = shell.tables.completions
        .get(name)
        ?.filter(([letter, value]) => letter !== 'o' || !changed.includes(value));
      if (kept === undefined) throw new Failure(`${name}: no completion specification`);
      const all = [...options.all('o').map((value) => ['o', value] as const), ...kept];
      shell.tables = { ...shell.tables, completions: new Map(shell.tables.completions).set(name, all) };
    }
    return 0;
  },
);
