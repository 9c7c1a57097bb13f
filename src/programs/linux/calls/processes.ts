/** Starting, ending and waiting for threads and processes. */

import { fail, ints, SIGNAL, TIMEVAL_NS, unsupported } from '../abi.ts';
import { flagNames } from '../constant-names.ts';
import { findExisting } from '../files/paths.ts';
import { long, pointer, struct } from '../struct.ts';
import { reportExitInHandler } from '../tasks/delivery.ts';
import { execute } from '../tasks/exec.ts';
import { addProcess, addThread, childrenOf, endProcess, endThread } from '../tasks/lifetime.ts';
import { CONTINUED, childSignal, SIGINFO } from '../tasks/signals.ts';
import type { Process } from '../tasks/tasks.ts';
import { REGISTER } from '../tracing/tracee.ts';
import type { SyscallResult } from '../waiting.ts';
import { type Caller, type Calls, NO_RESULT } from './call.ts';

// biome-ignore format: a table
const CLONE = {
  VM: 0x100, FS: 0x200, FILES: 0x400, SIGHAND: 0x800, VFORK: 0x4000, THREAD: 0x1_0000, SYSVSEM: 0x4_0000,
  SETTLS: 0x8_0000, PARENT_SETTID: 0x10_0000, CHILD_CLEARTID: 0x20_0000, DETACHED: 0x40_0000, CHILD_SETTID: 0x100_0000,
};
const OF_THREAD = CLONE.FS | CLONE.FILES | CLONE.SIGHAND | CLONE.THREAD;
const CSIGNAL = 0xff;
const KNOWN_FLAGS = Object.values(CLONE).reduce((all, flag) => all | flag, CSIGNAL);
const [WNOHANG, WSTOPPED, WEXITED, WCONTINUED, WNOWAIT] = [1, 2, 4, 8, 0x100_0000];
const [P_ALL, P_PID, P_PGID] = [0, 1, 2];
const MAX_ARG_STRLEN = 131_072;
export const RUSAGE = struct({ ru_utime: TIMEVAL_NS, ru_stime: TIMEVAL_NS, ru_maxrss: long }, 144);

function clone(
  caller: Caller,
  flags: number,
  stack = 0,
  parentTidAt = 0,
  childTidAt = 0,
  threadPointer = 0,
): SyscallResult {
  const { host, thread, process } = caller;
  const isThread = (flags & OF_THREAD) === OF_THREAD;
  if (flags & ~KNOWN_FLAGS || (!isThread && flags & OF_THREAD))
    unsupported(`clone with ${flagNames('CLONE_', flags & ~KNOWN_FLAGS || flags & OF_THREAD)}`, 'EINVAL');
  const tracee = thread.tracee.duplicate((flags & CLONE.VM) !== 0);
  const owner = isThread ? process : addProcess(host, process.job, process);
  const child = addThread(host, owner, tracee);
  owner.mappings = flags & CLONE.VM ? process.mappings : new Map(process.mappings);
  owner.breakpoints = flags & CLONE.VM ? process.breakpoints : process.breakpoints.copy();
  child.name = thread.name;
  child.blocked = thread.blocked;
  child.signalStack = isThread ? null : thread.signalStack;
  tracee.set(REGISTER.rax, 0);
  if (stack !== 0) tracee.set(REGISTER.rsp, stack);
  if (flags & CLONE.SETTLS) tracee.set(REGISTER.threadPointer, threadPointer);
  if (flags & CLONE.PARENT_SETTID) caller.memory.tryWrite(parentTidAt, ints(child.tid));
  if (flags & CLONE.CHILD_SETTID) tracee.memory.tryWrite(childTidAt, ints(child.tid));
  if (flags & CLONE.CHILD_CLEARTID) child.clearsAt = childTidAt;
  if (!(flags & CLONE.VFORK)) return child.tid;
  return { on: [process.childChanges], retry: () => (child.hasEnded ? child.tid : undefined), signals: 'wait' };
}

function wordsAt({ memory }: Caller, listAt: number): Buffer[] {
  const words: Buffer[] = [];
  for (let at = listAt; at !== 0 && memory.long(at) !== 0; at += pointer.size)
    words.push(memory.terminated(memory.long(at), MAX_ARG_STRLEN));
  return words;
}

function execve(caller: Caller, path: string, argvAt: number, envAt: number): number {
  const { host, process, thread } = caller;
  process.hasTriedExec = true;
  const next = execute(host, process, path, wordsAt(caller, argvAt), wordsAt(caller, envAt));
  next.blocked = thread.blocked;
  next.pending = thread.pending;
  return 0;
}

