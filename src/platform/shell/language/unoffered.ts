import { parseScript, type Script } from '../syntax/parse.ts';
import type { SimpleCommand, WordPart } from '../syntax/tree.ts';
import { nodesOf, type SyntaxNode } from '../syntax/walk.ts';
import { Failure, lackingIn } from './leave.ts';
import type { Command, Inner, Shell } from './shell.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

export const UNOFFERED_BUILTINS = words(`alias bg bind enable fc fg history suspend times unalias`);
/** Of Debian's essential packages, in /usr/bin and /usr/sbin. Every host has them, so they are found and cannot run. */
export const ESSENTIAL_PROGRAMS = words(`b2sum base32 basenc chrt csplit diff3 dir dpkg dpkg-query factor findmnt
  fmt getconf getent getopt groups iconv last ldd link locale logname lsblk lscpu mknod mountpoint namei nsenter
  perl pr prlimit renice run-parts script sdiff sha224sum sha384sum shred stty su sum taskset tput tsort unlink
  unshare wall whereis who zdiff zless`);
export const ESSENTIAL_FOR_ROOT = words(`blkid blockdev chroot fsck fstrim mkfs runuser service`);
const OPTIONAL_PROGRAMS = words(`adduser apt-cache apt-get at chattr dig dos2unix e2fsck ed fdisk fio fuser
  gawk gdb getfacl git gpg groupadd halt hd hexdump host hostnamectl htop hwclock ifconfig ip iptables killall
  logrotate losetup lsattr lsb_release lsmod lsof mail make man modprobe mount nano netstat nft nslookup ntpdate
  parallel passwd patch pidstat pmap poweroff pstree pv python python3 route sar screen setfacl sftp shutdown
  ssh-keygen ssh-keyscan strace swapoff swapon sysctl systemd-analyze systemd-cat systemd-run tc telnet time
  timedatectl tmux tracepath traceroute tune2fs ufw umount unxz unzip userdel usermod vi vim w wget xxd xz xzcat zip
  zstd`);

/** Builtins of bash and programs of a Debian server that are not offered: their names are no slips of a runbook. */
export const UNOFFERED_COMMANDS: ReadonlySet<string> = new Set([
  ...UNOFFERED_BUILTINS,
  ...ESSENTIAL_PROGRAMS,
  ...ESSENTIAL_FOR_ROOT,
  ...OPTIONAL_PROGRAMS,
]);

/** Variables with a meaning to bash that they do not have here. */
const VARIABLES = words(
  'BASH_ALIASES BASH_ARGC BASH_ARGV BASH_ARGV0 BASH_CMDS BASH_COMPAT BASH_ENV BASH_EXECUTION_STRING EXECIGNORE HISTCMD',
);

/** What bash has and dash, the `sh` of Debian, has not. */
const BASH_BUILTINS = words('declare disown let mapfile popd pushd readarray shopt source typeset');
const BASH_VARIABLES = words('BASH_SOURCE EPOCHSECONDS EUID FUNCNAME HOSTNAME PIPESTATUS RANDOM SECONDS UID');
const BASH_OPERATIONS = words('case keys names replace slice transform');

export interface Refusal {
  readonly line: number;
  readonly what: string;
}

/** Stands for a part of a word that is known only when it runs. */
const COMPUTED = '\ufffc';
/** Of commands within commands. What is deeper is refused when it runs. */
const DEPTH_MAX = 8;

interface Scope {
  readonly shell: Shell;
  /** Functions that the scripts around define. */
  readonly own: readonly string[];
  readonly isDash: boolean;
  readonly depth: number;
}

/** A command whose written-out arguments `read` looks at before a script runs. It throws `notModelled`, and does nothing. */
export function foreseen(command: Command, read: (args: readonly string[], shell: Shell) => unknown): Command {
  const copy: Command = (shell, args) => command(shell, args);
  const lacking = (args: readonly string[], shell: Shell): string | null => lackingIn(() => read(args, shell));
  return Object.assign(copy, command, { lacking });
}

/** The first thing in a script that is not offered, as far as its text shows; what is computed is refused when it runs. */
export function refusalOf(shell: Shell, script: Script): Refusal | null {
  return ofScript({ shell, own: [], isDash: shell.options.has('dash'), depth: 0 }, script);
}

function ofScript(outer: Scope, { statements, problem }: Script): Refusal | null {
  const nodes = nodesOf(statements);
  const own = [...outer.own, ...nodes.flatMap(([node]) => (node.kind === 'function' ? [node.name] : []))];
  for (const [node, line] of nodes) {
    // Commands that the outer script puts into this one may define what follows.
    if (node.kind === 'simple' && node.words[0]?.kind === 'word' && node.words[0].plain === COMPUTED) return null;
    const refusal = node.kind === 'simple' ? ofCommand({ ...outer, own }, node) : null;
    if (refusal !== null) return { line: line + refusal.line - 1, what: refusal.what };
    const what = ofSyntax(node);
    if (what !== null) return { line, what };
    const ofBash = outer.isDash ? beyondDash(node) : null;
    if (ofBash !== null) return { line, what: `${ofBash} in sh, which is dash and not bash,` };
  }
  return problem?.unoffered === true ? { line: problem.line, what: problem.message } : null;
}

