import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { attempt } from '../../plan/attempt.ts';

/**
 * Resident memory that one worker may reach: 2 GiB, our own figure. Twice what a run may be charged (`src/sim/memory.ts`),
 * so that only memory which the model does not know comes here: a bug of the engine.
 */
export const RESIDENT_BYTES_MAX_DEFAULT = 2_147_483_648;

/** A worker that has passed this share of its limit is renewed after its run, so that the next run rarely takes it past half. */
export const RENEWED_SHARE = 0.375;

const PERIOD_MS = 100;
/** Where the answer takes a process of its own. */
const PERIOD_MS_ASKED = 2_000;

/**
 * Looks at a child's resident memory until the returned function is called, and calls `onOver` once when it has passed
 * `bytesMax`. That function returns the last known size. A heap limit does not bound ArrayBuffers (R28), and a run that computes without a pause cannot report of
 * itself, so the parent looks: in /proc on Linux, with `ps` elsewhere. Where there is neither, nothing is watched.
 */
export function watchMemory(pid: number, bytesMax: number, onOver: () => void): () => number {
  let ended = false;
  let lastBytes = 0;
  const end = (): number => {
    ended = true;
    clearInterval(timer);
    return linux ? residentBytes(pid) : lastBytes;
  };
  const judge = (bytes: number): void => {
    lastBytes = bytes;
    if (ended || bytes <= bytesMax) return;
    end();
    onOver();
  };
  const linux = process.platform === 'linux';
  const timer = setInterval(
    () => (linux ? judge(residentBytes(pid)) : askResidentBytes(pid, judge)),
    linux ? PERIOD_MS : PERIOD_MS_ASKED,
  );
  timer.unref();
  return end;
}

/** Resident bytes of a process as Linux tells them; 0 when it is gone. */
export function residentBytes(pid: number): number {
  const status = attempt(() => readFileSync(`/proc/${pid}/status`, 'utf8'), '');
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0) * 1_024;
}

/** The same from `ps`, which POSIX has: in KiB; 0 when there is no answer. */
export function askResidentBytes(pid: number, heard: (bytes: number) => void): void {
  execFile('ps', ['-o', 'rss=', '-p', String(pid)], (error, stdout) => {
    heard(error === null ? Number(stdout.trim()) * 1_024 || 0 : 0);
  });
}