function execveat(caller: Caller, dirfd: number, pathAt: number, argvAt: number, envAt: number): number {
  const asked = caller.memory.text(pathAt);
  return execve(
    caller,
    asked === '' ? caller.descriptors.getAny(dirfd).name : findExisting(caller, asked, true, dirfd).path,
    argvAt,
    envAt,
  );
}

function exit({ host, thread, process }: Caller, code: number, endsAll: boolean): number {
  const status = (code & 0xff) << 8;
  if (endsAll || process.threads.size === 1) endProcess(host, process, status);
  else {
    host.strace.endThread(thread, status);
    endThread(host, thread);
  }
  return NO_RESULT;
}

/** `pid` chooses the children as for `waitpid`. */
function wait(
  { host, process }: Caller,
  pid: number,
  options: number,
  report: (pid: number, status: number) => number,
): SyscallResult {
  const isMeant = (child: Process): boolean =>
    pid === -1 || (pid > 0 ? child.pid === pid : child.group === (-pid || process.group));
  const kindOf = ({ hasEnded, unreported }: Process): number =>
    hasEnded ? WEXITED : unreported === CONTINUED ? WCONTINUED : WSTOPPED;
  const retry = (): number | undefined => {
    const children = childrenOf(host, process).filter(isMeant);
    const child = children.find((each) => each.unreported !== null && options & kindOf(each));
    if (children.length === 0) fail('ECHILD');
    if (child === undefined) return options & WNOHANG ? 0 : undefined;
    const status = child.unreported!;
    if (!(options & WNOWAIT)) {
      child.unreported = null;
      if (child.hasEnded) host.processes.delete(child.pid);
    }
    return report(child.pid, status);
  };
  return retry() ?? { on: [process.childChanges], retry, signals: 'restart' };
}

function wait4(caller: Caller, asked: number, statusAt: number, options: number, usageAt: number): SyscallResult {
  return wait(caller, asked, options | WEXITED, (pid, status) => {
    caller.memory.writeIfAsked(statusAt, ints(status));
    caller.memory.writeIfAsked(usageAt, RUSAGE.encode({}));
    return pid;
  });
}

function waitid(caller: Caller, idtype: number, id: number, infoAt: number, options: number): SyscallResult {
  const { memory } = caller;
  memory.writeIfAsked(infoAt, SIGINFO.encode({}));
  return wait(caller, { [P_ALL]: -1, [P_PID]: id, [P_PGID]: -id }[idtype] ?? fail('EINVAL'), options, (pid, status) =>
    memory.writeIfAsked(infoAt, childSignal(pid, status).info),
  );
}

/** 0 is the caller. */
export function processOf({ host, process }: Caller, pid: number): Process {
  return pid === 0 ? process : (host.processes.get(pid) ?? host.threads.get(pid)?.process ?? fail('ESRCH'));
}

function setpgid(caller: Caller, pid: number, group: number): number {
  const process = group < 0 ? fail('EINVAL') : processOf(caller, pid);
  if (process !== caller.process && process.hasExecuted) fail('EACCES');
  if (process.session === process.pid) fail('EPERM');
  process.group = group || process.pid;
  return 0;
}

function setsid({ process }: Caller): number {
  if (process.group === process.pid) fail('EPERM');
  process.session = process.group = process.pid;
  return process.pid;
}

function exit_group(caller: Caller, code: number): ReturnType<typeof exit> {
  reportExitInHandler(caller.thread);
  return exit(caller, code, true);
}

export const PROCESS_CALLS: Calls = {
  clone: ['xpppp', clone],
  fork: ['', (caller) => clone(caller, SIGNAL.SIGCHLD)],
  vfork: ['', (caller) => clone(caller, CLONE.VM | CLONE.VFORK | SIGNAL.SIGCHLD)],
  execve: ['spp', (caller, pathAt, argvAt, envAt) => execve(caller, caller.memory.text(pathAt), argvAt, envAt)],
  execveat: ['fsppx', execveat],
  exit: ['i', (caller, code) => exit(caller, code, false)],
  exit_group: ['i', exit_group],
  wait4: ['ipxp', wait4],
  waitid: ['iipx', waitid],
  getpid: ['', ({ process }) => process.pid],
  getppid: ['', ({ process }) => process.parentPid],
  getpgrp: ['', ({ process }) => process.group],
  getpgid: ['i', (caller, pid) => processOf(caller, pid).group],
  getsid: ['i', (caller, pid) => processOf(caller, pid).session],
  setpgid: ['ii', setpgid],
  setsid: ['', setsid],
};
