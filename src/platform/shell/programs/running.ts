import { toText } from '../../../sim/byte-strings.ts';
import { takeOptions } from '../builtins/settings.ts';
import type { Steps } from '../kernel/process.ts';
import { SIGHUP, SIGKILL, SIGTERM, signalName, signalNumber } from '../kernel/signals.ts';
import { Failure, notModelled, WrongUse } from '../language/leave.ts';
import { mayDiffer } from '../language/notices.ts';
import { turn } from '../language/options.ts';
import { ended, spawn } from '../language/processes.ts';
import type { ShellCall } from '../language/programs.ts';
import { runProgram, runShell } from '../language/programs.ts';
import type { Command, Inner, Shell } from '../language/shell.ts';
import { bashismOf, foreseen } from '../language/unoffered.ts';
import { LOGIN_ENVIRONMENT } from '../run-script.ts';
import { parseScript } from '../syntax/parse.ts';
import { readDuration, readPath } from './inputs.ts';
import { tool } from './tool.ts';
import { demandUser } from './users.ts';

/** `bash -c TEXT`, `bash FILE` and `bash -s`. */
export const bash: Command = shellNamed('bash');

/** The same interpreter, which refuses what only bash has. */
export const dash: Command = shellNamed('dash');
/** dash, as on Debian; a script that needs bash gets bash, as on other systems, and a notice. */
export const sh: Command = shellNamed('sh');

function shellNamed(program: string): Command {
  const runs = (args: readonly string[], input: string): Inner => {
    const { at, asArgument, fromInput } = readShellCall(args, program);
    const text = asArgument ? (args[at] ?? '') : fromInput || at >= args.length ? input : '';
    return { text, isDash: program === 'dash' };
  };
  const start: Command = (shell, args) => startShell(shell, args, program);
  return Object.assign(
    foreseen(start, (args) => readShellCall(args, program)),
    { runs },
  );
}

/** `at` is where the operands begin. */
function readShellCall(
  args: readonly string[],
  program: string,
): { options: Set<string>; at: number; asArgument: boolean; fromInput: boolean } {
  const options = new Set<string>(program === 'bash' ? [] : ['dash']);
  let asArgument = false;
  let fromInput = false;
  let at = 0;
  for (; /^[-+]/.test(args[at] ?? ''); at++) {
    const word = args[at] as string;
    if (word === '--' || word === '-') {
      at++;
      break;
    }
    if (word === '--posix') turn(options, 'posix', true);
    if (['--help', '--posix', '--login', '--noprofile', '--norc'].includes(word)) continue;
    if (word.startsWith('--')) throw notModelled(`option '${word}'`);
    asArgument ||= word.includes('c');
    fromInput ||= word.includes('s');
    if (/^[-+]O$/.test(word)) {
      turn(options, args[++at] ?? '', word === '-O');
      continue;
    }
    const rest = word.slice(1).replace(/[csli]/g, '');
    if (rest !== '') takeOptions(options, [word.charAt(0) + rest, ...(rest.includes('o') ? [args[++at] ?? ''] : [])]);
  }
  return { options, at, asArgument, fromInput };
}

function* startShell(shell: Shell, args: readonly string[], program: string): Steps<number> {
  const { options, at, asArgument, fromInput } = readShellCall(args, program);
  const [first, ...others] = args.slice(at);
  const start = (call: ShellCall): Steps<number> => {
    // What dash starts, a job of cron above all, has nobody to read a notice.
    const bashism = program === 'sh' && !shell.options.has('dash') ? bashismOf(parseScript(call.text)) : null;
    if (bashism !== null) {
      shell.notice(
        `firedrill: line ${shell.line}: sh runs as bash here for ${bashism}; Debian's sh is dash, so write bash`,
      );
      options.delete('dash');
    }
    return runShell(shell, call);
  };
  if (args[0] === '--help') {
    mayDiffer(shell, `the text of ${program} --help`);
    yield* shell.print(`Usage: ${program} [OPTION]... [-c TEXT | FILE] [ARG]...\n`);
    return 0;
  }
  if (asArgument) {
    if (first === undefined) throw new Failure('-c: option requires an argument', 2);
    const [name = program, ...rest] = others;
    return yield* start({ text: first, name, args: rest, options, fromArgument: true });
  }
  if (fromInput || first === undefined) {
    const text = toText(yield* shell.readAll());
    return yield* start({ text, name: program, args: args.slice(at), options, fromInput: true });
  }
  let text: string;
  try {
    text = toText(yield* readPath(shell, first));
  } catch (error) {
    if (error instanceof Failure && error.code === 1)
      throw new Failure(error.message, error.message.endsWith('Is a directory') ? 126 : 127);
    throw error;
  }
  if (/^.*\0/.test(text)) throw new Failure(`${first}: cannot execute binary file`, 126);
  if (text.includes('\r\n')) throw notModelled('a script with carriage returns');
  return yield* start({ text, name: first, args: others, options });
}

