import type { Process, Steps } from '../kernel/process.ts';
import { SIGINT, SIGTERM, signalName, signalNumber } from '../kernel/signals.ts';
import { assign, decimal } from '../language/assign.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, noticeWording, printError } from '../language/notices.ts';
import { isListed } from '../language/processes.ts';
import { reportFailure, runProgram } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { readArguments } from '../programs/tool.ts';

const pidOf = (text: string): number => Number(decimal(text) ?? Number.NaN);

/** A job as `%2` names it, else the process with that number. */
function jobOf(shell: Shell, text: string, known: Shell['parentJobs'] = shell.jobs): Process | undefined {
  if (!text.startsWith('%')) return known.get(pidOf(text));
  const jobs = [...known.values()];
  if (/^%[%+]?$/.test(text)) return jobs.at(-1);
  if (text === '%-') return jobs.at(-2) ?? jobs.at(-1);
  if (/^%\d+$/.test(text)) return jobs.findLast(({ jobNumber }) => text === `%${jobNumber}`);
  const named = jobs.filter(({ jobText }) => {
    return text.startsWith('%?') ? jobText.includes(text.slice(2)) : jobText.startsWith(text.slice(1));
  });
  return named.length === 1 ? named[0] : undefined;
}

export function* wait(shell: Shell, args: readonly string[]): Steps<number> {
  const { options, operands } = readArguments({ name: 'wait', usage: '', letters: 'np:', wrong: 2 }, args);
  const variable = options.text('p');
  if (variable !== undefined) shell.variables.delete(variable);
  const collect = function* (wanted: readonly Process[]): Steps<number> {
    const pending = shell.process?.pending ?? [];
    while (wanted.length > 0) {
      const job = wanted.find(({ done }) => done);
      if (job !== undefined) {
        if (shell.jobs.delete(job.pid)) shell.pastJobs.set(job.pid, job);
        if (variable !== undefined) assign(shell, variable, null, String(job.pid), false);
        if (job.status > 128) noticeWording(shell, 'wait');
        return job.status;
      }
      // A signal for which there is a trap ends the wait.
      if (pending[0] !== undefined) return 128 + pending[0];
      yield { on: wanted };
    }
    return 127;
  };
  const all = [...shell.jobs.values()];
  if (options.has('n')) {
    for (const text of operands)
      if (jobOf(shell, text) === undefined) yield* reportFailure(shell, ['wait'], new Failure(`${text}: no such job`));
    return yield* collect(operands.length === 0 ? all : operands.flatMap((text) => jobOf(shell, text) ?? []));
  }
  if (operands.length === 0) {
    for (const job of all) {
      const status = yield* collect([job]);
      if (!job.done) return status;
    }
    shell.pastJobs.clear();
    return 0;
  }
  for (const text of operands) {
    const job = jobOf(shell, text) ?? shell.pastJobs.get(pidOf(text));
    if (job === undefined) yield* reportFailure(shell, ['wait'], noJob(text));
    else shell.status = yield* collect([job]);
  }
  return shell.status;
}

function noJob(text: string): Failure {
  if (text.startsWith('%')) return new Failure(`${text}: no such job`, 127);
  if (/^\d+$/.test(text)) return new Failure(`pid ${text} is not a child of this shell`, 127);
  return new Failure(`\`${text}': not a pid or valid job spec`);
}

export function* jobs(shell: Shell, args: readonly string[]): Steps<number> {
  const known = shell.jobs.size > 0 ? shell.jobs : shell.parentJobs;
  const named = args.filter((word) => word.startsWith('%')).map((text) => jobOf(shell, text, known));
  if (named.includes(undefined)) throw new Failure('no such job');
  const has = (letter: string): boolean => args.some((word) => word.startsWith('-') && word.includes(letter));
  const listed = [...known.values()].filter((job) => isListed(shell, job));
  if (!has('r') && listed.length < known.size) mayDiffer(shell, 'whether jobs still shows a job that has ended');
  if (listed.some(({ isStopped }) => isStopped)) mayDiffer(shell, 'how jobs shows a job that is stopped');
  for (const [index, job] of listed.entries()) {
    if ((job.done && has('r')) || (named.length > 0 && !named.includes(job))) continue;
    const mark = ['+', '-'][listed.length - 1 - index] ?? ' ';
    const state = !job.done ? 'Running' : job.status === 0 ? 'Done' : `Exit ${job.status}`;
    const text = job.done ? job.jobText.replace(/ &$/, '') : job.jobText;
    if (!has('p') && text.includes('\n')) shell.notice('firedrill: jobs may lay a block out otherwise here');
    yield* shell.print(has('p') ? `${job.pid}\n` : `[${job.jobNumber}]${mark}  ${state.padEnd(24)}${text}\n`);
    if (job.done && !has('p') && shell.jobs.delete(job.pid)) shell.pastJobs.set(job.pid, job);
  }
  return 0;
}

