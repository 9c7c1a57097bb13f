import type { Steps } from '../kernel/process.ts';
import { parseAssignment } from '../syntax/parse.ts';
import { functionText } from '../syntax/print.ts';
import type { ListItem } from '../syntax/tree.ts';
import { compareText } from '../text/bytes.ts';
import { doubleQuoted } from '../text/quote.ts';
import { assign, evaluate, finished, keyOf, toList } from './assign.ts';
import { expandList } from './expand.ts';
import { AbandonLine, Failure, notModelled, WrongUse } from './leave.ts';
import { attributeLetters } from './operations.ts';
import type { Shell } from './shell.ts';
import { keysOf, type Variable } from './variables.ts';

/** An argument of `declare` and its kin that assigns, its value expanded; a list is expanded when it is stored. */
export interface Declaration {
  readonly name: string;
  readonly subscript: string | null;
  readonly append: boolean;
  readonly value: string;
  readonly list: readonly ListItem[] | null;
}

/** Stores `name=(...)`. What it is expanded from may be the variable itself. */
export function* assignList(shell: Shell, name: string, items: readonly ListItem[], append: boolean): Steps<void> {
  const values = yield* expandList(shell, items);
  const variable = shell.variables.own(name);
  if (variable.readonly === true) throw new AbandonLine(`${name}: readonly variable`);
  variable.isBare = false;
  if (variable.map !== undefined) {
    if (!append) variable.map = new Map();
    for (let index = 0; index < values.length; index++) {
      const { key, value } = values[index] as { key: string | null; value: string };
      // Without keys, a map is given as key value key value ...
      if (key === null) variable.map.set(value, values[++index]?.value ?? '');
      else variable.map.set(key, value);
    }
    return;
  }
  const list = append ? toList(variable) : [];
  variable.list = list;
  delete variable.text;
  let index = list.length;
  for (const { key, value } of values) {
    if (key !== null) index = Number(evaluate(shell, key));
    list[index++] = finished(shell, variable, '', value, false);
  }
}

/** What each of the builtins adds to its options. */
const IMPLIED: Readonly<Record<string, string>> = { export: 'x', readonly: 'r' };

/** `declare`, `typeset`, `local`, `export` and `readonly`. */
export function* declare(shell: Shell, builtin: string, args: readonly (string | Declaration)[]): Steps<number> {
  const on = new Set(IMPLIED[builtin] ?? '');
  const off = new Set<string>();
  let at = 0;
  for (; at < args.length; at++) {
    const option = args[at];
    if (typeof option !== 'string' || !/^[-+]\w/.test(option)) break;
    for (const letter of option.slice(1)) (option.startsWith('-') ? on : off).add(letter);
  }
  const unknown = [...on, ...off].find((letter) => !'aAfFgilnprtuxI'.includes(letter));
  if (unknown !== undefined) throw new WrongUse('unknown-option', `-${unknown}: invalid option`, 2);
  const rest = args.slice(args[at] === '--' ? at + 1 : at);
  if (rest.includes('-')) throw notModelled('keeping the options with -');
  if (on.has('f') || on.has('F')) return yield* functions(shell, builtin, rest, on.has('F'));
  const local = builtin === 'local' || (builtin !== 'export' && builtin !== 'readonly' && shell.calls.length > 0);
  if (builtin === 'local' && shell.calls.length === 0) throw new Failure('can only be used in a function');
  if (builtin === 'export' && on.has('n')) off.add('x');
  if (rest.length === 0 || on.has('p')) return yield* list(shell, builtin, rest, on);
  let status = 0;
  for (const arg of rest) {
    const declaration = typeof arg === 'string' ? parse(arg) : arg;
    if (declaration === null) {
      yield* shell.warn(`${shell.name}: line ${shell.line}: ${builtin}: \`${arg}': not a valid identifier`);
      status = 1;
    } else yield* store(shell, declaration, on, off, local && !on.has('g'));
  }
  return status;
}

/** An argument that came as text: `declare "$name=$value"`. */
function parse(text: string): Declaration | null {
  const found = /^([A-Za-z_]\w*)(?:\[(.*?)\])?(?:(\+?)=([\s\S]*))?$/.exec(text);
  if (found === null) return null;
  const [, name = '', subscript = null, plus, value] = found;
  if (value === undefined) return { name, subscript, append: true, value: '', list: null };
  return { name, subscript, append: plus === '+', value, list: null };
}

