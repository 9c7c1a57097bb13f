import { compareText } from '../../../sim/byte-strings.ts';
import type { Steps } from '../kernel/process.ts';
import { parseAssignment } from '../syntax/parse.ts';
import { functionText } from '../syntax/print.ts';
import type { ListItem } from '../syntax/tree.ts';
import { quotedIfNeeded } from '../text/quote.ts';
import { assign, demandIndex, evaluate, finished, keyOf, toList } from './assign.ts';
import type { ExpandedItem } from './expand.ts';
import { expandList } from './expand.ts';
import { AbandonLine, asFailure, Failure, isBadArithmetic, notModelled, WrongUse } from './leave.ts';
import { mayDiffer, printError } from './notices.ts';
import { attributeLetters, valueText } from './operations.ts';
import { isSpecial } from './options.ts';
import { reportFailure } from './programs.ts';
import type { Shell } from './shell.ts';
import { trace } from './trace.ts';
import type { Variable } from './variables.ts';

/** An argument of `declare` and its kin that assigns, its value expanded; a list is expanded when it is stored. */
export interface Declaration {
  readonly name: string;
  readonly subscript: string | null;
  readonly append: boolean;
  /** A name alone, which assigns nothing. */
  readonly isBare?: boolean;
  readonly value: string;
  readonly list: readonly ListItem[] | null;
}

/** Stores `name=(...)`. What it is expanded from may be the variable itself. */
export function* assignList(shell: Shell, name: string, items: readonly ListItem[], append: boolean): Steps<void> {
  storeList(shell, name, yield* expandList(shell, items, shell.variables.find(name)?.map !== undefined), append);
}