export function disown(shell: Shell, args: readonly string[]): number {
  if (args.includes('-a')) shell.jobs.clear();
  if (args.includes('-h')) return 0;
  for (const text of args.length === 0 ? ['%%'] : args.filter((word) => !word.startsWith('-')))
    if (!shell.jobs.delete(jobOf(shell, text)?.pid ?? 0)) throw new Failure(`${text}: no such job`);
  return 0;
}

export function* kill(shell: Shell, args: readonly string[]): Steps<number> {
  if (args[0] === '-l' || args[0] === '-L') {
    if (args.length === 1) throw notModelled('the list of all signals');
    shell.status = 0;
    for (const text of args.slice(1)) {
      const named = /^\d+$/.test(text) ? signalName(Number(text) - (Number(text) > 128 ? 128 : 0)) : signalNumber(text);
      if (named === null) yield* reportFailure(shell, ['kill'], new Failure(`${text}: invalid signal specification`));
      else yield* shell.print(`${named}\n`);
    }
    return shell.status;
  }
  const { signal, targets } = readKill(args);
  let status = 0;
  for (const text of targets) {
    if (text === '0' || text === '-1') throw notModelled(`a signal to all that ${text} stands for`);
    const process = text.startsWith('%') ? jobOf(shell, text) : shell.kernel.processes.get(Math.abs(pidOf(text)));
    const program = shell.host.programs.get('kill');
    if (process === undefined && program !== kill && /^\d+$/.test(text)) {
      // The system on this host has processes of its own.
      status = (yield* runProgram(shell, ['kill', ...(signal === SIGTERM ? [] : [`-${signal}`]), text])) || status;
    } else if (
      process === undefined ||
      process.done ||
      process.host !== shell.host.name ||
      (text.startsWith('-') && sharesGroup(shell, process))
    ) {
      yield* printError(shell, `${shell.place}: kill: (${text}) - No such process`);
      status = 1;
    } else if (text.startsWith('-')) shell.kernel.killTree(process, signal);
    else signalJob(shell, process, signal, text.startsWith('%'));
  }
  return status;
}

/** Programs that set a handler for SIGINT whatever they have inherited. */
const INTERRUPTIBLE = /^(?:docker|iostat|kubectl|mpstat|perf|ping|sudo|tcpdump|timeout|top|watch)\b/;

/** Whether it is a job that leads no process group of its own. */
function sharesGroup({ options }: Shell, { jobNumber, jobText }: Process): boolean {
  return (
    jobNumber > 0 && !options.has('monitor') && !options.has('interactive') && !/\b(?:setsid|timeout) /.test(jobText)
  );
}

function signalJob(shell: Shell, job: Process, signal: number, isWhole: boolean): void {
  // Without job control, what `&` starts ignores the keyboard's signal, once it has had the time to say so.
  const isDeaf = signal === SIGINT && sharesGroup(shell, job) && job.startedUs < shell.kernel.nowUs;
  for (const process of job.parts.length === 0 ? [job] : job.parts.slice(isWhole ? 0 : -1))
    if (!isDeaf || process.traps.has(signal) || INTERRUPTIBLE.test(process.name)) shell.kernel.kill(process, signal);
}

function readKill(args: readonly string[]): { readonly signal: number; readonly targets: readonly string[] } {
  const [first = '', second = '', ...rest] = args;
  const named = first === '-s' || first === '-n';
  const isSignal = named || /^-[\dA-Za-z]/.test(first);
  const signal = isSignal ? signalNumber(named ? second : first.slice(1)) : SIGTERM;
  if (signal === null) throw new Failure(`${named ? second : first.slice(1)}: invalid signal specification`);
  const targets = named ? rest : isSignal ? args.slice(1) : args;
  if (targets.length === 0) throw new Failure('usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ...', 2);
  return { signal, targets: targets[0] === '--' ? targets.slice(1) : targets };
}
