import type { Process, Steps } from '../kernel/process.ts';
import { SIGTERM, signalName, signalNumber } from '../kernel/signals.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { runProgram } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';

/** A job as `%2` names it, else the process with that number. */
function jobOf(shell: Shell, text: string): Process | undefined {
  if (!text.startsWith('%')) return shell.jobs.get(Number(text));
  const jobs = [...shell.jobs.values()];
  return /^%[%+]?$/.test(text) ? jobs.at(-1) : jobs.find(({ jobNumber }) => text === `%${jobNumber}`);
}

/** Waits until a process has ended, or until a signal comes for which there is a trap. */
function* waitFor(shell: Shell, process: Process): Steps<number> {
  const pending = shell.process?.pending ?? [];
  while (!process.done) {
    if (pending[0] !== undefined) return 128 + pending[0];
    yield { on: [process] };
  }
  if (shell.jobs.delete(process.pid)) shell.pastJobs.set(process.pid, process);
  return process.status;
}

export function* wait(shell: Shell, args: readonly string[]): Steps<number> {
  const { jobs } = shell;
  const option = args.find((word) => word.startsWith('-') && word !== '-n');
  if (option !== undefined) throw notModelled(`option ${option}`);
  if (args[0] === '-n') {
    const wanted = args.length === 1 ? [...jobs.values()] : args.slice(1).flatMap((text) => jobOf(shell, text) ?? []);
    if (wanted.length === 0) return 127;
    for (;;) {
      const ended = wanted.find(({ done }) => done);
      if (ended !== undefined) return yield* waitFor(shell, ended);
      yield { on: wanted };
    }
  }
  if (args.length === 0) {
    for (const job of [...jobs.values()]) {
      const status = yield* waitFor(shell, job);
      if (!job.done) return status;
    }
    return 0;
  }
  let status = 0;
  for (const text of args) {
    const job = jobOf(shell, text) ?? shell.pastJobs.get(Number(text));
    if (job === undefined) {
      yield* shell.warn(`${shell.name}: line ${shell.line}: wait: pid ${text} is not a child of this shell`);
      status = 127;
    } else status = yield* waitFor(shell, job);
  }
  return status;
}

export function* jobs(shell: Shell, args: readonly string[]): Steps<number> {
  const known = shell.jobs.size > 0 ? shell.jobs : shell.parentJobs;
  let number = 0;
  for (const job of known.values()) {
    number++;
    if (job.done) continue;
    const mark = ['+', '-'][known.size - number] ?? ' ';
    yield* shell.print(
      args.some((word) => /^-\w*p/.test(word))
        ? `${job.pid}\n`
        : `[${job.jobNumber}]${mark}  Running                 ${job.jobText}\n`,
    );
  }
  return 0;
}

export function disown(shell: Shell, args: readonly string[]): number {
  if (args.includes('-a')) shell.jobs.clear();
  if (args.includes('-h')) return 0;
  for (const text of args.length === 0 ? ['%%'] : args) shell.jobs.delete(jobOf(shell, text)?.pid ?? 0);
  return 0;
}

export function* kill(shell: Shell, args: readonly string[]): Steps<number> {
  if (args[0] === '-l') {
    const number = Number(args[1] ?? Number.NaN);
    const named = Number.isNaN(number) ? signalNumber(args[1] ?? '') : signalName(number & 127);
    if (named === null) throw notModelled('the list of all signals');
    yield* shell.print(`${named}\n`);
    return 0;
  }
  const { signal, targets } = readKill(args);
  let status = 0;
  for (const text of targets) {
    const process = text.startsWith('%') ? jobOf(shell, text) : shell.kernel.processes.get(Math.abs(Number(text)));
    const program = shell.host.programs.get('kill');
    if (process === undefined && program !== kill && /^\d+$/.test(text)) {
      // The system on this host has processes of its own.
      status = (yield* runProgram(shell, ['kill', ...(signal === SIGTERM ? [] : [`-${signal}`]), text])) || status;
    } else if (process === undefined || process.done || process.host !== shell.host.name) {
      yield* shell.warn(`${shell.name}: line ${shell.line}: kill: (${text}) - No such process`);
      status = 1;
    } else if (text.startsWith('-')) shell.kernel.killTree(process, signal);
    else shell.kernel.kill(process, signal);
  }
  return status;
}

function readKill(args: readonly string[]): { readonly signal: number; readonly targets: readonly string[] } {
  const [first = '', second = '', ...rest] = args;
  const named = first === '-s' || first === '-n';
  const isSignal = named || (/^-[\dA-Za-z]/.test(first) && args.length > 1);
  const signal = isSignal ? signalNumber(named ? second : first.slice(1)) : SIGTERM;
  if (signal === null) throw new Failure(`${named ? second : first.slice(1)}: invalid signal specification`);
  const targets = named ? rest : isSignal ? args.slice(1) : args;
  if (targets.length === 0) throw new Failure('usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ...', 2);
  return { signal, targets: targets[0] === '--' ? targets.slice(1) : targets };
}
