import type { Steps } from '../kernel/process.ts';
import { Failure, WrongUse } from '../language/leave.ts';
import { mayDiffer } from '../language/notices.ts';
import { valueText } from '../language/operations.ts';
import { isOn, SET_LETTERS, SET_NAMES, SHOPT_NAMES, turn } from '../language/options.ts';
import { reportFailure } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { ansiQuoted, quotedIfNeeded } from '../text/quote.ts';

/** Takes the options at the beginning of `set` or `bash`; answers what follows, or null when nothing does. */
export function takeOptions(options: Set<string>, args: readonly string[]): readonly string[] | null {
  let at = 0;
  for (; at < args.length; at++) {
    const word = args[at] as string;
    if (word === '-') for (const name of ['verbose', 'xtrace']) options.delete(name);
    if (word === '-' && at === args.length - 1) return null;
    if (word === '--' || word === '-') return args.slice(at + 1);
    if (!/^[-+]/.test(word)) break;
    const on = word.startsWith('-');
    for (const letter of word.slice(1)) {
      const name = letter === 'o' ? args[++at] : SET_LETTERS.get(letter);
      if (name === undefined) throw new WrongUse('unknown-option', `-${letter}: invalid option`, 2);
      if (!SET_NAMES.includes(name)) throw new WrongUse('unknown-option', `${name}: invalid option name`, 2);
      turn(options, name, on);
    }
  }
  return at < args.length ? args.slice(at) : null;
}

export function* set(shell: Shell, args: readonly string[]): Steps<number> {
  // `set -euo` without its pipefail lists the options.
  if (args.length === 1 && /^[-+]\w*o$/.test(args[0] ?? '')) {
    const [word = ''] = args;
    if (word.length > 2) takeOptions(shell.options, [word.slice(0, -1)]);
    return yield* shopt(shell, [word.startsWith('-') ? '-o' : '-po']);
  }
  if (args.length > 0) {
    shell.positional = takeOptions(shell.options, args) ?? shell.positional;
    return 0;
  }
  mayDiffer(shell, 'which variables and functions are listed');
  for (const name of shell.variables.names()) {
    const variable = shell.variables.entry(name) ?? {};
    const { text } = variable;
    const value = text === undefined ? valueText(variable) : `=${text && (ansiQuoted(text) ?? quotedIfNeeded(text))}`;
    if (value !== '') yield* shell.print(`${name}${value}\n`);
  }
  return 0;
}

export function demandShopt(args: readonly string[]): void {
  for (const name of args) turn(new Set(), name, args.includes('-s'));
}

export function* shopt(shell: Shell, args: readonly string[]): Steps<number> {
  const flags = args.filter((word) => word.startsWith('-')).join('');
  const names = args.filter((word) => !word.startsWith('-'));
  if (/[^-opqsu]/.test(flags)) throw new WrongUse('unknown-option', `${flags}: invalid option`, 2);
  if (flags.includes('s') && flags.includes('u'))
    throw new Failure('cannot set and unset shell options simultaneously');
  const known = flags.includes('o') ? SET_NAMES : SHOPT_NAMES;
  const wanted = /[su]/.test(flags) ? flags.includes('s') : null;
  let status = 0;
  for (const name of names.length > 0 ? names : known) {
    if (!known.includes(name)) {
      yield* reportFailure(
        shell,
        ['shopt', ...args],
        new WrongUse('unknown-option', `${name}: invalid shell option name`),
      );
      status = 1;
      continue;
    }
    const on = isOn(shell.options, name);
    if (wanted !== null && names.length > 0) turn(shell.options, name, wanted);
    else if (on === (wanted ?? on)) {
      if (!on && names.length > 0) status = 1;
      const again = flags.includes('o') ? `set ${on ? '-' : '+'}o` : `shopt -${on ? 's' : 'u'}`;
      if (flags.includes('p')) yield* shell.print(`${again} ${name}\n`);
      else if (!flags.includes('q')) yield* shell.print(`${name.padEnd(15)}\t${on ? 'on' : 'off'}\n`);
    }
  }
  return status;
}