function behindSettings(operands: readonly string[]): Inner {
  const begin = operands.findIndex((word) => !word.includes('='));
  return { words: begin < 0 ? [] : operands.slice(begin) };
}

/** `env [-i] [-u NAME] [NAME=VALUE]... [COMMAND]` */
export const env = tool(
  {
    name: 'env',
    wrong: 125,
    runs: behindSettings,
    usage: '[OPTION]... [NAME=VALUE]... [COMMAND]',
    spell: (args) => (args[0] === '-' ? args.with(0, '-i') : args),
    letters: 'iu:0C:',
    names: { 'ignore-environment': 'i', unset: 'u', chdir: 'C' },
    stops: true,
  },
  function* (shell, options, operands) {
    const begin = operands.findIndex((word) => !/^[^=]+=/.test(word));
    const settings = begin < 0 ? operands : operands.slice(0, begin);
    const before = shell.variables;
    const { directory } = shell;
    shell.variables = before.fork();
    try {
      if (options.has('i')) for (const name of before.exported().keys()) shell.variables.delete(name);
      for (const name of options.all('u')) shell.variables.delete(name);
      for (const setting of settings) {
        const at = setting.indexOf('=');
        shell.variables.replace(setting.slice(0, at), { text: setting.slice(at + 1), exported: true });
      }
      shell.directory = options.has('C') ? shell.path(options.text('C') as string) : directory;
      if (options.has('C') && shell.tree.find(shell.directory)?.kind !== 'folder')
        throw new Failure(`cannot change directory to '${options.text('C')}': No such file or directory`, 125);
      if (begin < 0 && !options.has('i')) mayDiffer(shell, "the order of the environment, and bash's own part of it,");
      if (begin >= 0) return yield* runProgram(shell, operands.slice(begin));
      for (const [name, value] of shell.variables.exported())
        yield* shell.print(`${name}=${value}${options.has('0') ? '\0' : '\n'}`);
      return 0;
    } finally {
      shell.variables = before;
      shell.directory = directory;
    }
  },
);

export const printenv = tool({ name: 'printenv', usage: '[NAME]...', wrong: 2 }, function* (shell, _, names) {
  if (names.length === 0) return yield* runProgram(shell, ['env']);
  const exported = shell.variables.exported();
  let status = 0;
  for (const name of names) {
    const value = exported.get(name);
    if (value === undefined) status = 1;
    else yield* shell.print(`${value}\n`);
  }
  return status;
});

export const timeout = tool(
  {
    name: 'timeout',
    runs: ([, ...words]) => ({ words }),
    usage: '[OPTION] DURATION COMMAND [ARG]...',
    letters: 'k:s:v',
    names: { 'kill-after': 'k', signal: 's', foreground: 'f', verbose: 'v', 'preserve-status': 'preserve' },
    stops: true,
    wrong: 125,
  },
  function* (shell, options, [duration, ...words]) {
    const [name] = words;
    if (duration === undefined || name === undefined)
      throw new Failure("missing operand\nTry 'timeout --help' for more information.", 125);
    const signal = signalNumber(options.text('s') ?? 'TERM');
    if (signal === null) throw new Failure(`'${options.text('s')}': invalid signal`, 125);
    const us = usOf(duration);
    const killUs = options.has('k') ? usOf(options.text('k') as string) : 0;
    const child = shell.fork();
    const process = spawn(shell, name, child, function* (each) {
      // What runs here takes the place of this process.
      each.takenOver = true;
      each.calls = [];
      each.status = yield* runProgram(each, words);
    });
    const { kernel } = shell;
    const wait = function* (untilUs: number): Steps<boolean> {
      while (!process.done && kernel.nowUs < untilUs) yield { on: [process], untilUs };
      return process.done;
    };
    const send = function* (number: number): Steps<void> {
      if (options.has('v'))
        yield* shell.warn(`timeout: sending signal ${signalName(number) ?? number} to command ‘${name}’`);
      kernel.killTree(process, number);
    };
    try {
      if (yield* wait(us === 0 ? Number.POSITIVE_INFINITY : kernel.nowUs + us)) return process.status;
      yield* send(signal);
      if (killUs > 0 && !(yield* wait(kernel.nowUs + killUs))) {
        yield* send(SIGKILL);
        return 128 + SIGKILL;
      }
      yield* ended(process);
      if (options.has('preserve')) return process.status;
      return signal === SIGKILL ? 128 + SIGKILL : 124;
    } finally {
      if (!process.done) kernel.killTree(process, SIGTERM);
    }
  },
);