function* store(
  shell: Shell,
  { name, subscript, append, value, list }: Declaration,
  on: ReadonlySet<string>,
  off: ReadonlySet<string>,
  local: boolean,
): Steps<void> {
  const { variables } = shell;
  // What `local a=("${a[@]}")` refers to is the outer one.
  const isQuotedList = (on.has('a') || on.has('A')) && /^\(.*\)$/s.test(value);
  const items = isQuotedList ? (parseAssignment(`${name}=${value}`)?.list ?? null) : list;
  const values = items === null ? null : yield* expandList(shell, items);
  if (local) {
    if (variables.entry(name)?.readonly === true && !variables.isLocal(name)) {
      throw new Failure(`${name}: readonly variable`);
    }
    variables.hide(name);
  }
  if (on.has('n') && !off.has('x')) {
    variables.replace(name, referenceTo(shell, name, value));
    return;
  }
  const variable = variables.own(name);
  setAttributes(variable, on, off);
  const isBare = append && value === '' && list === null;
  if (values !== null) {
    const literal = values.map(({ key, value: each }) => ({
      key: key === null ? null : literalWord(key),
      value: literalWord(each),
    }));
    yield* assignList(shell, name, literal, append);
  } else if (!isBare) assign(shell, name, subscript === null ? null : keyOf(shell, name, subscript), value, append);
  if (on.has('r')) variables.own(name).readonly = true;
}

function referenceTo(shell: Shell, name: string, target: string): Variable {
  const [, text = target, subscript] = /^(\w+)\[(.*)\]$/.exec(target) ?? [];
  for (
    let next: Variable | undefined = { reference: true, text };
    next?.reference === true;
    next = shell.variables.entry(next.text ?? '')
  )
    if (next.text === name) throw notModelled('a reference to itself');
  if (subscript === undefined) return { reference: true, text };
  if (!(shell.variables.find(text)?.map === undefined ? /^\d+$/ : /^[\w.-]+$/).test(subscript))
    throw notModelled(`a reference to ${target}`);
  return { reference: true, text, key: subscript };
}

function literalWord(text: string): ListItem['value'] {
  return { kind: 'word', parts: [{ kind: 'literal', text }], plain: text };
}

function setAttributes(variable: Variable, on: ReadonlySet<string>, off: ReadonlySet<string>): void {
  if ((variable.text ?? variable.list ?? variable.map) === undefined) variable.isBare = true;
  if (on.has('A') && variable.map === undefined) {
    variable.map = new Map();
    delete variable.text;
  } else if (on.has('a') && variable.map === undefined) toList(variable);
  if (on.has('i')) variable.integer = true;
  if (on.has('l')) variable.letters = 'lower';
  if (on.has('u')) variable.letters = 'upper';
  if (on.has('x') && !off.has('x')) variable.exported = true;
  if (off.has('x')) variable.exported = false;
  if (off.has('i')) variable.integer = false;
}

/** `declare -p`, and what the builtins print without names. */
function* list(
  shell: Shell,
  builtin: string,
  names: readonly (string | Declaration)[],
  on: ReadonlySet<string>,
): Steps<number> {
  let status = 0;
  const wanted = names.length > 0 ? names.map((each) => (typeof each === 'string' ? each : each.name)) : null;
  for (const name of wanted ?? shell.variables.names()) {
    const variable = shell.variables.entry(name);
    if (variable === undefined) {
      yield* shell.warn(`${shell.name}: line ${shell.line}: ${builtin}: ${name}: not found`);
      status = 1;
    } else if (
      wanted !== null ||
      [...on].every((letter) => letter === 'p' || attributeLetters(variable).includes(letter))
    ) {
      yield* shell.print(`declare -${attributeLetters(variable) || '-'} ${name}${valueText(variable)}\n`);
    }
  }
  return status;
}

export function valueText({ text, list: values, map, isBare }: Variable): string {
  if (isBare === true) return '';
  if (values !== undefined) {
    const items: string[] = [];
    values.forEach((value, index) => void items.push(`[${index}]=${doubleQuoted(value)}`));
    return `=(${items.join(' ')})`;
  }
  if (map !== undefined)
    return `=(${keysOf({ map })
      .map((key) => `[${/^[\w./:-]+$/.test(key) ? key : doubleQuoted(key)}]=${doubleQuoted(map.get(key) as string)} `)
      .join('')})`;
  return text === undefined ? '' : `=${doubleQuoted(text)}`;
}

/** `declare -f`, `declare -F` and `export -f`. */
function* functions(
  shell: Shell,
  builtin: string,
  names: readonly (string | Declaration)[],
  namesOnly: boolean,
): Steps<number> {
  let status = 0;
  for (const name of names.length > 0 ? names : [...shell.functions.keys()].sort(compareText)) {
    const known = typeof name === 'string' ? shell.functions.get(name) : undefined;
    if (known === undefined) status = 1;
    else if (builtin === 'export') shell.functions.set(name as string, { ...known, exported: true });
    else if (namesOnly) yield* shell.print(`${names.length > 0 ? '' : 'declare -f '}${name}\n`);
    else yield* shell.print(`${functionText(known.command.name, known.command.body)}\n`);
  }
  return status;
}
