import { FIXED_SETTINGS } from './config.ts';
import { withStrings } from './resp.ts';

/** What firedrill needs to know about commands. Everything else is the real server's business. */

export interface Command {
  /** In upper case. */
  readonly name: string;
  /** All words as latin1, the name included. */
  readonly words: readonly string[];
  /** The user's file and line, while a run is recorded. */
  readonly site: string;
  /** The true time at which it arrived. */
  readonly sentUs?: number;
}

const upper = (word: string | undefined): string => word?.toUpperCase() ?? '';

/** Faults hit each class of commands equally often. Scripts differ as much as commands do, so each is a class. */
export function classOf({ name, words }: Command): string {
  const label = name.startsWith('EVALSHA') ? `${name} ${words[1]?.slice(0, 8)}` : name;
  return /^[\w .-]{1,40}$/.test(label) ? label : 'an unknown command';
}

/** After these commands, replies no longer follow commands one by one. */
export function endsConversation({ name, words }: Command): boolean {
  return isReplicaRequest(name) || name === 'MONITOR' || (name === 'CLIENT' && upper(words[1]) === 'REPLY');
}

export const isReplicaRequest = (name: string): boolean => name === 'PSYNC' || name === 'SYNC';

/** With these settings, the server's timers have effects that clients see without asking. */
export const TIMED_SETTINGS = /^(notify-keyspace-events|timeout|client-output-buffer-limit)$/i;
/** When a program changes these, firedrill no longer knows when the server has work to do. */
const SCHEDULE_SETTINGS = /^(hz|save|appendonly|appendfsync)$/i;

export function needsTimers({ name, words }: Command): boolean {
  if (name === 'CONFIG')
    return upper(words[1]) === 'SET' && words.some((word) => TIMED_SETTINGS.test(word) || SCHEDULE_SETTINGS.test(word));
  if (name === 'CLIENT') return upper(words[1]) === 'TRACKING';
  return isReplicaRequest(name) || ['REPLICAOF', 'SLAVEOF', 'FAILOVER', 'BGSAVE', 'BGREWRITEAOF'].includes(name);
}

/** Whether the user's code sets up passwords, which must then be checked. */
export function setsPasswords({ name, words }: Command): boolean {
  if (name === 'ACL') return upper(words[1]) === 'SETUSER';
  return name === 'CONFIG' && upper(words[1]) === 'SET' && words.some((word) => upper(word) === 'REQUIREPASS');
}

/** The same login as the user `default`, who takes any password. It is null for any other command. */
export function asDefaultUser({ name, words }: Command): string[] | null {
  if (name === 'AUTH' && (words.length === 2 || words.length === 3)) return ['AUTH', 'default', words.at(-1)!];
  const at = name === 'HELLO' ? words.findIndex((word) => upper(word) === 'AUTH') : -1;
  return at > 0 && at + 2 < words.length ? words.with(at + 1, 'default') : null;
}

const ALLOCATOR_REPORTS = 'STATS|DOCTOR|MALLOC-STATS';
const ALLOCATOR_REPORT = new RegExp(`^(${ALLOCATOR_REPORTS})$`);
/** A script cannot be shown a cleaned reply, so it may not ask for the sections of INFO that have the allocator's figures. */
const ALLOCATOR_IN_SCRIPT = new RegExp(
  String.raw`call\s*\(\s*['"](?:(INFO)['"]\s*(?:\)|,[^)]*['"](?:memory|all|everything|default)['"])|(MEMORY)['"]\s*,\s*['"](${ALLOCATOR_REPORTS})['"])`,
  'i',
);

/** The Lua source that a command carries, if any. */
export function scriptIn({ name, words }: Command): string | undefined {
  if (name === 'EVAL' || name === 'EVAL_RO') return words[1];
  return (name === 'SCRIPT' || name === 'FUNCTION') && upper(words[1]) === 'LOAD' ? words.at(-1) : undefined;
}

/** The name of what a command does that is not simulated, or ''. */
export function unsupportedIn(command: Command): string {
  const { name, words } = command;
  const script = scriptIn(command);
  if (script !== undefined) return unsupportedInScript(script);
  if (name === 'MEMORY') return ALLOCATOR_REPORT.test(upper(words[1])) ? `MEMORY ${upper(words[1])}` : '';
  if (name !== 'CONFIG' || upper(words[1]) !== 'SET') return '';
  const fixed = words.find((word, at) => at >= 2 && at % 2 === 0 && FIXED_SETTINGS.test(word));
  return fixed === undefined ? '' : `CONFIG SET ${fixed}`;
}

function unsupportedInScript(source: string): string {
  // It gives an address in memory, which is random in builds whose Lua uses the C library's allocator.
  if (/tostring\s*\(?\s*\{/.test(source)) return 'tostring of a table inside a script';
  const found = ALLOCATOR_IN_SCRIPT.exec(source);
  if (found === null) return '';
  return `${found[1] ? 'INFO memory' : `MEMORY ${upper(found[3])}`} inside a script`;
}

const MACHINE_FIGURES = /^((?:allocator|rss_overhead)_\w+|total_net_output_bytes|instantaneous_output_kbps):.*/gm;
const WITH_MACHINE_FIGURES = /# Memory\r\nused_memory:|# Stats\r\ntotal_connections_received:/;

/**
 * The allocator's own figures depend on the machine, for example on its number of processors. They are shown as 0. So are
 * the counts of bytes sent, because the server has counted the real digits of those figures.
 */
export function withoutAllocatorFigures({ name }: Command, reply: string): string {
  if ((name !== 'INFO' && name !== 'EXEC') || !WITH_MACHINE_FIGURES.test(reply)) return reply;
  return withStrings(reply, (text) => (WITH_MACHINE_FIGURES.test(text) ? text.replace(MACHINE_FIGURES, '$1:0') : text));
}