function ofSyntax(node: SyntaxNode): string | null {
  if (node.kind !== 'parameter' && node.kind !== 'assignment') return null;
  return VARIABLES.has(node.name) ? `the variable ${node.name}` : null;
}

function textOf(parts: readonly WordPart[]): string {
  const texts = parts.map((part) => {
    if (part.kind === 'literal') return part.text;
    if (part.kind === 'text') return part.text.replace(/[*?[]/g, COMPUTED);
    return part.kind === 'quoted' ? textOf(part.parts) : COMPUTED;
  });
  return texts.join('');
}

/** Its line is counted from that of the command. */
function ofCommand(scope: Scope, command: SimpleCommand): Refusal | null {
  const texts = command.words.map((each) => (each.kind === 'word' ? (each.plain ?? textOf(each.parts)) : COMPUTED));
  const document = command.redirections.findLast(({ operator, descriptor }) => operator === '<<' && !descriptor);
  return ofWords(scope, texts, document === undefined ? '' : `\n${textOf(document.target.parts)}`);
}

function ofWords(scope: Scope, [path = '', ...args]: readonly string[], input: string): Refusal | null {
  const name = path.replace(/^(?:\/usr)?\/s?bin\//, '');
  const { shell, own, depth } = scope;
  const { builtins, programs, memo } = shell.host;
  if (own.includes(name) || shell.functions.has(name) || depth > DEPTH_MAX) return null;
  const known = builtins.get(name) ?? programs.get(name);
  if (known === undefined) return UNOFFERED_COMMANDS.has(name) ? { line: 1, what: name } : null;
  const lacking = lackingOf(known, args, shell);
  if (lacking !== null) return { line: 1, what: `${name}: ${lacking}` };
  const inner = innerOf(known, args, input);
  if (inner === undefined) return null;
  if ('words' in inner) return ofWords({ ...scope, depth: depth + 1 }, inner.words, input);
  const script = memo.get('script', inner.text, () => parseScript(inner.text));
  return ofScript({ ...scope, depth: depth + 1, isDash: inner.isDash === true }, script);
}

function lackingOf({ lacking }: Command, args: readonly string[], shell: Shell): string | null {
  if (lacking === undefined) return null;
  const end = args.findIndex((word) => word.includes(COMPUTED));
  if (end < 0) return lacking(args, shell);
  // A 1 passes for a name, a number and a pattern. What is said of it, or of any value, may not hold of the real word.
  const behind = lacking(
    args.map((word) => word.replaceAll(COMPUTED, '1')),
    shell,
  );
  return lacking(args.slice(0, end), shell) ?? (/^(?:option '?)?-[^1 ]+$/.test(behind ?? '') ? behind : null);
}

/** The first thing in a script that only bash has. */
export function bashismOf({ statements }: Script): string | null {
  return (
    nodesOf(statements)
      .map(([node]) => beyondDash(node))
      .find((what) => what !== null) ?? null
  );
}

function innerOf(command: Command, args: readonly string[], input: string): Inner | undefined {
  try {
    return command.runs?.(args, input);
  } catch (error) {
    // A wrong call is told when its turn comes.
    if (error instanceof Failure) return undefined;
    throw error;
  }
}

function beyondDash(node: SyntaxNode): string | null {
  const redirections = 'redirections' in node ? node.redirections : [];
  const redirection = redirections.find(({ operator }) => operator === '<<<' || operator.startsWith('&'));
  if (redirection !== undefined) return redirection.operator;
  if (redirections.some(({ descriptor, variable }) => (descriptor ?? 0) > 9 || variable !== null))
    return 'a descriptor above 9';
  switch (node.kind) {
    case 'condition':
      return '[[';
    case 'arithmetic':
    case 'counting':
      return 'line' in node
        ? '(('
        : (/\*\*|\+\+|--/.exec(node.expression.parts.map((part) => ('text' in part ? part.text : ' ')).join(''))?.[0] ??
            null);
    case 'function':
      return node.hasKeyword ? 'function' : null;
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
      if ([...node.assignments, ...node.words].some(({ source }) => /^(\w+=)?\$'/.test(source ?? ''))) return "$'...'";
      if (name === 'set' && args.includes('pipefail')) return 'pipefail';
      if ((name === '[' || name === 'test') && args.includes('==')) return '==';
      return BASH_BUILTINS.has(name) ? name : null;
    }
    default:
      return null;
  }
}
