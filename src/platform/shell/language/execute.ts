import { Device, type OpenFile, Pipe } from '../kernel/open-file.ts';
import type { Process, Steps } from '../kernel/process.ts';
import { parseScript, type Script } from '../syntax/parse.ts';
import { statementText } from '../syntax/print.ts';
import type { Command, Pipeline, Statement } from '../syntax/tree.ts';
import { nodesOf } from '../syntax/walk.ts';
import { runCompound } from './compound.ts';
import { callFunction } from './functions.ts';
import { EXTENDED, writesExtended } from './globbing.ts';
import { AbandonLine, asFailure, ExitOnFailure, ExitShell, Failure, notModelled, Refused, WrongUse } from './leave.ts';
import { mayDiffer, noticeDash, printError } from './notices.ts';
import { isSpecial } from './options.ts';
import { parameter } from './parameters.ts';
import { ended, isListed, spawn } from './processes.ts';
import { hashed, reportFailure, runProgram, scriptOf } from './programs.ts';
import { withRedirections } from './redirect.ts';
import { ScriptInput } from './script-input.ts';
import type { Interpreter, Shell } from './shell.ts';
import { runSimple } from './simple.ts';
import { announce, runTrap } from './traps.ts';
import { refusalOf } from './unoffered.ts';

/** Time that a command costs on average, charged for many at once: a loop that does nothing else must end some day. */
const COMMAND_US = 50;
const COMMANDS_CHARGED = 64;

/** The other commands only pass on the exit code of one within them, which `set -e` has seen there. */
const WITH_OWN_CODE: readonly Command['kind'][] = ['simple', 'subshell', 'arithmetic', 'condition'];

function* runStatements(shell: Shell, statements: readonly Statement[]): Steps<void> {
  for (const statement of statements) yield* runStatement(shell, statement);
}

function* runStatement(shell: Shell, statement: Statement): Steps<void> {
  if (!statement.background) return yield* runList(shell, statement);
  const child = shell.fork();
  if (shell.files[0] === shell.scriptInput) child.replaceFile(0, new Device());
  const [pipeline] = statement.pipelines;
  if (statement.pipelines.length === 1) child.last = pipeline?.commands.at(-1) ?? null;
  const job = spawn(shell, statement.text, child, (each) => runList(each, statement));
  shell.lastJob = job.pid;
  job.jobText = statementText(statement, '');
  job.jobNumber = ([...shell.jobs.values()].findLast((each) => isListed(shell, each))?.jobNumber ?? 0) + 1;
  shell.jobs.set(job.pid, job);
  shell.status = 0;
}

/** Pipelines with `&&` and `||` between them: only the last one's failure counts for `set -e`. */
function* runList(shell: Shell, { pipelines, operators }: Statement): Steps<void> {
  const last = pipelines.length - 1;
  for (const [index, pipeline] of pipelines.entries()) {
    const operator = operators[index - 1];
    if ((operator === '&&' && shell.status !== 0) || (operator === '||' && shell.status === 0)) continue;
    shell.statement = pipeline.text;
    if (index < last) shell.guarded++;
    const isTested = shell.guarded > Number(index < last) || operators.slice(index).includes('||');
    yield* runPipeline(shell, pipeline, isTested || (index < last && QUESTION.test(pipeline.text)));
    if (index < last) shell.guarded--;
  }
}

