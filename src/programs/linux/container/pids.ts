/** Unless a pod shares its processes, each of its containers sees only its own. */
import type { LinuxHost } from '../host.ts';
import type { Job } from '../tasks/job.ts';
import { INIT_PID, type Process } from '../tasks/tasks.ts';

export const isSameContainer = (one: Job, other: Job): boolean =>
  other.container !== undefined && one.container?.options.pod?.name === other.container.options.pod?.name;

export function processesSeenBy(host: LinuxHost, job: Job): Process[] {
  const all = [...host.processes.values()];
  const isApart = job.container?.options.pod?.sharesProcesses === false;
  return isApart ? all.filter((each) => isSameContainer(job, each.job)) : all;
}

/** The first process of a sidecar has an ordinary pid, and also answers to 1. */
export const answersTo = (process: Process, pid: number): boolean =>
  process.pid === pid || (pid === INIT_PID && process.pid === process.job.initPid);