function storeList(shell: Shell, name: string, values: readonly ExpandedItem[], append: boolean): void {
  const variable = shell.variables.own(name);
  if (variable.readonly === true) throw new AbandonLine(`${name}: readonly variable`);
  variable.isBare = false;
  if (variable.map !== undefined) {
    if (new Set(values.map(({ key }) => key === null)).size > 1) throw notModelled('a map with and without subscripts');
    if (!append) variable.map = new Map();
    for (let index = 0; index < values.length; index++) {
      const { key, value, adds } = values[index] as ExpandedItem;
      // Without keys, a map is given as key value key value ...
      if (key === null) variable.map.set(value, values[++index]?.value ?? '');
      else variable.map.set(key, finished(shell, variable, variable.map.get(key) ?? '', value, adds));
    }
    return;
  }
  const list = append ? toList(variable) : [];
  variable.list = list;
  delete variable.text;
  let index = list.length;
  for (const { key, value, adds } of values) {
    if (key !== null) index = Number(evaluate(shell, key));
    if (index < 0) index += list.length;
    demandIndex(index);
    list[index] = finished(shell, variable, list[index] ?? '', value, adds);
    index++;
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
  const unknown = [...on, ...off].find(
    (letter) => !(builtin in IMPLIED ? `aAfnp${IMPLIED[builtin]}` : 'aAfFgilnprtuxI').includes(letter),
  );
  if (unknown !== undefined) throw new WrongUse('unknown-option', `-${unknown}: invalid option`, 2);
  if (builtin in IMPLIED && (on.has('a') || on.has('A')) && args.slice(at).some((arg) => typeof arg === 'string'))
    mayDiffer(shell, `whether ${builtin} makes an array of a bare name`);
  if (on.has('t')) mayDiffer(shell, 'the attribute -t');
  const rest = args.slice(args[at] === '--' ? at + 1 : at);
  if (on.has('f') || on.has('F')) return yield* functions(shell, rest, on);
  const local = builtin === 'local' || (builtin !== 'export' && builtin !== 'readonly' && shell.calls.length > 0);
  if (builtin === 'local' && shell.calls.length === 0) throw new Failure('can only be used in a function');
  if (builtin === 'export' && on.delete('n')) off.add('x');
  if (args.length === 0 && (builtin === 'declare' || builtin === 'typeset')) {
    yield* shell.host.interpreter.words(shell, ['set'], false);
    return 0;
  }
  if (rest.length === 0 || (on.has('p') && !(builtin in IMPLIED))) return yield* list(shell, builtin, rest, on);
  let status = 0;
  for (const arg of rest) {
    if (arg === '-' && builtin === 'local') {
      shell.frames = shell.frames.map((frame, depth) =>
        depth === 0 ? { options: new Set(shell.options), ...frame } : frame,
      );
      continue;
    }
    try {
      const declaration = typeof arg === 'string' ? parse(arg) : arg;
      if (declaration === null || (builtin in IMPLIED && declaration.subscript !== null))
        throw new Failure(`\`${declaration?.name ?? arg}': not a valid identifier`);
      if (builtin in IMPLIED && declaration.value !== '')
        yield* trace(shell, `${declaration.name}=${quotedIfNeeded(declaration.value)}`);
      yield* store(shell, declaration, on, off, local && !on.has('g'));
    } catch (error) {
      if (isSpecial(shell.options, builtin)) throw error;
      if (isBadArithmetic(error)) throw new AbandonLine(`${builtin}: ${error.message}`, error.code, shell.fromArgument);
      yield* reportFailure(shell, [builtin], asFailure(error));
      status = shell.status;
    }
  }
  return status;
}

/** An argument that came as text: `declare "$name=$value"`. */
function parse(text: string): Declaration | null {
  const found = /^([A-Za-z_]\w*)(?:\[(.*?)\])?(?:(\+?)=([\s\S]*))?$/.exec(text);
  if (found === null) return null;
  const [, name = '', subscript = null, plus, value] = found;
  if (value === undefined) return { name, subscript, isBare: true, append: false, value: '', list: null };
  return { name, subscript, append: plus === '+', value, list: null };
}

function* store(
  shell: Shell,
  declaration: Declaration,
  on: ReadonlySet<string>,
  off: ReadonlySet<string>,
  local: boolean,
): Steps<void> {
  const { variables } = shell;
  const { name, value, list } = declaration;
  if (name === 'SHELLOPTS' || name === 'BASHOPTS') throw notModelled(`a declaration of ${name}`);
  const old = local && !variables.isLocal(name) ? undefined : variables.find(name);
  const isMap = on.has('A') || old?.map !== undefined;
  // What `local a=("${a[@]}")` refers to is the outer one.
  const isQuotedList =
    (on.has('a') || isMap || old?.list !== undefined) && declaration.subscript === null && /^\(.*\)$/s.test(value);
  const items = isQuotedList ? (parseAssignment(`${name}=${value}`)?.list ?? null) : list;
  const values = items === null ? null : yield* expandList(shell, items, isMap);
  if (local) {
    if (variables.entry(name)?.readonly === true && !variables.isLocal(name)) {
      throw new Failure(`${name}: readonly variable`);
    }
    variables.hide(name, on.has('I'));
  }
  if (on.has('g')) variables.globally(name, () => change(shell, declaration, values, on, off));
  else change(shell, declaration, values, on, off);
}

function change(
  shell: Shell,
  { name, subscript, append, value, isBare }: Declaration,
  values: readonly ExpandedItem[] | null,
  on: ReadonlySet<string>,
  off: ReadonlySet<string>,
): void {
  const { variables } = shell;
  if (on.has('n') || (off.has('n') && variables.entry(name)?.reference === true)) {
    const text = isBare ? (variables.entry(name)?.text ?? '') : value;
    variables.replace(name, { ...(on.has('n') ? referenceTo(shell, name, text) : { text }), exported: on.has('x') });
    return;
  }
  const variable = variables.own(name);
  if ((off.has('a') && variable.list) || (off.has('A') && variable.map))
    throw new Failure(`${name}: cannot destroy array variables in this way`);
  if (on.has('A') && variable.list !== undefined)
    throw new Failure(`${name}: cannot convert indexed to associative array`);
  if (on.has('a') && variable.map !== undefined)
    throw new Failure(`${name}: cannot convert associative to indexed array`);
  if (off.has('r') && variable.readonly === true) throw new Failure(`${name}: readonly variable`);
  setAttributes(variable, on, off);

  if (values !== null) storeList(shell, name, values, append);
  else if (!isBare) assign(shell, name, subscript === null ? null : keyOf(shell, name, subscript), value, append);
  if (on.has('r')) variables.own(name).readonly = true;
}

export function referenceTo(shell: Shell, name: string, target: string): Variable {
  const [, text = target, subscript] = /^(\w+)\[(.*)\]$/.exec(target) ?? [];
  if (!/^(?:[A-Za-z_]\w*)?$/.test(text)) throw new Failure(`\`${target}': invalid variable name for name reference`);
  for (
    let next: Variable | undefined = { reference: true, text };
    next?.reference === true;
    next = shell.variables.entry(next.text ?? '')
  )
    if (next.text === name) throw notModelled('a reference to itself');
  if (text === '') return { reference: true };
  if (subscript === undefined) return { reference: true, text };
  if (!(shell.variables.find(text)?.map === undefined ? /^\d+$/ : /^[\w.-]+$/).test(subscript))
    throw notModelled(`a reference to ${target}`);
  return { reference: true, text, key: subscript };
}

function setAttributes(variable: Variable, on: ReadonlySet<string>, off: ReadonlySet<string>): void {
  if ((variable.text ?? variable.list ?? variable.map) === undefined) variable.isBare = true;
  if (on.has('A') && variable.map === undefined) {
    variable.map = new Map(variable.text === undefined ? [] : [['0', variable.text]]);
    delete variable.text;
  } else if (on.has('a') && variable.map === undefined) toList(variable);
  if (on.has('i')) variable.integer = true;
  if (on.has('l')) variable.letters = 'lower';
  if (on.has('u')) variable.letters = 'upper';
  if (on.has('x') && !off.has('x')) variable.exported = true;
  if (off.has('x')) variable.exported = false;
  if (off.has(variable.letters === 'lower' ? 'l' : 'u')) variable.letters = undefined;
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
  if (wanted === null && builtin !== 'local') mayDiffer(shell, "which of bash's own variables are listed");
  for (const name of wanted ??
    shell.variables.names().filter((each) => builtin !== 'local' || shell.variables.isLocal(each))) {
    const variable = shell.variables.entry(name);
    if (variable === undefined || (builtin === 'local' && !shell.variables.isLocal(name))) {
      yield* printError(shell, `${shell.place}: ${builtin}: ${name}: not found`);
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

/** `declare -f`, `declare -F` and `export -f`. */
function* functions(shell: Shell, names: readonly (string | Declaration)[], on: ReadonlySet<string>): Steps<number> {
  let status = 0;
  for (const name of names.length > 0 ? names : [...shell.functions.keys()].sort(compareText)) {
    const known = typeof name === 'string' ? shell.functions.get(name) : undefined;
    if (known === undefined) status = 1;
    else if (names.length === 0) {
      const letters = `f${known.readonly === true ? 'r' : ''}${known.exported ? 'x' : ''}`;
      if ([...'rx'].some((letter) => on.has(letter) && !letters.includes(letter))) continue;
      if (!on.has('F')) yield* shell.print(`${functionText(known.command.name, known.command.body)}\n`);
      if (on.has('F') || letters !== 'f') yield* shell.print(`declare -${letters} ${name}\n`);
    } else if (on.has('x')) shell.functions.set(name as string, { ...known, exported: !on.has('n') });
    else if (on.has('r')) shell.functions.set(name as string, { ...known, readonly: true });
    else if (on.has('F')) yield* shell.print(`${name}\n`);
    else yield* shell.print(`${functionText(known.command.name, known.command.body)}\n`);
  }
  return status;
}
