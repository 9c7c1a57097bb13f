/**
 * The real time and the processor time by which runs are measured for estimates. Both stand still during work that is done
 * only once for a build. No run depends on them.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { attempt } from '../../plan/attempt.ts';

const TICKS_PER_SECOND = 100;
/** The fields of /proc/PID/stat that follow the name. */
const FIELD = { parent: 1, user: 11, system: 12, childrensUser: 13, childrensSystem: 14 };

let preparingSeconds = 0;
let preparingMs = 0;

const read = (path: string): string => attempt(() => readFileSync(path, 'utf8'), '');
const fieldsOf = (pid: string): number[] => read(`/proc/${pid}/stat`).split(') ').at(-1)!.split(' ').map(Number);

/** Each thread of a program is a child process. Most have used less than a tick, so nanoseconds are preferred. */
function ofChild(pid: string): number {
  const fields = fieldsOf(pid);
  if (fields[FIELD.parent] !== process.pid) return 0;
  const ns = Number.parseInt(read(`/proc/${pid}/schedstat`), 10);
  return ns > 0 ? ns / 1e9 : (fields[FIELD.user]! + fields[FIELD.system]!) / TICKS_PER_SECOND;
}

function allSeconds(): number {
  const { user, system } = process.cpuUsage();
  const own = fieldsOf('self');
  const ended = (own[FIELD.childrensUser]! + own[FIELD.childrensSystem]!) / TICKS_PER_SECOND;
  const pids = attempt(() => readdirSync('/proc'), []).filter((name) => /^\d+$/.test(name));
  return (user + system) / 1e6 + (ended || 0) + pids.reduce((sum, pid) => sum + ofChild(pid), 0);
}

export const runClockMs = (): number => performance.now() - preparingMs;

/** Those of this process, and of the Linux programs that it runs. */
export const cpuSecondsOfRuns = (): number => allSeconds() - preparingSeconds;

/** Does work within a run whose result is cached for all later ones. */
export function preparing<Result>(work: () => Result): Result {
  // Such work may contain more of it, which must not count twice.
  const [before, beforeMs] = [cpuSecondsOfRuns(), runClockMs()];
  try {
    return work();
  } finally {
    preparingSeconds = allSeconds() - before;
    preparingMs = performance.now() - beforeMs;
  }
}
