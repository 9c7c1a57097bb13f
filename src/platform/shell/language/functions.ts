import type { Steps } from '../kernel/process.ts';
import { AbandonLine, isExit, notModelled, ReturnFromFunction } from './leave.ts';
import { isOn, SET_NAMES, turn } from './options.ts';
import { withRedirections } from './redirect.ts';
import type { Shell } from './shell.ts';
import type { ShellFunction } from './state.ts';
import { runTrap } from './traps.ts';

/** Deeper than any runbook goes; bash itself ends with a crash at some tens of thousands. */
const CALLS_MAX = 5_000;
/** Every so many calls get a stack of their own: chains of generators use up that of JavaScript. */
const CALLS_PER_STACK = 16;

/** Calls a function; the first of `words` is its name. */
export function* callFunction(shell: Shell, called: ShellFunction, words: readonly string[]): Steps<void> {
  const { command, source } = called;
  const { positional, calls, guarded, line, loops, frames, ownLine, numbering } = shell;
  const deepest = Number(shell.text('FUNCNEST'));
  if (deepest > 0 && calls.length >= deepest)
    throw new AbandonLine(`${command.name}: maximum function nesting level exceeded (${deepest})`);
  if (calls.length > CALLS_MAX) {
    throw notModelled(`${command.name}: calling deeper than ${CALLS_MAX}`);
  }
  shell.calls = [...calls, command.name];
  shell.positional = words.slice(1);
  shell.loops = 0;
  shell.frames = [{ name: command.name, source, line: ownLine }, ...frames];
  shell.numbering = called.numbering;
  shell.variables.beginFunction();
  const hidden = hideTraps(shell);
  let keepsLocals = false;
  try {
    yield* runBody(shell, command);
    shell.guarded = guarded;
    yield* runTrap(shell, 'RETURN');
  } catch (reason) {
    if (reason instanceof AbandonLine) reason.place ??= shell.place;
    keepsLocals = isExit(reason);
    throw reason;
  } finally {
    if (shell.variables.isLocal('PATH')) shell.tables = { ...shell.tables, hashed: new Map() };
    if (!keepsLocals) shell.variables.endFunction();
    const kept = shell.frames[0]?.options;
    if (kept !== undefined) for (const name of SET_NAMES) turn(shell.options, name, isOn(kept, name));
    if (!keepsLocals) Object.assign(shell, { positional, calls, frames });
    Object.assign(shell, { line, loops, ownLine, numbering });
    for (const [name, trap] of hidden) if (!shell.traps.has(name)) shell.traps.set(name, trap);
  }
}

function* runBody(shell: Shell, command: ShellFunction['command']): Steps<void> {
  try {
    const run = (): Steps<void> => shell.host.interpreter.command(shell, command.body);
    const body = command.redirections.length === 0 ? run() : withRedirections(shell, command.redirections, run);
    if (shell.calls.length % CALLS_PER_STACK === 0) yield { call: body };
    else yield* body;
  } catch (reason) {
    if (!(reason instanceof ReturnFromFunction)) throw reason;
    shell.status = reason.code;
  }
}

/** Takes away the traps that a function does not inherit, and answers them. */
function hideTraps({ traps, options }: Shell): [number | string, string][] {
  const hidden = [...traps].filter(
    ([name]) =>
      ((name === 'RETURN' || name === 'DEBUG') && !options.has('functrace')) ||
      (name === 'ERR' && !options.has('errtrace')),
  );
  for (const [name] of hidden) traps.delete(name);
  return hidden;
}
