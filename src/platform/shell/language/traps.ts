import type { Steps } from '../kernel/process.ts';
import type { Command } from '../syntax/tree.ts';
import type { Shell } from './shell.ts';

/** Runs the command of a trap, which leaves $?, $PIPESTATUS and $BASH_COMMAND as they were and does not call itself. */
export function* runTrap(shell: Shell, key: number | string): Steps<void> {
  const text = shell.traps.get(key);
  if (text === undefined || (typeof key === 'string' && shell.inTrap.has(key))) return;
  const { status, pipeStatus } = shell;
  shell.inTrap.add(key);
  try {
    yield* shell.host.interpreter.evaluate(shell, text, typeof key === 'number');
  } finally {
    shell.inTrap.delete(key);
  }
  Object.assign(shell, { status, pipeStatus });
}

/** Before a command runs: it is $BASH_COMMAND from now on, and the DEBUG trap sees it. */
export function* announce(shell: Shell, command: Command): Steps<void> {
  if (shell.inTrap.size === 0) shell.command = command;
  if (shell.traps.has('DEBUG')) yield* runTrap(shell, 'DEBUG');
}
