import type { Steps } from '../kernel/process.ts';
import { keyOf } from '../language/assign.ts';
import { expandText } from '../language/expand.ts';
import { Failure } from '../language/leave.ts';
import { reportFailure } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { readArguments } from '../programs/tool.ts';
import { parseAssignment } from '../syntax/parse.ts';

export function* unset(shell: Shell, args: readonly string[]): Steps<number> {
  const { options, operands } = readArguments({ name: 'unset', usage: '', letters: 'fnv', wrong: 2 }, args);
  if (options.has('f') && options.has('v')) throw new Failure('cannot simultaneously unset a function and a variable');
  shell.status = 0;
  for (const text of operands) {
    try {
      yield* unsetOne(shell, text, options.last('fnv'));
    } catch (error) {
      yield* reportFailure(shell, ['unset'], error);
    }
  }
  return shell.status;
}

function* unsetOne(shell: Shell, text: string, option: string): Steps<void> {
  const [, name = text, subscript] = /^(\w+)\[(.*)\]$/s.exec(text) ?? [];
  const variable = option === 'f' ? undefined : shell.variables.entry(name);
  if (variable === undefined && option === 'v') return;
  if ((variable ?? shell.functions.get(name))?.readonly === true)
    throw new Failure(`${name}: cannot unset: readonly ${variable === undefined ? 'function' : 'variable'}`);
  if (variable === undefined) shell.functions.delete(name);
  else if (subscript !== undefined) yield* unsetElement(shell, name, subscript);
  else shell.variables.unset(variable.reference === true && option !== 'n' ? (variable.text ?? name) : name);
}

function* unsetElement(shell: Shell, name: string, subscript: string): Steps<void> {
  if (subscript === '@' || subscript === '*') {
    shell.variables.own(name).list?.splice(0);
    shell.variables.own(name).map?.delete(subscript);
    return;
  }
  const written = parseAssignment(`${name}[${subscript}]=`)?.subscript;
  const key = keyOf(shell, name, written ? yield* expandText(shell, written) : subscript);
  const { map, list } = shell.variables.own(name);
  map?.delete(String(key));
  if (list === undefined) {
    if (key === 0) shell.variables.unset(name);
    return;
  }
  if (list.length + Number(key) < 0) throw new Failure(`[${key}]: bad array subscript`);
  delete list[Number(key) < 0 ? list.length + Number(key) : Number(key)];
  while (list.length > 0 && !(list.length - 1 in list)) list.length--;
}
