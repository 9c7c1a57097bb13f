/** Every system call is simulated, harmless or refused. docs/reference/system-calls.md is generated from this table. */

import { unsupported } from '../abi.ts';
import { CALL_NUMBERS } from '../tracing/call-names.ts';
import { HARMLESS_CALLS } from '../tracing/filter.ts';
import { REGISTER, type Tracee } from '../tracing/tracee.ts';
import { ASYNCHRONOUS_CALLS } from './asynchronous.ts';
import { ATTRIBUTE_CALLS } from './attributes.ts';
import type { Calls, Handler } from './call.ts';
import { DESCRIPTOR_CALLS } from './descriptors.ts';
import { DURABILITY_CALLS } from './durability.ts';
import { IDENTITY_CALLS } from './identity.ts';
import { INOTIFY_CALLS } from './inotify.ts';
import { LIMIT_CALLS } from './limits.ts';
import { MEMORY_CALLS } from './memory.ts';
import { MESSAGE_CALLS } from './messages.ts';
import { NAME_CALLS } from './names.ts';
import { PROCESS_CALLS } from './processes.ts';
import { READINESS_CALLS } from './readiness.ts';
import { RING_CALLS, RING_TURNED_OFF } from './ring.ts';
import { SIGNAL_CALLS } from './signals.ts';
import { SOCKET_CALLS } from './sockets.ts';
import { SPLICE_CALLS } from './splice.ts';
import { THREAD_CALLS } from './threads.ts';
import { TIME_CALLS } from './time.ts';
import { TRANSFER_CALLS } from './transfer.ts';
import { USER_CALLS } from './users.ts';

const SIMULATED: Calls = {
  ...TRANSFER_CALLS,
  ...SPLICE_CALLS,
  ...INOTIFY_CALLS,
  ...DESCRIPTOR_CALLS,
  ...NAME_CALLS,
  ...ATTRIBUTE_CALLS,
  ...DURABILITY_CALLS,
  ...ASYNCHRONOUS_CALLS,
  ...RING_CALLS,
  ...MEMORY_CALLS,
  ...READINESS_CALLS,
  ...SOCKET_CALLS,
  ...MESSAGE_CALLS,
  ...TIME_CALLS,
  ...SIGNAL_CALLS,
  ...THREAD_CALLS,
  ...PROCESS_CALLS,
  ...IDENTITY_CALLS,
  ...LIMIT_CALLS,
  ...USER_CALLS,
};

/**
 * Many real machines lack these, so runtimes try them and do without. They are reported only if a program seems to have
 * died for want of them.
 */
export const PROBED: readonly string[] = [
  ...['clone3', 'rseq', 'pidfd_open', 'get_mempolicy', 'pkey_alloc'].map((name) => `the system call ${name}`),
  'Multipath TCP',
  'a socket for NETLINK_SOCK_DIAG',
  'O_TMPFILE',
  RING_TURNED_OFF,
];

export interface SystemCall {
  readonly name: string;
  readonly treatment: 'simulated' | 'harmless' | 'refused';
  readonly kinds: string;
  /** For each argument, whether it has only 32 bits. */
  readonly isInt: readonly boolean[];
  readonly takesDescriptor: boolean;
  readonly handler: Handler;
}

function rowOf(name: string): SystemCall {
  const [kinds, handler] = SIMULATED[name] ?? ['', () => unsupported(`the system call ${name}`)];
  const treatment = HARMLESS_CALLS.includes(name) ? 'harmless' : name in SIMULATED ? 'simulated' : 'refused';
  const isInt = [...kinds].map((kind) => 'fix'.includes(kind));
  return { name, treatment, kinds, isInt, takesDescriptor: kinds[0] === 'f', handler };
}

/** @public */
export const SYSTEM_CALLS: ReadonlyMap<number, SystemCall> = new Map(
  [...CALL_NUMBERS].map(([name, number]) => [number, rowOf(name)]),
);

/** Each stop asks several times, and an array answers sooner than a map. */
const BY_NUMBER = Array.from({ length: Math.max(...SYSTEM_CALLS.keys()) + 1 }, (_, number) => SYSTEM_CALLS.get(number));

export const systemCall = (number: number): SystemCall => BY_NUMBER[number] ?? rowOf(`${number}`);

export const ARGUMENTS = [REGISTER.rdi, REGISTER.rsi, REGISTER.rdx, REGISTER.r10, REGISTER.r8, REGISTER.r9];

export function argumentOf(tracee: Tracee, { isInt }: SystemCall, index: number): number {
  if (index >= isInt.length) return 0;
  return isInt[index] ? tracee.getInt(ARGUMENTS[index]!) : tracee.get(ARGUMENTS[index]!);
}
