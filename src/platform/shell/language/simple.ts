import type { Steps } from '../kernel/process.ts';
import type { Assignment, SimpleCommand } from '../syntax/tree.ts';
import { quotedIfNeeded } from '../text/quote.ts';
import { assign, finished, keyOf } from './assign.ts';
import { assignList, type Declaration, declare } from './declare.ts';
import { expandFields, expandText } from './expand.ts';
import { AbandonLine, asFailure, ExitShell, isBadArithmetic, notModelled } from './leave.ts';
import { printError } from './notices.ts';
import { isSpecial } from './options.ts';
import { reportFailure } from './programs.ts';
import { keepRedirections, withRedirections } from './redirect.ts';
import type { Shell } from './shell.ts';
import { trace } from './trace.ts';
import { announce } from './traps.ts';

/** A simple command: expands its words, opens its files, assigns its variables and runs it. */
export function* runSimple(shell: Shell, command: SimpleCommand): Steps<void> {
  const { redirections } = command;
  yield* announce(shell, command);
  shell.substituted = 0;
  const words = yield* expandWords(shell, command);
  const [name] = words;
  if (name === undefined) return yield* assignOnly(shell, command);
  if (shell.options.has('xtrace') && command.assignments.length === 0) yield* trace(shell, words.map(traced).join(' '));
  if ((name === 'exec' || name === 'command') && /^(?:command )?exec(?: --)?$/.test(words.join(' ')))
    return yield* keepRedirections(shell, redirections);
  if (redirections.length === 0) return yield* runAssigned(shell, command, words);
  // Files are opened before the command's own variables are set.
  yield* withRedirections(shell, redirections, () => runAssigned(shell, command, words), !isOwn(shell, name as string));
}

function* runAssigned(shell: Shell, command: SimpleCommand, words: readonly (string | Declaration)[]): Steps<void> {
  const { assignments } = command;
  const [name] = words;
  const saved =
    assignments.length === 0 || isSpecial(shell.options, name as string)
      ? null
      : shell.variables.saveAll(assignments.map((each) => each.name).filter((each) => !isKeptBy(words, each)));
  for (const assignment of assignments) {
    const old = shell.variables.entry(assignment.name);
    if (assignment.list !== null || assignment.subscript !== null || old?.reference === true)
      throw notModelled(`${assignment.source} before a command`);
    const value = yield* expandText(shell, assignment.value);
    const text = assignment.append ? finished(shell, old ?? {}, old?.text ?? '', value, true) : value;
    yield* trace(shell, `${assignment.name}=${value && traced(value)}`);
    if (shell.variables.find(assignment.name)?.readonly === true)
      yield* printError(shell, `${shell.place}: ${assignment.name}: readonly variable`);
    else
      shell.variables.replace(assignment.name, {
        text,
        exported: true,
        isTemporary: saved?.has(assignment.name) === true,
      });
  }
  if (shell.options.has('xtrace') && assignments.length > 0) yield* trace(shell, words.map(traced).join(' '));
  // The last program of a process takes its place, so that `kill` reaches it.
  if (shell.last === command && !isOwn(shell, name as string)) shell.takenOver = true;
  // The commands of a function must not close what its call was given.
  const substitutions = shell.substitutions.splice(0);
  try {
    yield* runWords(shell, words);
  } finally {
    if (saved !== null) shell.variables.restoreAll(saved);
    shell.substitutions.push(...substitutions);
    closeSubstitutions(shell);
    const last = words.at(-1);
    shell.lastWord =
      typeof last === 'string' ? last : last?.list === null ? `${last.name}=${last.value}` : (last?.name ?? '');
  }
}

/** `x=1 export x` leaves x set. */
function isKeptBy(words: readonly (string | Declaration)[], name: string): boolean {
  return (
    (words[0] === 'export' || words[0] === 'readonly') &&
    words.some((each) => (typeof each === 'string' ? each : each.name) === name)
  );
}

function isOwn(shell: Shell, name: string): boolean {
  return shell.functions.has(name) || shell.host.builtins.has(name);
}

/** Process substitutions end with the command whose words they were in. */
function closeSubstitutions(shell: Shell): void {
  if (shell.substitutions.length === 0) return;
  for (const { descriptor, file } of shell.substitutions) {
    if (shell.files[descriptor] === file) shell.files[descriptor] = undefined;
    file.release();
  }
  shell.substitutions = [];
}

function* expandWords(shell: Shell, { words }: SimpleCommand): Steps<(string | Declaration)[]> {
  const expanded: (string | Declaration)[] = [];
  for (const each of words) {
    if (each.kind === 'word') yield* expandFields(shell, each, expanded as string[]);
    else {
      const { name, append, list } = each;
      const subscript = each.subscript === null ? null : yield* expandText(shell, each.subscript);
      expanded.push({ name, subscript, append, list, value: yield* expandText(shell, each.value) });
    }
  }
  return expanded;
}

function* runWords(shell: Shell, words: readonly (string | Declaration)[]): Steps<void> {
  const [name, ...args] = words;
  const declares = words.some((each) => typeof each !== 'string');
  if (!declares || typeof name !== 'string') return yield* shell.host.interpreter.words(shell, words as string[], true);
  try {
    shell.status = yield* declare(shell, name, args);
  } catch (error) {
    if (isBadArithmetic(error)) throw error;
    yield* reportFailure(shell, [name], asFailure(error));
    if (isSpecial(shell.options, name)) throw new ExitShell(shell.options.has('dash') ? 2 : shell.status);
  }
}

/** A command without words: its exit code is that of the last command substitution in it. */
function* assignOnly(shell: Shell, { assignments, redirections }: SimpleCommand): Steps<void> {
  for (const assignment of assignments) yield* assignOne(shell, assignment);
  if (redirections.length > 0) {
    shell.status = 0;
    yield* withRedirections(shell, redirections, () => nothing());
    if (shell.status !== 0) return;
  }
  closeSubstitutions(shell);
  shell.status = shell.substituted;
  shell.lastWord = '';
}

function* nothing(): Steps<void> {}

function* assignOne(shell: Shell, { name, subscript, append, value, list, source }: Assignment): Steps<void> {
  if (list !== null && subscript !== null)
    throw new AbandonLine(`${source.split('=')[0]}: cannot assign list to array member`);
  if (list !== null) yield* trace(shell, source);
  if (list !== null) return yield* assignList(shell, name, list, append);
  const text = yield* expandText(shell, value);
  if (shell.options.has('xtrace')) yield* trace(shell, `${source.split('=')[0]}=${text && traced(text)}`);
  const key = subscript === null ? null : keyOf(shell, name, yield* expandText(shell, subscript));
  try {
    assign(shell, name, key, text, append);
  } catch (error) {
    // `set -e` sees this mistake, though not one in an expansion.
    throw error instanceof AbandonLine && (shell.options.has('errexit') || isSpecial(shell.options, 'set'))
      ? new AbandonLine(error.message, 1, true)
      : error;
  }
}

function traced(word: string | Declaration): string {
  if (typeof word === 'string') return quotedIfNeeded(word);
  return word.list === null ? quotedIfNeeded(`${word.name}=${word.value}`) : word.name;
}
