/** What a program learns about its user, its limits and its machine. None of it comes from the real ones. */
import { fail, ints, longs, readLong, struct, TIMEVAL, timeBytes, USER_ID, unsupported } from '../abi.ts';
import { DESCRIPTORS_MAX } from '../files/descriptors.ts';
import { ENDLESS_READ_BYTES } from '../files/plain-files.ts';
import { RESIDENT_BYTES, TICK_NS } from '../files/process-folder.ts';
import { KERNEL_RELEASE, MEMORY_BYTES } from '../host.ts';
import { checkedSignal } from '../tasks/signals.ts';
import type { Caller, Calls, Handler } from './call.ts';
import { processOf, USAGE_BYTES } from './processes.ts';
import { TIMER_SLACK_NS } from './time.ts';

const RLIMIT = { stack: 3, core: 4, files: 7, last: 15 };
const UNLIMITED = -1;
const USUAL_LIMITS = new Map([
  [RLIMIT.stack, longs(8 << 20, UNLIMITED)],
  [RLIMIT.core, longs(0, UNLIMITED)],
  [RLIMIT.files, longs(DESCRIPTORS_MAX, DESCRIPTORS_MAX)],
]);
const [PR_SET_PDEATHSIG, PR_SET_NAME, PR_GET_NAME] = [1, 15, 16];
/** The answers to the operations of `prctl` that change nothing in a simulation. */
const FIXED_ANSWERS = new Map([
  [3, 1], // PR_GET_DUMPABLE
  [4, 0], // PR_SET_DUMPABLE
  [8, 0], // PR_SET_KEEPCAPS
  [23, 0], // PR_CAPBSET_READ
  [27, 0], // PR_GET_SECUREBITS
  [29, 0], // PR_SET_TIMERSLACK
  [30, TIMER_SLACK_NS], // PR_GET_TIMERSLACK
  [38, 0], // PR_SET_NO_NEW_PRIVS
  [39, 1], // PR_GET_NO_NEW_PRIVS
  [41, 0], // PR_SET_THP_DISABLE
  [42, 0], // PR_GET_THP_DISABLE
  [47, 0], // PR_CAP_AMBIENT
  [0x5356_4d41, 0], // PR_SET_VMA
  [0x5961_6d61, 0], // PR_SET_PTRACER
]);

/** Only the limit on descriptors is enforced. */
function limit(caller: Caller, pid: number, resource: number, at: number, oldAt: number): number {
  const { limits, descriptors } = processOf(caller, pid);
  if (resource < 0 || resource > RLIMIT.last) fail('EINVAL');
  const before = limits.get(resource) ?? USUAL_LIMITS.get(resource) ?? longs(UNLIMITED, UNLIMITED);
  if (at !== 0) {
    const asked = caller.memory.read(at, 16);
    if (asked.readBigUInt64LE(0) > asked.readBigUInt64LE(8)) fail('EINVAL');
    if (asked.readBigUInt64LE(8) > before.readBigUInt64LE(8)) fail('EPERM');
    limits.set(resource, asked);
    if (resource === RLIMIT.files) descriptors.limit = readLong(asked, 0);
  }
  return caller.memory.writeIfAsked(oldAt, before);
}

function controlProcess({ thread, process, memory }: Caller, operation: number, argument: number): number {
  if (operation === PR_SET_NAME) thread.name = memory.peek(argument, 15).toString().split('\0')[0]!;
  else if (operation === PR_GET_NAME) memory.write(argument, struct(16, Buffer.from(thread.name)));
  else if (operation === PR_SET_PDEATHSIG) process.parentDeathSignal = checkedSignal(argument);
  else return FIXED_ANSWERS.get(operation) ?? unsupported(`prctl with the operation ${operation}`, 'EINVAL');
  return 0;
}

function describeSystem({ host, memory }: Caller, at: number): number {
  const fields = ['Linux', host.surroundings.machine.name, KERNEL_RELEASE, '#1 SMP', 'x86_64', '(none)'];
  return memory.write(at, Buffer.concat(fields.map((field) => struct(65, Buffer.from(field.slice(0, 64))))));
}