function usOf(text: string): number {
  try {
    return readDuration(text);
  } catch (error) {
    if (error instanceof Failure) throw new Failure(error.message, 125);
    throw error;
  }
}

/** A program that runs another one under settings of its own. */
const before = (name: string, letters: string, names: Readonly<Record<string, string>> = {}): Command =>
  tool(
    {
      name,
      usage: '[OPTION] COMMAND [ARG]...',
      letters,
      names,
      digits: 'n',
      stops: true,
      wrong: 125,
      runs: (words) => ({ words }),
    },
    (shell, options, words) => {
      if (words.length === 0 && name.endsWith('nice')) throw notModelled('showing the priority');
      if (words.length === 0) throw new Failure('missing operand', 125);
      // Only stdbuf has -o. It tells the program by this variable (buffering.ts).
      return runProgram(shell, options.has('o') ? ['env', `_STDBUF_O=${options.text('o')}`, ...words] : words);
    },
  );

export const nice = before('nice', 'n:', { adjustment: 'n' });
export const ionice = before('ionice', 'c:n:t', { class: 'c', classdata: 'n' });
export const stdbuf = before('stdbuf', 'i:o:e:', { input: 'i', output: 'o', error: 'e' });
export const setsid = before('setsid', 'w', { wait: 'w' });

/** `sudo`: the command gets a fresh environment. Another user has a name of its own, and root's rights. */
export const sudo = tool(
  {
    name: 'sudo',
    runs: behindSettings,
    usage: '[OPTION]... [NAME=VALUE]... COMMAND',
    letters: 'u:g:nEHis',
    names: { user: 'u', 'non-interactive': 'n', 'preserve-env': 'E' },
    stops: true,
  },
  (shell, options, words) => {
    if (words.length === 0 && options.has('i', 's')) {
      mayDiffer(shell, 'what follows sudo -i or -s, which opens no new shell here,');
      return 0;
    }
    if (words.length === 0) throw new WrongUse('unknown-option', 'a command is missing');
    const user = options.text('u') ?? 'root';
    demandUser(shell, user);
    const fresh = {
      ...LOGIN_ENVIRONMENT,
      USER: user,
      LOGNAME: user,
      SUDO_USER: shell.inherited.user,
      PWD: shell.directory,
    };
    const settings = Object.entries(fresh).map(([name, value]) => `${name}=${value}`);
    return asUser(shell, user, ['env', ...(options.has('E') ? [] : ['-i']), ...settings, ...words]);
  },
);

function* asUser(shell: Shell, user: string, words: readonly string[]): Steps<number> {
  const { inherited } = shell;
  shell.inherited = { ...inherited, user };
  try {
    return yield* runProgram(shell, words);
  } finally {
    shell.inherited = inherited;
  }
}

/** `watch`: one screen below the other, since there is no terminal to clear. */
export const watch = tool(
  {
    name: 'watch',
    runs: (words) => ({ text: words.join(' '), isDash: true }),
    usage: '[OPTION]... COMMAND',
    letters: 'dn:t',
    names: { differences: 'd', interval: 'n', 'no-title': 't' },
    stops: true,
  },
  function* (shell, options, words) {
    if (words.length === 0) throw new WrongUse('unknown-option', 'a command is missing');
    const everyUs = Math.max(100_000, readDuration(options.text('n') ?? '2'));
    const text = words.join(' ');
    shell.notice('firedrill: watch prints plain text here; the real one needs a terminal and draws on it');
    // It outlives each of its shells.
    shell.takenOver = false;
    for (;;) {
      if (!options.has('t')) yield* shell.print(`Every ${(everyUs / 1_000_000).toFixed(1)}s: ${text}\n\n`);
      yield* runShell(shell, { text, name: 'sh', args: [], fromArgument: true });
      yield* shell.sleep(everyUs);
    }
  },
);

/** `nohup COMMAND`: a hang-up does not end it. */
export const nohup = tool(
  { name: 'nohup', usage: 'COMMAND [ARG]...', stops: true, wrong: 125, runs: (words) => ({ words }) },
  function* (shell, _, words) {
    if (words.length === 0) throw new Failure('missing operand', 125);
    const trap = shell.traps.get(SIGHUP);
    shell.traps.set(SIGHUP, '');
    try {
      return yield* runProgram(shell, words);
    } finally {
      if (trap === undefined) shell.traps.delete(SIGHUP);
      else shell.traps.set(SIGHUP, trap);
    }
  },
);
