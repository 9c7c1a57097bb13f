import { compileExpression } from '../text/arithmetic.ts';
import { ExpressionProblem, type Integer, readInteger } from '../text/integers.ts';
import { AbandonLine, asFailure, Failure, notModelled } from './leave.ts';
import { mayDiffer } from './notices.ts';
import { turn } from './options.ts';
import { parameter, parameterElement } from './parameters.ts';
import type { Shell } from './shell.ts';
import type { Key, Variable } from './variables.ts';

/** Where `getopts` is within a cluster such as `-abc`. Setting OPTIND forgets it. */
export const GETOPTS_CLUSTER = '_getopts';
/** An assignment to these has no effect. */
const COMPUTED_ALWAYS = /^(?:_|BASHPID|EPOCH(?:SECONDS|REALTIME)|FUNCNAME|GROUPS|LINENO|PIPESTATUS|SRANDOM)$/;
/** How deep a variable may name a variable that names another. */
const REFERENCES_MAX = 128;
/** So that a text which doubles again and again ends its script before it ends ours. */
const CHARACTERS_PER_UNIT = 256;

/** Value of an expression whose substitutions have been made. @throws AbandonLine for a mistake in it */
export function evaluate(shell: Shell, text: string, depth = 0): Integer {
  if (/^ *(0|[1-9]\d{0,14}) *$/.test(text)) return Number(text);
  if (depth > REFERENCES_MAX) throw new AbandonLine(`${text}: expression recursion level exceeded`);
  try {
    return shell.host.memo.get('expression', text, () => compileExpression(text))({
      settle: (name, subscript) => subscript && String(writtenKey(shell, name, subscript)),
      read: (name, subscript) => readNumber(shell, name, subscript, depth),
      write: (name, subscript, value) => {
        assign(shell, name, subscript === null ? null : writtenKey(shell, name, subscript), String(value), false);
      },
    });
  } catch (error) {
    if (!(error instanceof ExpressionProblem)) throw error;
    if (error.message === 'exponent less than 0')
      throw new AbandonLine(
        `${text.trimStart()}: ${error.message} (error token is "${text.replace(/.*[*-] */s, '')}")`,
      );
    if (error.message !== 'division by 0') throw new AbandonLine(error.message);
    throw new AbandonLine(`${text.trimStart()}: ${error.message} (error token is "${text.replace(/.*[/%] */s, '')}")`);
  }
}

/** As {@link evaluate}, for a command that fails over a mistake. @throws Failure */
export function valueOrFailure(shell: Shell, text: string): Integer {
  try {
    return evaluate(shell, text);
  } catch (error) {
    throw asFailure(error);
  }
}

function readNumber(shell: Shell, name: string, subscript: string | null, depth: number): Integer {
  const text =
    subscript === null ? parameter(shell, name) : parameterElement(shell, name, writtenKey(shell, name, subscript));
  if (
    text === undefined &&
    (subscript === null || shell.variables.find(name) === undefined) &&
    shell.options.has('nounset')
  )
    throw unbound(shell, name);
  if (shell.options.has('dash') && !/^\s*(?:[-+]?\d\w*)?\s*$/.test(text ?? ''))
    throw new AbandonLine(`Illegal number: ${text}`);
  return text === undefined || text === ''
    ? 0
    : evaluate(shell, shell.options.has('dash') ? text.trim() : text, depth + 1);
}

/** What `set -u` says; it ends a script. */
export function unbound(shell: Shell, name: string): AbandonLine {
  return new AbandonLine(`${/^\d/.test(name) ? '$' : ''}${name}: unbound variable`, codeOfMissing(shell), true);
}

/** Exit code of a shell that ends over a missing value: `bash -c` has one of its own, its subshells have not. */
export function codeOfMissing(shell: Shell): number {
  if (shell.options.has('dash')) return 2;
  return shell.fromArgument && shell.depth === 0 && !shell.options.has('errexit') ? 127 : 1;
}

/** The key that a subscript means: its text for a map, an index otherwise. */
export function keyOf(shell: Shell, name: string, subscript: string): Key {
  if (shell.variables.find(name)?.map !== undefined) return subscript;
  try {
    return Number(evaluate(shell, subscript));
  } catch (error) {
    // This mistake ends `bash -c`, and only the line of a file.
    throw error instanceof AbandonLine && shell.fromArgument ? new AbandonLine(error.message, error.code, true) : error;
  }
}

