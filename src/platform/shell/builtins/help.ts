import type { Steps } from '../kernel/process.ts';
import { patternOf } from '../language/globbing.ts';
import { Failure, notModelled } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';
import { readArguments } from '../programs/tool.ts';
import { KEYWORDS } from './names.ts';

/** How bash's builtins are called; each line begins with the name. */
const SYNOPSES: readonly string[] = `. filename [arguments]
:
[ arg... ]
alias [-p] [name[=value] ... ]
bg [job_spec ...]
bind [-lpsvPSVX] [-m keymap] [-f filename] [-q name] [-u name] [-r keyseq] [-x keyseq:shell-command] [keyseq:readline-function or readline-command]
break [n]
builtin [shell-builtin [arg ...]]
caller [expr]
cd [-L|[-P [-e]] [-@]] [dir]
command [-pVv] command [arg ...]
compgen [-abcdefgjksuv] [-o option] [-A action] [-G globpat] [-W wordlist] [-F function] [-C command] [-X filterpat] [-P prefix] [-S suffix] [word]
complete [-abcdefgjksuv] [-pr] [-DEI] [-o option] [-A action] [-G globpat] [-W wordlist] [-F function] [-C command] [-X filterpat] [-P prefix] [-S suffix] [name ...]
compopt [-o|+o option] [-DEI] [name ...]
continue [n]
declare [-aAfFgiIlnrtux] [name[=value] ...] or declare -p [-aAfFilnrtux] [name ...]
dirs [-clpv] [+N] [-N]
disown [-h] [-ar] [jobspec ... | pid ...]
echo [-neE] [arg ...]
enable [-a] [-dnps] [-f filename] [name ...]
eval [arg ...]
exec [-cl] [-a name] [command [argument ...]] [redirection ...]
exit [n]
export [-fn] [name[=value] ...] or export -p
false
fc [-e ename] [-lnr] [first] [last] or fc -s [pat=rep] [command]
fg [job_spec]
getopts optstring name [arg ...]
hash [-lr] [-p pathname] [-dt] [name ...]
help [-dms] [pattern ...]
history [-c] [-d offset] [n] or history -anrw [filename] or history -ps arg [arg...]
jobs [-lnprs] [jobspec ...] or jobs -x command [args]
kill [-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]
let arg [arg ...]
local [option] name[=value] ...
logout [n]
mapfile [-d delim] [-n count] [-O origin] [-s count] [-t] [-u fd] [-C callback] [-c quantum] [array]
popd [-n] [+N | -N]
printf [-v var] format [arguments]
pushd [-n] [+N | -N | dir]
pwd [-LP]
read [-ers] [-a array] [-d delim] [-i text] [-n nchars] [-N nchars] [-p prompt] [-t timeout] [-u fd] [name ...]
readarray [-d delim] [-n count] [-O origin] [-s count] [-t] [-u fd] [-C callback] [-c quantum] [array]
readonly [-aAf] [name[=value] ...] or readonly -p
return [n]
set [-abefhkmnptuvxBCEHPT] [-o option-name] [--] [-] [arg ...]
shift [n]
shopt [-pqsu] [-o] [optname ...]
source filename [arguments]
suspend [-f]
test [expr]
times
trap [-lp] [[arg] signal_spec ...]
true
type [-afptP] name [name ...]
typeset [-aAfFgiIlnrtux] name[=value] ... or typeset -p [-aAfFilnrtux] [name ...]
ulimit [-SHabcdefiklmnpqrstuvxPRT] [limit]
umask [-p] [-S] [mode]
unalias [-a] name [name ...]
unset [-f] [-v] [-n] [name ...]
wait [-fn] [-p var] [id ...]`.split('\n');

const nameOf = (synopsis: string): string => synopsis.replace(/ .*/, '');

export function* help(shell: Shell, args: readonly string[]): Steps<number> {
  const { options, operands } = readArguments({ name: 'help', usage: '', letters: 'dms', wrong: 2 }, args);
  if (!options.has('s')) shell.notice('firedrill: help shows only how a builtin is called; bash(1) has the rest');
  if (operands.length === 0) {
    yield* shell.print(`${SYNOPSES.join('\n')}\n`);
    return 0;
  }
  const found = operands.flatMap((topic) => {
    const exact = SYNOPSES.find((line) => nameOf(line) === topic);
    if (exact === undefined && KEYWORDS.includes(topic)) throw notModelled(`the topic ${topic}`);
    return exact ?? SYNOPSES.filter((line) => patternOf(shell, `${topic}*`).test(nameOf(line)));
  });
  if (found.length === 0) throw new Failure(`no help topics match \`${operands.at(-1)}'.`);
  for (const line of found) yield* shell.print(`${nameOf(line)}: ${line}\n`);
  return 0;
}
