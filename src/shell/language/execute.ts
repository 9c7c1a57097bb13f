import { FileProblem } from '../kernel/file-nodes.ts';
import { Device, type OpenFile, Pipe } from '../kernel/open-file.ts';
import type { Process, Steps } from '../kernel/process.ts';
import { parseScript } from '../syntax/parse.ts';
import type { Command, Pipeline, Statement } from '../syntax/tree.ts';
import { runCompound } from './compound.ts';
import { callFunction } from './functions.ts';
import type { Interpreter } from './host.ts';
import { AbandonLine, ExitShell, Failure, WrongUse } from './leave.ts';
import { ended, spawn } from './processes.ts';
import { complain, runProgram } from './programs.ts';
import { withRedirections } from './redirect.ts';
import type { Shell } from './shell.ts';
import { runSimple } from './simple.ts';

/** Time that a command costs on average, charged for many at once: a loop that does nothing else must end some day. */
const COMMAND_US = 50;
const COMMANDS_CHARGED = 64;

function* runStatements(shell: Shell, statements: readonly Statement[]): Steps<void> {
  for (const statement of statements) yield* runStatement(shell, statement);
}

function* runStatement(shell: Shell, statement: Statement): Steps<void> {
  if (!statement.background) return yield* runList(shell, statement);
  const child = shell.fork();
  child.replaceFile(0, new Device());
  const [pipeline] = statement.pipelines;
  if (statement.pipelines.length === 1 && pipeline?.commands.length === 1) child.last = pipeline.commands[0] as Command;
  const job = spawn(shell, statement.text, child, (each) => runList(each, statement));
  shell.lastJob = job.pid;
  shell.jobs.set(job.pid, job);
  shell.status = 0;
}

/** Pipelines with `&&` and `||` between them: only the last one's failure counts for `set -e`. */
function* runList(shell: Shell, { pipelines, operators, text }: Statement): Steps<void> {
  const last = pipelines.length - 1;
  for (const [index, pipeline] of pipelines.entries()) {
    const operator = operators[index - 1];
    if ((operator === '&&' && shell.status !== 0) || (operator === '||' && shell.status === 0)) continue;
    // Within a trap, $BASH_COMMAND is still what led to it.
    if (shell.inTrap.size === 0) shell.statement = text;
    if (index < last) shell.guarded++;
    yield* runPipeline(shell, pipeline);
    if (index < last) shell.guarded--;
  }
}

function* runPipeline(shell: Shell, pipeline: Pipeline): Steps<void> {
  const { commands, negated, timed } = pipeline;
  const startedUs = shell.kernel.nowUs;
  const [first] = commands;
  let counts = true;
  if (negated) shell.guarded++;
  if (commands.length > 1) yield* runPiped(shell, pipeline);
  else if (first !== undefined) {
    yield* runCommand(shell, first);
    if (first.kind === 'simple') {
      if (first.words.length > 0) shell.pipeStatus = null;
    } else counts = ['subshell', 'arithmetic', 'condition'].includes(first.kind);
  }
  if (timed) yield* shell.warn(timesText(shell.kernel.nowUs - startedUs));
  if (negated) {
    shell.guarded--;
    shell.status = shell.status === 0 ? 1 : 0;
  } else if (shell.status !== 0 && counts && shell.guarded === 0) yield* takeFailure(shell);
}

/** What a failure that nobody looks at leads to: the ERR trap, and the end under `set -e`. */
function* takeFailure(shell: Shell): Steps<void> {
  const trap = shell.traps.get('ERR');
  const reaches = shell.options.has('errtrace') || shell.calls.length === 0;
  if (trap !== undefined && reaches && !shell.inTrap.has('ERR')) {
    const { status } = shell;
    shell.inTrap.add('ERR');
    yield* evaluateText(shell, trap);
    shell.inTrap.delete('ERR');
    shell.status = status;
  }
  if (shell.options.has('errexit')) throw new ExitShell(shell.status);
}

function timesText(us: number): string {
  const minutes = Math.floor(us / 60_000_000);
  const seconds = ((us - minutes * 60_000_000) / 1_000_000).toFixed(3);
  return `\nreal\t${minutes}m${seconds}s\nuser\t0m0.000s\nsys\t0m0.000s`;
}

/** Each command of a pipeline is a process, with `lastpipe` all but the last. */
function* runPiped(shell: Shell, { commands, withErrors }: Pipeline): Steps<void> {
  const processes: Process[] = [];
  const lastHere = shell.options.has('lastpipe');
  let input: OpenFile | null = null;
  for (const [index, command] of commands.entries()) {
    const isLast = index === commands.length - 1;
    if (isLast && lastHere) break;
    const child = shell.fork();
    child.last = command;
    if (input !== null) child.replaceFile(0, input);
    input = null;
    if (!isLast) {
      const pipe = new Pipe(shell.kernel);
      input = pipe.openReader();
      const output = pipe.openWriter();
      if (withErrors[index] === true) child.replaceFile(2, output.hold());
      child.replaceFile(1, output);
    }
    processes.push(spawn(shell, commandName(shell, command), child, (each) => runPart(each, command)));
  }
  if (lastHere && input !== null) yield* runLastHere(shell, commands.at(-1) as Command, input);
  const own = shell.status;
  const statuses: number[] = [];
  for (const process of processes) statuses.push(yield* ended(process));
  if (lastHere) statuses.push(own);
  shell.pipeStatus = statuses;
  const failed = statuses.findLast((status) => status !== 0) ?? 0;
  shell.status = shell.options.has('pipefail') ? failed : (statuses.at(-1) as number);
}

