import type { Process, Steps } from '../kernel/process.ts';
import { SIGKILL, Signalled } from '../kernel/signals.ts';
import type { Statement } from '../syntax/tree.ts';
import { AbandonLine, ExitShell, LeaveLoop, ReturnFromFunction } from './leave.ts';
import { mayDiffer, printError } from './notices.ts';
import type { Shell } from './shell.ts';

/** A process is as much work as so many commands, and more among many, so that they cannot fill the memory. */
const SPAWN_WORK = 4;

/** Starts a process in which a shell does something to its end. Its open files close with it. */
export function spawn(parent: Shell, name: string, shell: Shell, body: (shell: Shell) => Steps<void>): Process {
  parent.spend(SPAWN_WORK + parent.kernel.processes.size / 8);
  return parent.kernel.spawn({
    parent: parent.process,
    host: shell.host.name,
    name,
    body: (process) => {
      shell.process = process;
      if (shell.pid === 0) shell.pid = process.pid;
      process.onEnd = () => shell.closeFiles();
      return finish(shell, body);
    },
  });
}

/** Does something in a shell to its end: `exit` and signals end it, and the EXIT trap has the last word. */
export function* finish(shell: Shell, body: (shell: Shell) => Steps<void>): Steps<number> {
  const process = shell.process as Process;
  const before = process.traps;
  process.traps = shell.traps;
  let signal = 0;
  try {
    yield* body(shell);
  } catch (reason) {
    // The EXIT trap neither sees a signal in $? nor can undo it.
    if (reason instanceof Signalled) signal = reason.signal;
    else shell.status = yield* statusOf(shell, reason);
  }
  const trap = shell.traps.get('EXIT');
  if (trap !== undefined && signal !== SIGKILL) {
    shell.traps.delete('EXIT');
    shell.inTrap.add('EXIT');
    shell.guarded = 0;
    const { status } = shell;
    shell.exitStatus = status;
    try {
      yield* shell.host.interpreter.evaluate(shell, trap, true);
      shell.status = status;
    } catch (reason) {
      shell.status = yield* statusOf(shell, reason);
    }
  }
  process.traps = before;
  return signal === 0 ? shell.status : 128 + signal;
}

/** Exit code of a shell that was left early. */
function* statusOf(shell: Shell, reason: unknown): Steps<number> {
  if (reason instanceof ExitShell || reason instanceof ReturnFromFunction) return reason.code;
  if (reason instanceof Signalled) return 128 + reason.signal;
  if (reason instanceof LeaveLoop) return 0;
  if (!(reason instanceof AbandonLine)) throw reason;
  if (shell.guarded > 0 && !reason.endsScript) mayDiffer(shell, 'the code of a subshell that this mistake ends');
  yield* printError(shell, `${reason.place ?? shell.place}: ${reason.message}`);
  return reason.code;
}

/** Runs something in a subshell and answers its exit code. */
export function* inSubshell(shell: Shell, body: (shell: Shell) => Steps<void>): Steps<number> {
  return yield* ended(spawn(shell, shell.name, shell.fork(), body));
}

export function* ended(process: Process): Steps<number> {
  while (!process.done) yield { on: [process] };
  return process.status;
}

/** The steps of a subshell that runs statements. */
export function running(statements: readonly Statement[]): (shell: Shell) => Steps<void> {
  return (shell) => shell.host.interpreter.statements(shell, statements);
}

/** As {@link running}, for `$(...)` and its like. */
export function substituting(statements: readonly Statement[]): (shell: Shell) => Steps<void> {
  const first = statements[0]?.line ?? 1;
  const isRough = statements.some(
    ({ lastLine, pipelines }) =>
      lastLine > first || pipelines.some(({ commands }) => commands.some(({ kind }) => kind !== 'simple')),
  );
  return (shell) => {
    shell.numbering = { shift: shell.ownLine - first, isRough: isRough || shell.numbering.isRough === true };
    return shell.host.interpreter.statements(shell, statements);
  };
}

/** A script keeps a job that has ended, unless by a signal, until `jobs` has shown it. `bash -c` keeps none. */
export function isListed(shell: Shell, job: Process): boolean {
  return !job.done || (!shell.fromArgument && job.status <= 128);
}
