/** What a program learns about itself and its machine. None of it comes from the real one. */

import { fail, ints, longBytes, padded, unsupported } from '../abi.ts';
import { constantName } from '../constant-names.ts';
import { ENDLESS_READ_BYTES } from '../files/plain-files.ts';
import { RESIDENT_BYTES, TICK_NS } from '../files/process-folder.ts';
import { KERNEL_RELEASE, MEMORY_BYTES } from '../host.ts';
import { TIMER_SLACK_NS } from '../lateness.ts';
import { array, chars, int, long, struct, u16 } from '../struct.ts';
import { LAST_CAPABILITY, ROOT_CAPABILITIES } from '../tasks/credentials.ts';
import { checkedSignal } from '../tasks/signals.ts';
import type { Caller, Calls, Handler } from './call.ts';
import { RUSAGE } from './processes.ts';

// biome-ignore format: a table
const UTSNAME = struct({
  sysname: chars(65), nodename: chars(65), release: chars(65), version: chars(65), machine: chars(65),
  domainname: chars(65),
});
// biome-ignore format: a table
const SYSINFO = struct({
  uptime: long, loads: array(long, 3), totalram: long, freeram: long, sharedram: long, bufferram: long,
  totalswap: long, freeswap: long, procs: u16, totalhigh: long, freehigh: long, mem_unit: int,
});
const TMS = struct({ tms_utime: long, tms_stime: long, tms_cutime: long, tms_cstime: long });
const [SCHED_OTHER, SCHED_FIFO, SCHED_RR] = [0, 1, 2];
const TASK_COMM_LEN = 16;
const [PR_SET_PDEATHSIG, PR_SET_NAME, PR_GET_NAME] = [1, 15, 16];
const PR_SET_KEEPCAPS = 8;
const PR_CAPBSET_READ = 23;
const PR_SET_CHILD_SUBREAPER = 36;
const PR_GET_CHILD_SUBREAPER = 37;
/** The answers to the operations of `prctl` that change nothing in a simulation. */
const FIXED_ANSWERS = new Map([
  [3, 1], // PR_GET_DUMPABLE
  [4, 0], // PR_SET_DUMPABLE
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

function prctl({ thread, process, memory }: Caller, operation: number, argument: number): number {
  if (operation === PR_SET_NAME)
    thread.name = memory
      .peek(argument, TASK_COMM_LEN - 1)
      .toString()
      .split('\0')[0]!;
  else if (operation === PR_GET_NAME) memory.write(argument, padded(TASK_COMM_LEN, Buffer.from(thread.name)));
  else if (operation === PR_SET_PDEATHSIG) process.parentDeathSignal = checkedSignal(argument);
  else if (operation === PR_SET_KEEPCAPS) process.credentials.keepsCapabilities = argument !== 0;
  else if (operation === PR_SET_CHILD_SUBREAPER) process.isSubreaper = argument !== 0;
  else if (operation === PR_GET_CHILD_SUBREAPER) memory.write(argument, ints(Number(process.isSubreaper)));
  else if (operation === PR_CAPBSET_READ)
    return argument > LAST_CAPABILITY ? fail('EINVAL') : Math.floor(ROOT_CAPABILITIES / 2 ** argument) % 2;
  else return FIXED_ANSWERS.get(operation) ?? unsupported(`prctl with ${constantName('PR_', operation)}`, 'EINVAL');
  return 0;
}

function uname({ process, memory }: Caller, at: number): number {
  const bytes = UTSNAME.encode({
    sysname: 'Linux',
    nodename: process.job.hostname,
    release: KERNEL_RELEASE,
    version: '#1 SMP',
    machine: 'x86_64',
    domainname: '(none)',
  });
  return memory.write(at, bytes);
}

function sysinfo({ host, memory }: Caller, at: number): number {
  const bytes = SYSINFO.encode({
    uptime: Math.floor(host.clock.nowNs / 1e9),
    totalram: MEMORY_BYTES,
    freeram: MEMORY_BYTES / 2,
    procs: host.threads.size,
    mem_unit: 1,
  });
  return memory.write(at, bytes);
}

function getrusage({ process, memory }: Caller, who: number, at: number): number {
  return memory.write(at, RUSAGE.encode({ ru_utime: who < 0 ? 0 : process.usedNs, ru_maxrss: RESIDENT_BYTES / 1_024 }));
}

function times({ host, process, memory }: Caller, at: number): number {
  memory.writeIfAsked(at, TMS.encode({ tms_utime: Math.floor(process.usedNs / TICK_NS) }));
  return Math.floor(host.clock.nowNs / TICK_NS);
}

function sched_getaffinity({ process, memory }: Caller, _pid: number, size: number, at: number): number {
  return size < 8 ? fail('EINVAL') : memory.scatter([[at, 8]], longBytes(2 ** process.job.cores - 1));
}

function umask({ process }: Caller, mask: number): number {
  const before = process.umask;
  process.umask = mask & 0o777;
  return before;
}

function setpriority({ process }: Caller, _kind: number, _who: number, niceness: number): number {
  process.niceness = niceness < process.niceness ? fail('EACCES') : Math.min(19, niceness);
  return 0;
}

function getrandom({ host, memory }: Caller, at: number, length: number): number {
  return length < 0
    ? fail('EINVAL')
    : memory.scatter([[at, length]], host.randomBytes(Math.min(length, ENDLESS_READ_BYTES)));
}

const fillWith =
  (value: number): Handler =>
  ({ memory }, ...addresses) => {
    for (const at of addresses) memory.writeIfAsked(at, ints(value));
    return 0;
  };

export const IDENTITY_CALLS: Calls = {
  umask: ['x', umask],
  prctl: ['ip', prctl],
  uname: ['p', uname],
  sysinfo: ['p', sysinfo],
  getrusage: ['ip', getrusage],
  times: ['p', times],
  getrandom: ['onx', getrandom],
  getcpu: ['pp', fillWith(0)],
  sched_getaffinity: ['iip', sched_getaffinity],
  // The seed alone chooses the next thread, so priorities and affinities are accepted and have no effect.
  sched_setaffinity: ['iip', () => 0],
  getpriority: ['ii', ({ process }) => 20 - process.niceness],
  setpriority: ['iii', setpriority],
  sched_getscheduler: ['i', () => SCHED_OTHER],
  sched_setscheduler: ['iip', () => 0],
  sched_getparam: ['ip', ({ memory }, _pid, at) => memory.write(at, ints(0))],
  sched_setparam: ['ip', () => 0],
  sched_get_priority_min: ['i', (_caller, policy) => (policy === SCHED_FIFO || policy === SCHED_RR ? 1 : 0)],
  sched_get_priority_max: ['i', (_caller, policy) => (policy === SCHED_FIFO || policy === SCHED_RR ? 99 : 0)],
  ioprio_set: ['iii', () => 0],
};
