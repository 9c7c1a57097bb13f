/** The contents of /proc/PID. */

import { PAGE_BYTES } from '../abi.ts';
import { POD_FOLDER } from '../container/pod-view.ts';
import type { Ids } from '../tasks/credentials.ts';
import type { Process } from '../tasks/tasks.ts';
import { shownMappings } from '../tracing/address-space.ts';
import { CONTROL_GROUP, type Mount, mountinfoText, mountsText, mountsWith } from './mounts.ts';

/** The real use of memory differs from run to run, so every process reports these sizes. */
const VIRTUAL_BYTES = 1 << 30;
export const RESIDENT_BYTES = 64 << 20;
export const TICK_NS = 10_000_000;
/** Where Linux puts the first stack when addresses are not randomised. */
const STACK_TOP = 0x7fff_ffff_e000;

const nameOf = ({ threads }: Process): string => [...threads][0]?.name ?? '';
const terminated = (words: readonly Buffer[]): string => words.map((word) => `${word}\0`).join('');

function stat(process: Process): string {
  const { pid, parentPid, group, session, threads, usedNs, startedNs } = process;
  const ticks = (ns: number): number => Math.floor(ns / TICK_NS);
  const identity = `${pid} (${nameOf(process)}) ${process.hasEnded ? 'Z' : 'S'} ${parentPid} ${group} ${session} 0 -1 0`;
  const usage = `0 0 0 0 ${ticks(usedNs)} 0 0 0 20 0 ${threads.size} 0 ${ticks(startedNs)}`;
  const memory = `${VIRTUAL_BYTES} ${RESIDENT_BYTES / PAGE_BYTES} 18446744073709551615 0 0 ${STACK_TOP}`;
  return `${identity} ${usage} ${memory}${' 0'.repeat(24)}\n`;
}

function status(process: Process): string {
  const ids = ({ real, effective, saved }: Ids): string => [real, effective, saved, effective].join('\t');
  const fields = {
    Name: nameOf(process),
    State: process.hasEnded ? 'Z (zombie)' : 'S (sleeping)',
    Tgid: process.pid,
    Pid: process.pid,
    PPid: process.parentPid,
    TracerPid: 0,
    Uid: ids(process.credentials.user),
    Gid: ids(process.credentials.group),
    VmSize: `${VIRTUAL_BYTES / 1_024} kB`,
    VmRSS: `${RESIDENT_BYTES / 1_024} kB`,
    Threads: process.threads.size,
  };
  return Object.entries(fields)
    .map(([name, value]) => `${name}:\t${value}\n`)
    .join('');
}

/** The real addresses, without the real devices, inodes and folders. */
function maps({ threads, code, job }: Process): string {
  const hex = (value: number): string => value.toString(16).padStart(8, '0');
  const mappings = [...threads].slice(0, 1).flatMap(({ tracee }) => shownMappings(tracee));
  const lines = mappings.map(({ from, to, rights, offset, inode, path }) => {
    const file = code.find(({ address, length }) => address <= from && from < address + length);
    const name = inode === 0 ? path : rights.includes('x') && file ? job.seen(file.path) : '';
    return `${hex(from)}-${hex(to)} ${rights} ${hex(offset)} 00:00 0 ${name}\n`;
  });
  return lines.join('');
}

function limits({ descriptors: { limit } }: Process): string {
  const row = (...cells: (string | number)[]): string => `${cells.map((cell) => `${cell}`.padEnd(26)).join('')}\n`;
  return row('Limit', 'Soft Limit', 'Hard Limit', 'Units') + row('Max open files', limit, limit, 'files');
}

function mountsOf({ job }: Process): Mount[] {
  const all = mountsWith(job.storage.files.journal.ownDisks).map((each) => ({
    ...each,
    folder: job.seen(each.folder),
  }));
  if (job.container?.options.pod?.limits) all.push(CONTROL_GROUP);
  return all.filter(({ folder }) => !folder.startsWith(POD_FOLDER));
}

export const PROCESS_FILES: Readonly<Record<string, (process: Process) => string>> = {
  stat,
  status,
  maps,
  limits,
  statm: () => `${VIRTUAL_BYTES / PAGE_BYTES} ${RESIDENT_BYTES / PAGE_BYTES} 0 0 0 0 0\n`,
  comm: (process) => `${nameOf(process)}\n`,
  cmdline: ({ argv }) => terminated(argv),
  environ: ({ env }) => terminated(env),
  cgroup: () => '0::/\n',
  mounts: (process) => mountsText(mountsOf(process)),
  mountinfo: (process) => mountinfoText(mountsOf(process)),
};
