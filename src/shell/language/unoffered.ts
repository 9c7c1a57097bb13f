import type { Script } from '../syntax/parse.ts';
import type { SimpleCommand } from '../syntax/tree.ts';
import { nodesOf, type SyntaxNode } from '../syntax/walk.ts';
import type { Shell } from './shell.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Builtins of bash and programs of a Debian server that are not offered: their names are no slips of a runbook. */
export const UNOFFERED_COMMANDS = words(`alias bg bind caller compgen complete compopt enable fc fg help history suspend
  times unalias apt-get b2sum base32 bunzip2 bzip2 chroot csplit dig dpkg factor fallocate findmnt fmt fsck fuser gawk
  getconf getent git gpg groups hexdump host htop ip iptables killall last link logname logrotate lsblk lscpu lsof make man
  mount mountpoint nano netstat nslookup parallel patch perl pr python python3 renice runuser screen service sftp
  sha224sum sha384sum shred strace stty su sum sysctl taskset tc telnet time tmux tput traceroute tsort umount unlink unxz
  unzip useradd vi vim w wget who xxd xz zip zstd`);

/** Variables with a meaning to bash that they do not have here. */
const VARIABLES = words(`BASH_ALIASES BASH_ARGC BASH_ARGV BASH_CMDS BASH_ENV BASH_LINENO BASH_XTRACEFD BASHOPTS CDPATH
  DIRSTACK FUNCNEST GLOBIGNORE POSIXLY_CORRECT SHELLOPTS TMOUT`);

/** What bash has and dash, the `sh` of Debian, has not. */
const BASH_BUILTINS = words('declare disown let mapfile popd pushd readarray shopt source typeset');
const BASH_VARIABLES = words('BASH_SOURCE EPOCHSECONDS EUID FUNCNAME HOSTNAME PIPESTATUS RANDOM SECONDS UID');
const BASH_OPERATIONS = words('case keys names replace slice transform');

export interface Refusal {
  readonly line: number;
  readonly what: string;
}

/** The first thing in a script that is not offered, as far as its text shows; what is computed is refused when it runs. */
export function refusalOf(shell: Shell, { statements, problem }: Script): Refusal | null {
  const nodes = nodesOf(statements);
  const own = new Set(nodes.flatMap(([node]) => (node.kind === 'function' ? [node.name] : [])));
  for (const [node, line] of nodes) {
    const what = node.kind === 'simple' ? ofCommand(shell, node, own) : ofSyntax(node);
    if (what !== null) return { line, what };
    const ofBash = shell.options.has('dash') ? beyondDash(node) : null;
    if (ofBash !== null) return { line, what: `${ofBash} in sh, which is dash and not bash,` };
  }
  return problem?.unoffered === true ? { line: problem.line, what: problem.message } : null;
}

function ofSyntax(node: SyntaxNode): string | null {
  if (node.kind !== 'parameter' && node.kind !== 'assignment') return null;
  // Scripts empty CDPATH so that it has no effect.
  if (node.kind === 'assignment' && node.value.plain === '') return null;
  return VARIABLES.has(node.name) ? `the variable ${node.name}` : null;
}

/** The words of a command up to the first that is computed. */
function plainWords(command: SimpleCommand): string[] {
  const texts = command.words.map((each) => (each.kind === 'word' ? each.plain : null));
  return texts.slice(0, texts.includes(null) ? texts.indexOf(null) : undefined) as string[];
}

function ofCommand({ host, functions }: Shell, command: SimpleCommand, own: ReadonlySet<string>): string | null {
  const [name = '', ...args] = plainWords(command);
  if (own.has(name) || functions.has(name)) return null;
  const known = host.builtins.get(name) ?? host.programs.get(name);
  if (known === undefined) return UNOFFERED_COMMANDS.has(name) ? name : null;
  const lacking = known.lacking?.(args) ?? null;
  return lacking === null ? null : `${name}: ${lacking}`;
}

function beyondDash(node: SyntaxNode): string | null {
  const redirections = 'redirections' in node ? node.redirections : [];
  const redirection = redirections.find(({ operator }) => operator === '<<<' || operator.startsWith('&'));
  if (redirection !== undefined) return redirection.operator;
  switch (node.kind) {
    case 'condition':
      return '[[';
    case 'arithmetic':
    case 'counting':
      return 'line' in node ? '((' : null;
    case 'process':
      return '<( )';
    case 'braces':
      return '{a,b}';
    case 'assignment':
      return node.list !== null || node.subscript !== null || node.append ? `this assignment to ${node.name}` : null;
    case 'parameter': {
      const isOfBash = node.indirect || node.subscript !== null || BASH_OPERATIONS.has(node.operation?.kind ?? '');
      return isOfBash || BASH_VARIABLES.has(node.name) ? `this expansion of ${node.name}` : null;
    }
    case 'simple': {
      const [name = '', ...args] = node.words.map((each) => (each.kind === 'word' ? (each.plain ?? '') : ''));
      if (name === 'set' && args.includes('pipefail')) return 'pipefail';
      if ((name === '[' || name === 'test') && args.includes('==')) return '==';
      return BASH_BUILTINS.has(name) ? name : null;
    }
    default:
      return null;
  }
}