function* runPart(shell: Shell, command: Command): Steps<void> {
  yield* runCommand(shell, command);
  if (shell.status !== 0 && shell.guarded === 0 && shell.options.has('errexit')) throw new ExitShell(shell.status);
}

function* runLastHere(shell: Shell, command: Command, input: OpenFile): Steps<void> {
  const before = shell.files;
  shell.files = before.slice();
  shell.files[0] = input;
  shell.guarded++;
  try {
    yield* runCommand(shell, command);
  } finally {
    shell.guarded--;
    shell.files = before;
    input.release();
  }
}

function commandName(shell: Shell, command: Command): string {
  const first = command.kind === 'simple' ? command.words[0] : undefined;
  return first?.kind === 'word' ? (first.plain ?? shell.name) : shell.name;
}

function* runCommand(shell: Shell, command: Command): Steps<void> {
  if (!shell.linesHeld) shell.line = command.line;
  if (shell.process?.pending.length !== 0 || ++shell.uncharged >= COMMANDS_CHARGED) yield* pause(shell);
  if (command.kind === 'simple') return yield* runSimple(shell, command);
  if (command.kind === 'function') {
    shell.functions.set(command.name, { command, exported: false });
    shell.status = 0;
    return;
  }
  if (command.redirections.length === 0) return yield* runCompound(shell, command);
  yield* withRedirections(shell, command.redirections, () => runCompound(shell, command));
}

/** Between two commands: signals that a trap waits for, and the time that the last commands took. */
function* pause(shell: Shell): Steps<void> {
  if (shell.uncharged >= COMMANDS_CHARGED) {
    yield { untilUs: shell.kernel.nowUs + shell.uncharged * COMMAND_US };
    shell.uncharged = 0;
  }
  const pending = shell.process?.pending ?? [];
  for (let signal = pending.shift(); signal !== undefined; signal = pending.shift()) {
    const { status } = shell;
    yield* evaluateText(shell, shell.traps.get(signal) ?? '');
    shell.status = status;
  }
}

function* runWords(shell: Shell, words: readonly string[], functions: boolean): Steps<void> {
  const [name = '', ...args] = words;
  const known = functions ? shell.functions.get(name) : undefined;
  if (known !== undefined) return yield* callFunction(shell, known, words);
  const builtin = shell.host.builtins.get(name);
  if (builtin === undefined) {
    shell.status = yield* runProgram(shell, words);
    return;
  }
  try {
    const result = builtin(shell, args);
    shell.status = typeof result === 'number' ? result : yield* result;
  } catch (error) {
    const failure = error instanceof FileProblem ? new Failure(`write error: ${error.reason}`) : error;
    if (!(failure instanceof Failure)) throw failure;
    const printed = `${shell.name}: line ${shell.line}: ${name}: ${failure.message}`;
    if (failure instanceof WrongUse) complain(shell, failure.kind, words, printed, failure.code);
    yield* shell.warn(printed);
    shell.status = failure.code;
  }
}

function* evaluateText(shell: Shell, text: string): Steps<void> {
  const held = shell.linesHeld;
  const { statements, problem } = shell.host.memo.get('script', text, () => parseScript(text));
  shell.linesHeld = true;
  try {
    yield* runStatements(shell, statements);
  } finally {
    shell.linesHeld = held;
  }
  if (problem !== null) {
    yield* shell.warn(`${shell.name}: line ${shell.line}: ${problem.message}`);
    shell.status = 2;
  }
}

/** A whole script: a mistake in an expansion gives up its line only. */
function* runScript(shell: Shell, text: string): Steps<void> {
  const { statements, problem } = shell.host.memo.get('script', text, () => parseScript(text));
  let abandoned = -1;
  for (const statement of statements) {
    if (statement.line === abandoned) continue;
    abandoned = -1;
    try {
      yield* runStatement(shell, statement);
    } catch (reason) {
      if (!(reason instanceof AbandonLine)) throw reason;
      yield* shell.warn(`${shell.name}: line ${shell.line}: ${reason.message}`);
      shell.status = reason.code;
      shell.guarded = 0;
      if (reason.endsScript || shell.options.has('errexit')) throw new ExitShell(reason.code);
      abandoned = statement.line;
    }
  }
  if (problem !== null) {
    yield* shell.warn(`${shell.name}: line ${problem.line}: ${problem.message}`);
    shell.status = 2;
  }
}

export const INTERPRETER: Interpreter = {
  statements: runStatements,
  command: runCommand,
  evaluate: evaluateText,
  script: runScript,
  words: runWords,
};
