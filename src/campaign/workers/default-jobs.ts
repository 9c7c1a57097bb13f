import { availableParallelism, freemem, totalmem } from 'node:os';
import { addedSystems } from '../../engine/systems/known.ts';
import { cgroupBytesMax } from './cgroup-memory.ts';
import { RESIDENT_BYTES_MAX_DEFAULT } from './memory-watch.ts';
import { announceWait } from './run-progress.ts';

const GIB = 2 ** 30;
const WORKER_BYTES = RESIDENT_BYTES_MAX_DEFAULT / 2;
/** The Linux programs of a run are processes beside its worker. */
const PROGRAMS_BYTES = GIB / 2;

let hasExplained = false;

/** The default of `--jobs`: a worker for each core, as far as the memory has room. Node itself honours a quota of CPU time. */
export function defaultJobs(cores = availableParallelism()): number {
  const hasPrograms = addedSystems().some(({ environment }) => environment !== undefined);
  const bytes = usableBytes();
  const jobs = Math.max(1, Math.min(cores, Math.floor(bytes / (WORKER_BYTES + (hasPrograms ? PROGRAMS_BYTES : 0)))));
  if (jobs < cores && !hasExplained) {
    hasExplained = true;
    const free = `${(bytes / GIB).toFixed(1)} GiB`;
    announceWait(
      `using ${jobs} of ${cores} cores, because only ${free} of memory are free; --jobs sets another number`,
    );
  }
  return jobs;
}

/**
 * `process.availableMemory()` counts the page cache of a cgroup as used, and a build fills that cache.
 * Outside Linux, `freemem()` has the same flaw.
 */
function usableBytes(): number {
  const ofMachine = process.platform === 'linux' ? freemem() : totalmem();
  const ofCgroup = Math.min(process.constrainedMemory() || Infinity, cgroupBytesMax()) - process.memoryUsage.rss();
  return Math.max(0, Math.min(ofMachine, ofCgroup));
}
