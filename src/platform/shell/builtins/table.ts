import type { Steps } from '../kernel/process.ts';
import { declare } from '../language/declare.ts';
import { Failure, notModelled } from '../language/leave.ts';
import type { Command, Shell } from '../language/shell.ts';
import { foreseen } from '../language/unoffered.ts';
import { compgen, complete, compopt } from './compgen.ts';
import {
  breakLoop,
  caller,
  continueLoop,
  evalText,
  exec,
  exit,
  leave,
  letValue,
  logout,
  onlyOperand,
  source,
  trap,
} from './control.ts';
import { cd, dirs, popd, pushd, pwd } from './folders.ts';
import { getopts } from './getopts.ts';
import { help } from './help.ts';
import { disown, jobs, kill, wait } from './jobs.ts';
import { readLimit, ulimit, umask } from './limits.ts';
import { builtin, command, hash, type } from './names.ts';
import { echo, printf } from './output.ts';
import { mapfile, read } from './read.ts';
import { demandShopt, set, shopt, takeOptions } from './settings.ts';
import { bracket, test } from './test.ts';
import { unset } from './unset.ts';

function shift(shell: Shell, args: readonly string[]): number {
  const count = onlyOperand(shell, 'shift', args) ?? '1';
  if (!/^\+?\d+$/.test(count)) throw new Failure(`${count}: numeric argument required`);
  if (Number(count) > shell.positional.length && shell.options.has('dash')) throw new Failure("can't shift that many");
  if (Number(count) > shell.positional.length) return 1;
  shell.positional = shell.positional.slice(Number(count));
  return 0;
}

function declares(name: string): Command {
  return (shell, args): Steps<number> => declare(shell, name, args);
}

/** A builtin without those of bash's options that `lacks` matches. */
function without(lacks: RegExp, run: Command): Command {
  const demand = (args: readonly string[]): void => {
    for (const word of args) {
      if (word === '--' || !/^[-+]/.test(word)) return;
      if (lacks.test(word)) throw notModelled(`option ${word}`);
    }
  };
  return foreseen((shell, args) => {
    demand(args);
    return run(shell, args);
  }, demand);
}

function running(run: Command, runs: NonNullable<Command['runs']>): Command {
  return Object.assign((shell: Shell, args: readonly string[]) => run(shell, args), run, { runs });
}

const nothing: Command = () => 0;

/** What bash does itself. What is left out stands in language/unoffered.ts. */
export const BUILTINS: ReadonlyMap<string, Command> = new Map<string, Command>([
  [':', nothing],
  ['true', nothing],
  ['false', () => 1],
  ['.', source],
  ['[', bracket],
  ['break', breakLoop],
  ['builtin', builtin],
  ['caller', caller],
  ['cd', cd],
  ['command', running(command, (words) => ({ words }))],
  ['compgen', compgen],
  ['complete', complete],
  ['compopt', compopt],
  ['continue', continueLoop],
  ['declare', declares('declare')],
  ['dirs', without(/\d/, dirs)],
  ['disown', disown],
  ['echo', echo],
  ['eval', running(evalText, (words) => ({ text: words.join(' ') }))],
  ['exec', running(without(/^-[cl]/, exec), (words) => ({ words }))],
  ['exit', exit],
  ['export', declares('export')],
  ['getopts', getopts],
  ['hash', hash],
  ['help', help],
  ['jobs', without(/[lnsx]/, jobs)],
  ['kill', kill],
  ['let', letValue],
  ['local', declares('local')],
  ['logout', logout],
  ['mapfile', without(/^-t?C/, mapfile)],
  ['popd', without(/[n\d]/, popd)],
  ['printf', printf],
  ['pushd', without(/[n\d]/, pushd)],
  ['pwd', pwd],
  ['read', read],
  ['readarray', without(/^-t?C/, mapfile)],
  ['readonly', declares('readonly')],
  ['return', leave],
  ['set', foreseen(set, (args) => takeOptions(new Set(), args))],
  ['shift', shift],
  ['shopt', foreseen(shopt, demandShopt)],
  ['source', source],
  ['test', test],
  ['trap', running(without(/^-l$/, trap), ([text = '']) => ({ text }))],
  ['type', type],
  ['typeset', declares('typeset')],
  ['ulimit', foreseen(ulimit, readLimit)],
  ['umask', without(/^-/, umask)],
  ['unset', unset],
  ['wait', without(/^-[np]*f/, wait)],
]);
