/** How threads, processes and jobs begin and end. */
import { LimitReached, SIGNAL } from '../abi.ts';
import type { LinuxHost } from '../host.ts';
import type { Tracee } from '../tracing/tracee.ts';
import type { Job } from './job.ts';
import { endOf } from './process-end.ts';
import { ACTION, IGNORE_HANDLER, SI, send, signalOf, tellParent } from './signals.ts';
import { INIT_PID, Process, Thread } from './tasks.ts';

const THREADS_MAX = 1_000;

export function addProcess(host: LinuxHost, job: Job, parent: Process | null, pid = host.nextPid()): Process {
  const process = new Process(pid, job, parent, host.clock.nowNs);
  host.processes.set(process.pid, process);
  process.descriptors.onClose = (file) => {
    for (const thread of process.threads) if (thread.file === file) process.descriptors.keepFor(thread, file);
    host.surroundings.files.locks.release(-process.pid, file.identity);
    host.unlocked.notify();
  };
  return process;
}

export function addThread(host: LinuxHost, process: Process, tracee: Tracee): Thread {
  const thread = new Thread(process.threads.size === 0 ? process.pid : host.nextPid(), process, tracee, host.enqueue);
  process.threads.add(thread);
  host.threads.set(thread.tid, thread);
  if (host.threads.size > THREADS_MAX) throw new LimitReached(`has more than ${THREADS_MAX} threads and processes`);
  for (const listener of host.onThread) listener(thread);
  thread.wake();
  return thread;
}

export function endThread(host: LinuxHost, thread: Thread): void {
  const { process } = thread;
  thread.hasEnded = true;
  thread.stopWaiting();
  if (process.job.isAlive) process.descriptors.releaseFor(thread);
  host.futexes.release(thread);
  thread.tracee.end();
  process.threads.delete(thread);
  host.threads.delete(thread.tid);
  // It may have been chosen to take a signal for the process.
  if (process.pending.length > 0) for (const other of process.threads) other.wake();
}

function stopRunning(host: LinuxHost, process: Process): void {
  process.hasEnded = true;
  for (const thread of process.threads) endThread(host, thread);
  for (const timer of process.timers.values()) timer.set(0);
}

/** The newest first, so that cancelling a request does not start the one that is linked behind it. */
export function cancelRequests({ requests }: Process): void {
  for (const request of [...requests].reverse()) request.close();
}

const processesOf = (host: LinuxHost, job: Job): Process[] =>
  [...host.processes.values()].filter((each) => each.job === job);

export const childrenOf = (host: LinuxHost, parent: Process): Process[] =>
  [...host.processes.values()].filter((each) => each.parent === parent);

function adopterAbove({ parent }: Process): Process | null {
  return parent === null || parent.isSubreaper || parent.pid === INIT_PID ? parent : adopterAbove(parent);
}

/** `status` is what `wait` reports. */
export function endProcess(host: LinuxHost, process: Process, status: number): void {
  const { job, parent } = process;
  const signal = status & 0x7f;
  host.strace.endProcess(process, status);
  if (status !== 0 && host.running?.process === process) host.onTrouble?.(host.running, signal, status >> 8);
  if (signal !== 0) job.fatalSignals.add(signal);
  const end = endOf(process, status, host.clock.nowNs);
  job.launch.onProcessEnd?.(end, host.running?.process === process);
  if (end.isFirst) {
    const leavesOthers = processesOf(host, job).some((each) => each !== process && !each.hasEnded);
    killJob(host, job);
    closeJob(host, job);
    job.launch.onEnd({ ...end, leavesOthers });
    return;
  }
  if (status !== 0) parent?.intake.inherit(process.intake);
  stopRunning(host, process);
  cancelRequests(process);
  process.descriptors.closeAll();
  for (const child of childrenOf(host, process)) {
    child.parent = adopterAbove(process);
    if (child.hasEnded && child.parent !== null) tellParent(child, child.unreported!);
    else if (child.hasEnded) host.processes.delete(child.pid);
    else if (child.parentDeathSignal !== 0) send(child, signalOf(child.parentDeathSignal, SI.USER, process.pid));
  }
  const action = parent?.actions.get(SIGNAL.SIGCHLD);
  if (parent === null || action?.handler === IGNORE_HANDLER || (action?.flags ?? 0) & ACTION.noZombies)
    host.processes.delete(process.pid);
  tellParent(process, status);
}

/** From now on no call of the job takes effect or returns, also not the one that is under way. */
export function cutOffJob(host: LinuxHost, job: Job): void {
  job.isAlive = false;
  for (const process of processesOf(host, job)) host.strace.endProcess(process, SIGNAL.SIGKILL);
}

/** Ends the real processes. What they have stored through mappings stays in the page cache. */
export function killJob(host: LinuxHost, job: Job): void {
  cutOffJob(host, job);
  for (const process of processesOf(host, job)) stopRunning(host, process);
  host.mapped.collectAll();
  host.tidy();
}

/** Closes the files and connections of a job that has been killed, as a host that still has power does. */
export function closeJob(host: LinuxHost, job: Job): void {
  for (const process of processesOf(host, job)) {
    cancelRequests(process);
    process.descriptors.closeAll();
    host.processes.delete(process.pid);
  }
  for (const each of job.opened) each.close();
}
