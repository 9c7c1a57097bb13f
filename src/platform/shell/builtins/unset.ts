import type { Steps } from '../kernel/process.ts';
import { keyOf } from '../language/assign.ts';
import { expandText } from '../language/expand.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer } from '../language/notices.ts';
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
  if (option === 'v' && !/^[A-Za-z_]\w*$/.test(name)) throw new Failure(`\`${text}': not a valid identifier`);
  if (/^(?:RANDOM|SECONDS|LINENO)$/.test(name)) throw notModelled(`taking ${name} away`);
  if (variable === undefined && option === 'v') return;
  if (variable?.isTemporary === true) mayDiffer(shell, `what is left of ${name}, which was set for one command,`);
  if (option === 'n' && variable?.reference !== true) return;
  if (variable?.reference === true && variable.text && option !== 'n' && subscript === undefined)
    return yield* unsetOne(
      shell,
      variable.key === undefined ? variable.text : `${variable.text}[${variable.key}]`,
      'v',
    );
  if ((variable ?? shell.functions.get(name))?.readonly === true)
    throw new Failure(`${name}: cannot unset: readonly ${variable === undefined ? 'function' : 'variable'}`);
  if (variable === undefined) shell.functions.delete(name);
  else if (subscript !== undefined) yield* unsetElement(shell, name, subscript);
  else shell.variables.unset(name);
}

function* unsetElement(shell: Shell, name: string, subscript: string): Steps<void> {
  if (subscript === '@' || subscript === '*') {
    shell.variables.own(name).list?.splice(0);
    shell.variables.own(name).map?.delete(subscript);
    return;
  }
  const written = parseAssignment(`${name}[${subscript}]=`)?.subscript;
  // A quote that is not closed makes it no element's name.
  if (!written && /['"]/.test(subscript)) return;
  const key = keyOf(shell, name, written ? yield* expandText(shell, written) : subscript);
  const { map, list } = shell.variables.own(name);
  map?.delete(String(key));
  if (list === undefined) {
    if (key === 0) shell.variables.unset(name);
    else if (map === undefined) throw new Failure(`${name}: not an array variable`);
    return;
  }
  if (list.length + Number(key) < 0) throw new Failure(`[${key}]: bad array subscript`);
  delete list[Number(key) < 0 ? list.length + Number(key) : Number(key)];
  list.length = Number(Object.keys(list).at(-1) ?? -1) + 1;
}
