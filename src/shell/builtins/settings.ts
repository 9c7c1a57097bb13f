import type { Steps } from '../kernel/process.ts';
import { notModelled, WrongUse } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';
import { escaped } from '../text/quote.ts';

/** Options of `set` by letter. */
const LETTERS: ReadonlyMap<string, string> = new Map([
  ['a', 'allexport'],
  ['b', 'notify'],
  ['e', 'errexit'],
  ['f', 'noglob'],
  ['h', 'hashall'],
  ['m', 'monitor'],
  ['n', 'noexec'],
  ['u', 'nounset'],
  ['x', 'xtrace'],
  ['B', 'braceexpand'],
  ['C', 'noclobber'],
  ['E', 'errtrace'],
]);

/** Options of `set -o` without a letter. */
const NAMES: readonly string[] = [...LETTERS.values(), 'pipefail', 'history', 'vi', 'emacs'];

/** Options of `shopt` that change something here, and those that say nothing to a script. */
const SHOPTS: readonly string[] = [
  'dotglob',
  'extglob',
  'failglob',
  'globstar',
  'inherit_errexit',
  'lastpipe',
  'nocasematch',
  'nullglob',
  'expand_aliases',
  'huponexit',
  'checkwinsize',
  'cmdhist',
  'histappend',
  'interactive_comments',
  'sourcepath',
  'xpg_echo',
  'nocaseglob',
];

/** What else `set` and `shopt` have. */
const LACKING =
  /^(?:[kptvHPT]|functrace|histexpand|keyword|onecmd|physical|posix|privileged|verbose|autocd|cdable_vars|cdspell|compat\d+|execfail|extdebug|globasciiranges|localvar_\w+|patsub_replacement|shift_verbose)$/;

function wrongOption(name: string, message: string, code: number): WrongUse {
  return LACKING.test(name) ? notModelled(`option ${name}`) : new WrongUse('unknown-option', message, code);
}

/** Takes the options at the beginning of `set` or `bash`; answers what follows, or null when nothing does. */
export function takeOptions(options: Set<string>, args: readonly string[]): readonly string[] | null {
  let at = 0;
  for (; at < args.length; at++) {
    const word = args[at] as string;
    if (word === '--' || word === '-') return args.slice(at + 1);
    if (!/^[-+]./.test(word)) break;
    const on = word.startsWith('-');
    for (const letter of word.slice(1)) {
      const name = letter === 'o' ? args[++at] : LETTERS.get(letter);
      if (name === undefined) throw wrongOption(letter, `-${letter}: invalid option`, 2);
      if (!NAMES.includes(name)) throw wrongOption(name, `${name}: invalid option name`, 2);
      if (name === 'braceexpand' && !on) throw notModelled('option +B');
      if (on) options.add(name);
      else options.delete(name);
    }
  }
  return at < args.length ? args.slice(at) : null;
}

export function* set(shell: Shell, args: readonly string[]): Steps<number> {
  if (args.length === 0) {
    for (const name of shell.variables.names()) {
      const { text } = shell.variables.entry(name) ?? {};
      if (text !== undefined) yield* shell.print(`${name}=${escaped(text)}\n`);
    }
  } else if (args.length === 1 && args[0] === '-o') {
    for (const name of [...NAMES].sort()) {
      yield* shell.print(`${name.padEnd(15)}\t${shell.options.has(name) ? 'on' : 'off'}\n`);
    }
  } else if (args.length === 1 && args[0] === '+o') {
    for (const name of [...NAMES].sort()) yield* shell.print(`set ${shell.options.has(name) ? '-' : '+'}o ${name}\n`);
  } else {
    const rest = takeOptions(shell.options, args);
    if (rest !== null) shell.positional = rest;
  }
  return 0;
}

export function demandShopt(args: readonly string[]): void {
  const name = args.find((word) => LACKING.test(word));
  if (name !== undefined) throw notModelled(`option ${name}`);
}

export function* shopt(shell: Shell, args: readonly string[]): Steps<number> {
  const flags = args.filter((word) => word.startsWith('-')).join('');
  const names = args.filter((word) => !word.startsWith('-'));
  let status = 0;
  for (const name of names.length > 0 ? names : SHOPTS) {
    if (!SHOPTS.includes(name) && !(flags.includes('o') && NAMES.includes(name))) {
      throw wrongOption(name, `${name}: invalid shell option name`, 1);
    }
    if (flags.includes('s')) shell.options.add(name);
    else if (flags.includes('u')) shell.options.delete(name);
    else {
      const isOn = shell.options.has(name);
      if (!isOn && names.length > 0) status = 1;
      const again = flags.includes('o') ? `set ${isOn ? '-' : '+'}o` : `shopt -${isOn ? 's' : 'u'}`;
      if (flags.includes('p')) yield* shell.print(`${again} ${name}\n`);
      else if (!flags.includes('q')) yield* shell.print(`${name.padEnd(15)}\t${isOn ? 'on' : 'off'}\n`);
    }
  }
  return status;
}