/** As {@link keyOf}, for a subscript that reaches a builtin or an expression unexpanded: `'m[$key]'`, `m['key']`. */
export function writtenKey(shell: Shell, name: string, subscript: string): Key {
  const [, quote, text = subscript] = /^(["'])(.*)\1$/s.exec(subscript) ?? [];
  const variable = quote === "'" ? undefined : /^\$\{?(\w+)\}?$/.exec(text)?.[1];
  if (variable === undefined && /[$`].|(["']).*\1/.test(text)) mayDiffer(shell, `the subscript ${subscript}`);
  return keyOf(shell, name, variable === undefined ? text : (parameter(shell, variable) ?? ''));
}

/** Sets what a builtin was given as `name` or `name[key]`. @throws Failure with `code` when it is neither */
export function assignTo(shell: Shell, target: string, value: string, code = 1): void {
  const [, name, subscript] = /^([A-Za-z_]\w*)(?:\[(.+)\])?$/s.exec(target) ?? [];
  if (name === undefined) throw new Failure(`\`${target}': not a valid identifier`, code);
  assign(shell, name, subscript === undefined ? null : writtenKey(shell, name, subscript), value, false);
}

/** Arrays of JavaScript end here. */
export function demandIndex(index: number): void {
  if (index >= 2 ** 32 - 1) throw notModelled(`the index ${index}`);
}

/** Sets a variable or one of its elements. @throws AbandonLine when it may not be written */
export function assign(shell: Shell, name: string, key: Key | null, value: string, append: boolean): void {
  if (name === 'RANDOM') throw notModelled('a seed for RANDOM');
  if (name === 'POSIXLY_CORRECT') turn(shell.options, 'posix', true);
  if (name === 'OPTIND') shell.variables.delete(GETOPTS_CLUSTER);
  if (name === 'SHELLOPTS' || name === 'BASHOPTS') throw new AbandonLine(`${name}: readonly variable`);
  if (COMPUTED_ALWAYS.test(name)) return;
  if (name === 'PATH') shell.tables = { ...shell.tables, hashed: new Map() };
  shell.spend(value.length / CHARACTERS_PER_UNIT);
  if (key !== null && shell.variables.entry(name)?.key !== undefined)
    throw new AbandonLine(`${name}: not a valid identifier`);
  const variable = shell.variables.own(name);
  if (variable.readonly === true) throw new AbandonLine(`${name}: readonly variable`);
  if (name === 'SECONDS' && key === null) {
    shell.variables.delete(name);
    shell.startedUs = shell.kernel.nowUs - Number(evaluate(shell, value)) * 1_000_000;
    return;
  }
  variable.isBare = false;
  if (key === '') throw new AbandonLine(`${name}[]: bad array subscript`);
  if (shell.options.has('allexport')) variable.exported = true;
  const set = (old: string | undefined): string => finished(shell, variable, old ?? '', value, append);
  if (variable.map !== undefined) {
    const at = String(key ?? 0);
    variable.map.set(at, set(variable.map.get(at)));
  } else if (key === null && variable.list === undefined) variable.text = set(variable.text);
  else {
    const list = toList(variable);
    const index = Number(key ?? 0) < 0 ? list.length + Number(key) : Number(key ?? 0);
    if (index < 0) throw new AbandonLine(`${name}[${key}]: bad array subscript`);
    demandIndex(index);
    list[index] = set(list[index]);
  }
}

/** Turns a variable into a list; text becomes its first element. */
export function toList(variable: Variable): string[] {
  if (variable.list === undefined) {
    variable.list = variable.text === undefined ? [] : [variable.text];
    delete variable.text;
  }
  return variable.list;
}

/** The value as the attributes of the variable want it. */
export function finished(shell: Shell, variable: Variable, old: string, value: string, append: boolean): string {
  if (variable.integer === true) {
    return String(evaluate(shell, append ? `(${old === '' ? 0 : old})+(${value === '' ? 0 : value})` : value));
  }
  const text = append ? old + value : value;
  if (variable.letters === undefined) return text;
  return variable.letters === 'lower' ? text.toLowerCase() : text.toUpperCase();
}

/** Text as a number, without variables: the operands of `[ 010 -eq 10 ]` are decimal. null when it is none. */
export function decimal(text: string): Integer | null {
  const found = /^\s*([-+]?)0*(\d+)[ \t]*$/.exec(text);
  if (found === null || BigInt.asIntN(64, BigInt(text)) !== BigInt(text)) return null;
  const value = readInteger(found[2] as string);
  return found[1] === '-' ? -value : value;
}