/** Before `&&`, these are conditions. */
const QUESTION = /^(?:\[|test |\(\()|\bgrep\b[^|]*$/;
/** The code of a writer whose reader has seen enough. */
const BROKEN_PIPE = 141;

function* runPipeline(shell: Shell, pipeline: Pipeline, isTested: boolean): Steps<void> {
  const { commands, negated, timed } = pipeline;
  const startedUs = shell.kernel.nowUs;
  const [first] = commands;
  // A trap that a function sets does not see that call fail, and none sees a job of `&` do so.
  const wasTrapped = shell.traps.has('ERR');
  let counts = true;
  const exitedOnError = shell.options.has('errexit');
  if (negated) shell.guarded++;
  if (negated && /^(?:break|continue|exit|return)\b/.test(pipeline.text))
    mayDiffer(shell, `the code of ! ${pipeline.text}`);
  if (
    wasTrapped &&
    commands.length > 1 &&
    commands.some(({ kind }) => kind !== 'simple' && WITH_OWN_CODE.includes(kind))
  )
    mayDiffer(shell, 'how often the ERR trap runs for this pipeline');
  if (commands.length > 1) yield* runPiped(shell, pipeline);
  else if (first !== undefined) {
    yield* runCommand(shell, first);
    counts = WITH_OWN_CODE.includes(first.kind) || shell.unopened;
    if (shell.unopened && !WITH_OWN_CODE.includes(first.kind) && shell.traps.get('ERR')?.includes('LINENO'))
      shell.notice('firedrill: bash may give the ERR trap an earlier $LINENO when the redirection of a block fails');
    shell.unopened = false;
    if (counts) shell.pipeStatus = [shell.status];
  }
  const code = counts ? shell.pipeStatus.find((each) => each !== 0 && each !== BROKEN_PIPE) : undefined;
  if (code !== undefined && !negated && !isTested) shell.overlook({ line: shell.line, command: pipeline.text, code });
  if (shell.process?.pending.length !== 0) yield* pause(shell);
  if (timed) yield* shell.warn(timesText(parameter(shell, 'TIMEFORMAT') ?? TIMES, shell.kernel.nowUs - startedUs));
  if (negated) {
    shell.guarded--;
    if (!exitedOnError && shell.options.has('errexit')) mayDiffer(shell, 'set -e that is turned on behind !');
    shell.status = shell.status === 0 ? 1 : 0;
  } else if (shell.status !== 0 && counts && shell.guarded === 0)
    yield* takeFailure(shell, wasTrapped && shell.last !== commands.at(-1));
}

/** What a failure that nobody looks at leads to: the ERR trap, and the end under `set -e`. */
function* takeFailure(shell: Shell, wasTrapped: boolean): Steps<void> {
  if (wasTrapped) yield* runTrap(shell, 'ERR');
  if (shell.options.has('errexit')) throw new ExitOnFailure(shell.status);
}

const TIMES = '\nreal\t%3lR\nuser\t%3lU\nsys\t%3lS';

/** Only waiting takes time here, so the processor's share is none. */
function timesText(format: string, realUs: number): string {
  return format.replace(/%(\d?)(l?)([RUSP%])/g, (_, digits: string, long: string, letter: string) => {
    if (letter === '%' || letter === 'P') return letter === '%' ? '%' : '0.00';
    const us = letter === 'R' ? realUs : 0;
    const places = Math.min(3, Number(digits || 3));
    const seconds = (part: number): string => (Math.floor(part / 10 ** (6 - places)) / 10 ** places).toFixed(places);
    return long === '' ? seconds(us) : `${Math.floor(us / 60_000_000)}m${seconds(us % 60_000_000)}s`;
  });
}

/** Each command of a pipeline is a process, with `lastpipe` all but the last. */
function* runPiped(shell: Shell, { commands }: Pipeline): Steps<void> {
  const processes: Process[] = [];
  const lastHere = shell.options.has('lastpipe');
  let input: OpenFile | null = null;
  for (const [index, command] of commands.entries()) {
    const isLast = index === commands.length - 1;
    if (isLast && lastHere) break;
    arriveAt(shell, command);
    if (command.kind === 'simple') yield* announce(shell, command);
    const child = shell.fork();
    child.last = command;
    if (command.kind === 'simple') child.loops = shell.loops;
    if (input !== null) child.replaceFile(0, input);
    input = null;
    if (!isLast) {
      const pipe = new Pipe(shell.kernel);
      input = pipe.openReader();
      child.replaceFile(1, pipe.openWriter());
    }
    processes.push(spawn(shell, commandName(shell, command), child, (each) => runPart(each, command)));
  }
  if (shell.last === commands.at(-1) && shell.process !== null) shell.process.parts = processes;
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
  const [before] = shell.files;
  shell.files[0] = input;
  try {
    yield* runCommand(shell, command);
  } finally {
    shell.files[0]?.release();
    shell.files[0] = before;
  }
}

function commandName(shell: Shell, command: Command): string {
  const first = command.kind === 'simple' ? command.words[0] : undefined;
  return first?.kind === 'word' ? (first.plain ?? shell.name) : shell.name;
}

function arriveAt(shell: Shell, { line, knownAt = line }: Command): void {
  if (!shell.linesHeld) shell.line = line;
  shell.ownLine = knownAt + shell.numbering.shift;
}

function* runCommand(shell: Shell, command: Command): Steps<void> {
  arriveAt(shell, command);
  if (shell.process?.pending.length !== 0 || ++shell.uncharged >= COMMANDS_CHARGED) yield* pause(shell);
  shell.spend(1);
  if (command.kind === 'function') {
    if (isSpecial(shell.options, command.name))
      throw new AbandonLine(`\`${command.name}': is a special builtin`, 2, true);
    if (shell.functions.get(command.name)?.readonly === true)
      return yield* reportFailure(shell, [], new Failure(`${command.name}: readonly function`));
    shell.functions.set(command.name, {
      command,
      source: parameter(shell, 'BASH_SOURCE') ?? 'environment',
      numbering: shell.numbering,
      exported: false,
    });
    shell.status = 0;
    return;
  }
  try {
    if (command.kind === 'simple') yield* runSimple(shell, command);
    else if (command.redirections.length === 0) yield* runCompound(shell, command);
    else yield* withRedirections(shell, command.redirections, () => runCompound(shell, command));
  } catch (error) {
    yield* reportFailure(shell, [], error);
  }
}

/** Between two commands: signals that a trap waits for, and the time that the last commands took. */
function* pause(shell: Shell): Steps<void> {
  if (shell.uncharged >= COMMANDS_CHARGED) {
    yield { untilUs: shell.kernel.nowUs + shell.uncharged * COMMAND_US };
    shell.uncharged = 0;
  }
  const pending = shell.process?.pending ?? [];
  for (let signal = pending.shift(); signal !== undefined; signal = pending.shift()) yield* runTrap(shell, signal);
}

/** Builtins that fail over a bad expression or a readonly variable, where an expansion would give up the line. */
const OWN_MISTAKES: readonly string[] = ['let', 'read', 'printf', 'unset', 'getopts'];

function* runWords(shell: Shell, words: readonly string[], functions: boolean): Steps<void> {
  const [name = '', ...args] = words;
  const known = functions && !isSpecial(shell.options, name) ? shell.functions.get(name) : undefined;
  if (known !== undefined) return yield* callFunction(shell, known, words);
  const builtin = shell.host.builtins.get(name);
  if (builtin === undefined) {
    const isHandled = shell.functions.has('command_not_found_handle');
    if (isHandled && !name.includes('/') && !shell.host.programs.has(name) && scriptOf(shell, name) === null)
      throw notModelled('command_not_found_handle');
    shell.status = yield* runProgram(shell, [hashed(shell, name), ...args]);
    return;
  }
  noticeDash(shell, words);
  try {
    const result = builtin(shell, args);
    shell.status = typeof result === 'number' ? result : yield* result;
  } catch (error) {
    const isUnnamed = ['.', 'source'].includes(name) && error instanceof Failure && /No such file/.test(error.message);
    yield* reportFailure(shell, isUnnamed ? [] : words, OWN_MISTAKES.includes(name) ? asFailure(error) : error);
    if (shell.options.has('dash')) shell.status = 2;
    if (functions && isSpecial(shell.options, name)) throw new ExitShell(shell.status);
  }
}

function* evaluateText(shell: Shell, text: string, fromOne = false): Steps<void> {
  const { linesHeld, ownLine, numbering, level } = shell;
  const { statements, problem } = yield* readScript(shell, text, shell.line);
  if (statements.length === 0) shell.status = 0;
  const shift = fromOne ? 0 : ownLine - 1;
  Object.assign(shell, { linesHeld: true, numbering: { shift }, level: level + 1 });
  if (shell.options.has('verbose')) yield* shell.warn(text);
  try {
    let abandoned = -1;
    for (const statement of statements) abandoned = yield* runInLine(shell, statement, abandoned);
    if (problem === null) return;
    shell.ownLine = problem.line + shift;
    yield* reportFailure(shell, [], new WrongUse('syntax', problem.message, 2));
  } finally {
    Object.assign(shell, { linesHeld, ownLine, numbering, level });
  }
}

/** Parses a text, and ends the shell before any of it runs when something in it is not offered. */
function* readScript(shell: Shell, text: string, heldLine?: number): Steps<Script> {
  const script = shell.host.memo.get('script', text, () => parseScript(text));
  const refusal = refusalOf(shell, script);
  if (script.warning !== null) yield* printError(shell, `${shell.name}: warning: ${script.warning}`);
  if (refusal === null) return script;
  pointAt(shell, text, refusal.line);
  if (heldLine !== undefined) Object.assign(shell, { line: heldLine, ownLine: heldLine });
  yield* reportFailure(shell, [], notModelled(refusal.what));
  throw new Refused(shell.status);
}

function pointAt(shell: Shell, text: string, line: number): void {
  shell.line = shell.ownLine = line;
  shell.statement = text.split('\n')[line - 1]?.trim() ?? '';
}

/** A mistake in an expansion gives up its line only. Takes and answers the line that is given up. */
function* runInLine(shell: Shell, statement: Statement, abandoned: number): Steps<number> {
  const { guarded } = shell;
  if (statement.line === abandoned) return statement.lastLine;
  try {
    yield* runStatement(shell, statement);
    return abandoned;
  } catch (reason) {
    if (!(reason instanceof AbandonLine)) throw reason;
    yield* printError(shell, `${reason.place ?? shell.place}: ${reason.message}`);
    Object.assign(shell, { status: reason.code, guarded });
    if (shell.options.has('dash')) throw new ExitOnFailure(2);
    if (shell.depth > 0 && !reason.endsScript)
      mayDiffer(shell, 'whether a subshell goes on behind this mistake in eval');
    if (reason.endsScript && !shell.options.has('interactive')) throw new ExitOnFailure(reason.code);
    return statement.lastLine;
  }
}

/** bash reads a line or block whole before it runs any of it, and without extglob `@(a|b)` is a syntax error there. */
function noticeExtglob(shell: Shell, statements: readonly Statement[], first: Statement): void {
  const together = statements.filter(({ line }) => line >= first.line && line <= first.lastLine);
  const words = nodesOf(together).flatMap(([node]) => {
    if (node.kind === 'case' && 'items' in node) return node.items.flatMap(({ patterns }) => patterns);
    if (node.kind === 'assignment') return node.list?.map(({ value }) => value) ?? [];
    return 'words' in node ? (node.words ?? []) : [];
  });
  if (words.some((word) => word.kind === 'word' && writesExtended(word)))
    shell.notice(
      `firedrill: line ${first.line}: real bash needs shopt -s extglob before the line or block that uses it`,
    );
}

function* runScript(shell: Shell, text: string): Steps<void> {
  const { statements, problem } = yield* readScript(shell, text);
  const [input] = shell.files;
  shell.scriptInput = input;
  let abandoned = -1;
  let readTo = 0;
  const mayExtend = EXTENDED.test(text);
  for (const statement of statements) {
    if (shell.options.has('noexec')) break;
    if (shell.options.has('verbose'))
      for (const line of text.split('\n').slice(readTo, statement.lastLine)) yield* shell.warn(line);
    if (mayExtend && !shell.options.has('extglob')) noticeExtglob(shell, statements, statement);
    readTo = statement.lastLine;
    if (input instanceof ScriptInput && input.text === text) {
      const next = statements.find(({ line }) => line > statement.lastLine);
      if (!input.offers(statement.line, next?.line ?? Number.POSITIVE_INFINITY)) continue;
    }
    abandoned = yield* runInLine(shell, statement, abandoned);
  }
  if (problem === null) return;
  pointAt(shell, text, problem.line);
  // `bash -n` is there to find this.
  const failure = shell.options.has('noexec')
    ? new Failure(problem.message, 2)
    : new WrongUse('syntax', problem.message, 2);
  yield* reportFailure(shell, [], failure);
}

export const INTERPRETER: Interpreter = {
  statements: runStatements,
  command: runCommand,
  evaluate: evaluateText,
  script: runScript,
  words: runWords,
};
