import type { Steps } from '../kernel/process.ts';
import { sourcesOf } from '../syntax/print.ts';
import type {
  CaseCommand,
  Command,
  CountingCommand,
  ForCommand,
  LoopCommand,
  Statement,
  Word,
} from '../syntax/tree.ts';
import { isZero } from '../text/integers.ts';
import { assign, valueOrFailure } from './assign.ts';
import { holds } from './condition.ts';
import { referenceTo } from './declare.ts';
import { expandFields, expandPattern, expandText } from './expand.ts';
import { patternOf, underExtglob } from './globbing.ts';
import { Failure, LeaveLoop } from './leave.ts';
import { mayDiffer } from './notices.ts';
import { inSubshell, running } from './processes.ts';
import type { Shell } from './shell.ts';
import { trace } from './trace.ts';
import { announce } from './traps.ts';

type Compound = Exclude<Command, { readonly kind: 'simple' | 'function' }>;

/** Runs a compound command, its redirections aside. */
export function* runCompound(shell: Shell, command: Compound): Steps<void> {
  if (
    command.kind === 'case' &&
    shell.options.has('dash') &&
    command.items.some(({ patterns }) => sourcesOf(patterns).includes('[^'))
  )
    mayDiffer(shell, '[^ in sh, which is dash,');
  if (command.kind === 'case' || command.kind === 'arithmetic' || command.kind === 'condition')
    yield* announce(shell, command);
  switch (command.kind) {
    case 'group':
      return yield* statements(shell, command.body);
    case 'subshell':
      if (
        command.body.length === 1 &&
        command.body[0]?.text.startsWith('! ') &&
        (shell.traps.has('ERR') || shell.options.has('errtrace'))
      )
        mayDiffer(shell, 'whether the ERR trap runs for ( ! ... )');
      // A process that ends with this is the subshell already.
      if (shell.last === command) return yield* statements(shell, command.body);
      shell.status = yield* inSubshell(shell, running(command.body));
      if (shell.inTrap.size === 0) shell.command = command;
      return;
    case 'if':
      for (const { condition, body } of command.clauses) {
        if (yield* succeeds(shell, condition)) return yield* statements(shell, body);
      }
      // The exit code of the condition is still there for `else`.
      if (command.otherwise !== null) return yield* statements(shell, command.otherwise);
      shell.status = 0;
      return;
    case 'while':
    case 'until':
    case 'for':
    case 'counting':
      return yield* loop(shell, command);
    case 'case':
      return yield* choose(shell, command);
    case 'arithmetic':
      shell.status = (yield* isTrue(shell, command.expression)) ? 0 : 1;
      return;
    case 'condition':
      shell.status = (yield* holds(shell, command.condition)) ? 0 : 1;
      return;
  }
}

function* isTrue(shell: Shell, expression: Word | null): Steps<boolean> {
  const text = expression === null ? '1' : yield* expandText(shell, expression);
  yield* trace(shell, `(( ${text} ))`);
  return !isZero(valueOrFailure(shell, text));
}

function statements(shell: Shell, body: readonly Statement[]): Steps<void> {
  return shell.host.interpreter.statements(shell, body);
}

/** Runs a condition: `set -e` lets its failures pass. */
function* succeeds(shell: Shell, condition: readonly Statement[]): Steps<boolean> {
  shell.guarded++;
  yield* statements(shell, condition);
  shell.guarded--;
  return shell.status === 0;
}

function* loop(shell: Shell, command: LoopCommand | ForCommand | CountingCommand): Steps<void> {
  shell.loops++;
  try {
    if (command.kind === 'for') yield* loopOver(shell, command);
    else if (command.kind === 'counting') yield* count(shell, command);
    else yield* loopWhile(shell, command);
  } finally {
    shell.loops--;
  }
}

/** One round of a loop; answers whether `break` has ended it. */
function* round(shell: Shell, body: Steps<void>): Steps<boolean> {
  const { guarded } = shell;
  try {
    yield* body;
    return false;
  } catch (reason) {
    if (!(reason instanceof LeaveLoop)) throw reason;
    shell.guarded = guarded;
    // A count below 1 is a mistake, and leaves all loops.
    shell.status = reason.levels < 1 ? 1 : 0;
    if (--reason.levels !== 0 && shell.loops > 1) throw reason;
    return !reason.again || reason.levels < 0;
  }
}

function* loopOver(shell: Shell, command: ForCommand): Steps<void> {
  const { variable, words, body } = command;
  const values: string[] = [];
  if (words === null) values.push(...shell.positional);
  else for (const word of words) yield* expandFields(shell, word, values);
  if (values.length === 0) shell.status = 0;
  // What `<(...)` has opened lasts as long as the loop.
  const substitutions = shell.substitutions.splice(0);
  for (const value of values) {
    if (shell.options.has('xtrace'))
      yield* trace(shell, `for ${variable} in ${words === null ? '"$@"' : sourcesOf(words)}`);
    yield* announce(shell, command);
    if (shell.variables.find(variable)?.readonly === true) throw new Failure(`${variable}: readonly variable`);
    if (shell.variables.entry(variable)?.reference === true)
      shell.variables.replace(variable, referenceTo(shell, variable, value));
    else assign(shell, variable, null, value, false);
    if (yield* round(shell, statements(shell, body))) break;
  }
  shell.substitutions.push(...substitutions);
}

function* count(shell: Shell, { parts, body }: CountingCommand): Steps<void> {
  const [first, condition, step] = parts;
  yield* isTrue(shell, first);
  let ran = false;
  while (yield* isTrue(shell, condition)) {
    ran = true;
    if (yield* round(shell, statements(shell, body))) return;
    yield* isTrue(shell, step);
  }
  if (!ran) shell.status = 0;
}

function* loopWhile(shell: Shell, { kind, condition, body }: LoopCommand): Steps<void> {
  let status = 0;
  for (;;) {
    // null when the condition itself went on to the next round.
    let held: boolean | null = null;
    const test = function* (): Steps<void> {
      held = yield* succeeds(shell, condition);
    };
    if (yield* round(shell, test())) break;
    if (held === (kind === 'until')) {
      shell.status = status;
      return;
    }
    if (held === null) continue;
    if (yield* round(shell, statements(shell, body))) return;
    status = shell.status;
  }
}

function* choose(shell: Shell, { word, items }: CaseCommand): Steps<void> {
  yield* trace(shell, `case ${word.source} in`);
  const subject = yield* expandText(shell, word);
  let falls = false;
  let ran = false;
  for (const { patterns, body, end } of items) {
    if (!falls && !(yield* matchesOne(shell, subject, patterns))) continue;
    yield* statements(shell, body);
    ran = body.length > 0;
    if (end === ';;') break;
    falls = end === ';&';
  }
  if (!ran) shell.status = 0;
}

function* matchesOne(shell: Shell, subject: string, patterns: readonly Word[]): Steps<boolean> {
  for (const pattern of patterns)
    if (patternOf(shell, underExtglob(shell, yield* expandPattern(shell, pattern), pattern)).test(subject)) return true;
  return false;
}