function describeLoad({ host, memory }: Caller, at: number): number {
  const uptime = Math.floor(host.clock.nowNs / 1e9);
  return memory.write(
    at,
    longs(uptime, 0, 0, 0, MEMORY_BYTES, MEMORY_BYTES / 2, 0, 0, 0, 0, host.threads.size, 0, 0, 1),
  );
}

function usage({ process, memory }: Caller, who: number, at: number): number {
  return memory.write(
    at,
    struct(USAGE_BYTES, timeBytes(who < 0 ? 0 : process.usedNs, TIMEVAL), longs(0, 0, RESIDENT_BYTES / 1_024)),
  );
}

function ticks({ host, process, memory }: Caller, at: number): number {
  memory.writeIfAsked(at, longs(Math.floor(process.usedNs / TICK_NS), 0, 0, 0));
  return Math.floor(host.clock.nowNs / TICK_NS);
}

function listCores({ process, memory }: Caller, _pid: number, size: number, at: number): number {
  return size < 8 ? fail('EINVAL') : memory.scatter([[at, 8]], longs(2 ** process.job.cores - 1));
}

function setUmask({ process }: Caller, mask: number): number {
  const before = process.umask;
  process.umask = mask & 0o777;
  return before;
}

function setNiceness({ process }: Caller, _kind: number, _who: number, niceness: number): number {
  process.niceness = niceness < process.niceness ? fail('EACCES') : Math.min(19, niceness);
  return 0;
}

function randomBytes({ host, memory }: Caller, at: number, length: number): number {
  return length < 0
    ? fail('EINVAL')
    : memory.scatter([[at, length]], host.randomBytes(Math.min(length, ENDLESS_READ_BYTES)));
}

/** A user who is not root can only stay who they are. */
const setIds = (count: number): Calls[string] => [
  'i'.repeat(count),
  (_caller, ...ids) => (ids.slice(0, count).every((id) => id === -1 || id === USER_ID) ? 0 : fail('EPERM')),
];

const fillWith =
  (value: number): Handler =>
  ({ memory }, ...addresses) => {
    for (const at of addresses) memory.writeIfAsked(at, ints(value));
    return 0;
  };

export const IDENTITY_CALLS: Calls = {
  getuid: ['', () => USER_ID],
  geteuid: ['', () => USER_ID],
  getgid: ['', () => USER_ID],
  getegid: ['', () => USER_ID],
  getresuid: ['ppp', fillWith(USER_ID)],
  getresgid: ['ppp', fillWith(USER_ID)],
  getgroups: ['ip', () => 0],
  setgroups: ['ip', () => fail('EPERM')],
  setuid: setIds(1),
  setgid: setIds(1),
  setreuid: setIds(2),
  setregid: setIds(2),
  setresuid: setIds(3),
  setresgid: setIds(3),
  capget: ['pp', ({ memory }, _headerAt, at) => memory.writeIfAsked(at, Buffer.alloc(24))],
  umask: ['x', setUmask],
  getrlimit: ['ip', (caller, resource, at) => limit(caller, 0, resource, 0, at)],
  setrlimit: ['ip', (caller, resource, at) => limit(caller, 0, resource, at, 0)],
  prlimit64: ['iipp', limit],
  prctl: ['ip', controlProcess],
  uname: ['p', describeSystem],
  sysinfo: ['p', describeLoad],
  getrusage: ['ip', usage],
  times: ['p', ticks],
  getrandom: ['onx', randomBytes],
  getcpu: ['pp', fillWith(0)],
  sched_getaffinity: ['iip', listCores],
  // The seed alone chooses the next thread, so priorities and affinities are accepted and have no effect.
  sched_setaffinity: ['iip', () => 0],
  getpriority: ['ii', ({ process }) => 20 - process.niceness],
  setpriority: ['iii', setNiceness],
  sched_getscheduler: ['i', () => 0],
  sched_setscheduler: ['iip', () => 0],
  sched_getparam: ['ip', ({ memory }, _pid, at) => memory.write(at, ints(0))],
  sched_setparam: ['ip', () => 0],
  sched_get_priority_min: ['i', (_caller, policy) => (policy === 1 || policy === 2 ? 1 : 0)],
  sched_get_priority_max: ['i', (_caller, policy) => (policy === 1 || policy === 2 ? 99 : 0)],
  ioprio_set: ['iii', () => 0],
};
