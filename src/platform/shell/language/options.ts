import { compareText } from '../../../sim/byte-strings.ts';
import { notModelled } from './leave.ts';

const words = (text: string): readonly string[] => text.split(/\s+/);

/** Options of `set` by letter, in the order of `$-`. */
export const SET_LETTERS: ReadonlyMap<string, string> = new Map(
  words(`a:allexport b:notify e:errexit f:noglob h:hashall k:keyword m:monitor n:noexec p:privileged t:onecmd u:nounset
    v:verbose x:xtrace B:braceexpand C:noclobber E:errtrace H:histexpand P:physical T:functrace`).map((pair) => [
    pair.charAt(0),
    pair.slice(2),
  ]),
);

export const SET_NAMES: readonly string[] = [
  ...SET_LETTERS.values(),
  ...words('emacs history ignoreeof interactive-comments nolog pipefail posix vi'),
].sort(compareText);

/** Most of them say nothing to a script. */
export const SHOPT_NAMES = words(`autocd assoc_expand_once cdable_vars cdspell checkhash checkjobs checkwinsize cmdhist
  compat31 compat32 compat40 compat41 compat42 compat43 compat44 complete_fullquote direxpand dirspell dotglob execfail
  expand_aliases extdebug extglob extquote failglob force_fignore globasciiranges globskipdots globstar gnu_errfmt histappend
  histreedit histverify hostcomplete huponexit inherit_errexit interactive_comments lastpipe lithist localvar_inherit
  localvar_unset login_shell mailwarn no_empty_cmd_completion nocaseglob nocasematch noexpand_translation nullglob
  patsub_replacement progcomp progcomp_alias promptvars restricted_shell shift_verbose sourcepath varredir_close xpg_echo`);

/** A shell keeps these as `no-NAME` once they are off, so that a subshell has little to copy. */
const ON_AT_FIRST = words(`braceexpand checkwinsize cmdhist complete_fullquote extquote force_fignore globasciiranges
  globskipdots hashall hostcomplete interactive-comments interactive_comments patsub_replacement progcomp promptvars sourcepath`);

/** They would change what a script does, and do not here. */
const LACKING = /^(?:keyword|onecmd|cdable_vars|compat\d+|localvar_\w+|varredir_close)$/;

export function isOn(options: ReadonlySet<string>, name: string): boolean {
  return ON_AT_FIRST.includes(name) ? !options.has(`no-${name}`) : options.has(name);
}

export function turn(options: Set<string>, name: string, on: boolean): void {
  if (on && LACKING.test(name)) throw notModelled(`option ${name}`);
  const [key, isKept] = ON_AT_FIRST.includes(name) ? [`no-${name}`, !on] : [name, on];
  if (isKept) options.add(key);
  else options.delete(key);
  if (name === 'posix' && on) options.add('inherit_errexit');
  if (on && (name === 'vi' || name === 'emacs')) options.delete(name === 'vi' ? 'emacs' : 'vi');
  if (name === 'extdebug') for (const implied of ['errtrace', 'functrace']) turn(options, implied, on);
}

const SPECIAL_BUILTINS = words('. : break continue eval exec exit export readonly return set shift source trap unset');

/** Whether POSIX's rules hold for a builtin: assignments before it stay, and its misuse ends the shell. */
export function isSpecial(options: ReadonlySet<string>, name: string): boolean {
  return (options.has('posix') || options.has('dash')) && SPECIAL_BUILTINS.includes(name);
}
