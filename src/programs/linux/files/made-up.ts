/** /proc, /sys, /dev and the files of /etc that describe a machine. They all come from the simulation. */

import { JsonLines } from '../../kernel/json-lines.ts';
import { addressOn } from '../../kernel/packet.ts';
import { STATE_PATH } from '../../kernel/state-file.ts';
import { USER_ID } from '../abi.ts';
import { CONTROL_GROUP_FILES } from '../container/control-group.ts';
import { answersTo, processesSeenBy } from '../container/pids.ts';
import { ASSERTION_PATH } from '../debugging/assertion-file.ts';
import { parseSdkJson } from '../debugging/sdk-json.ts';
import { KERNEL_RELEASE, type LinuxHost, MEMORY_BYTES } from '../host.ts';
import { NAME_SERVER } from '../net/name-server.ts';
import { BUFFER_BYTES_MAX } from '../net/options.ts';
import { SOCKET_TABLES } from '../net/tables.ts';
import { LAST_CAPABILITY } from '../tasks/credentials.ts';
import { INIT_PID, type Process } from '../tasks/tasks.ts';
import { LineFile } from './line-file.ts';
import type { Entry, OpenFile } from './open-file.ts';
import { DEVICES, Device } from './plain-files.ts';
import { PROCESS_FILES, RESIDENT_BYTES } from './process-folder.ts';
import { madeUpStatus } from './status.ts';

/** Who looks at a path. */
export interface Viewer {
  readonly host: LinuxHost;
  readonly process: Process;
}

const perCore = ({ process }: Viewer, text: (core: number) => string): string =>
  Array.from({ length: process.job.cores }, (_, core) => text(core)).join('\n');
const coreList = ({ process: { job } }: Viewer): string => (job.cores === 1 ? '0' : `0-${job.cores - 1}`);
const hostName = ({ process }: Viewer): string => process.job.hostname;
const uuid = (hex: string): string => hex.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
const machineId = ({ host }: Viewer, boot = 0): string => `f${host.surroundings.machine.id}f${boot}`.padStart(32, '1');
const KILOBYTES = MEMORY_BYTES / 1_024;
const NO_TICKS = ' 0'.repeat(10);

const TEXTS = new Map<string, string | ((viewer: Viewer) => string)>([
  ['/etc/hostname', hostName],
  ['/etc/hosts', (viewer) => `127.0.0.1 localhost\n${addressOn(viewer.host.surroundings.machine)} ${hostName(viewer)}`],
  ['/etc/resolv.conf', `nameserver ${NAME_SERVER.address}`],
  ['/etc/nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files dns\nservices: files\nprotocols: files'],
  ['/etc/passwd', `root:x:0:0:root:/root:/bin/sh\nuser:x:${USER_ID}:${USER_ID}:user:/home/user:/bin/sh`],
  ['/etc/group', `root:x:0:\nuser:x:${USER_ID}:`],
  ['/etc/timezone', 'Etc/UTC'],
  ['/etc/machine-id', machineId],
  [
    '/proc/cpuinfo',
    (viewer) =>
      perCore(
        viewer,
        (core) => `processor\t: ${core}\nmodel name\t: firedrill\ncpu MHz\t\t: 1000.000\nflags\t\t: fpu sse sse2\n`,
      ),
  ],
  [
    '/proc/meminfo',
    `MemTotal: ${KILOBYTES} kB\nMemFree: ${KILOBYTES / 2} kB\nMemAvailable: ${KILOBYTES / 2} kB\nBuffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB`,
  ],
  [
    '/proc/stat',
    (viewer) =>
      `cpu ${NO_TICKS}\n${perCore(viewer, (core) => `cpu${core}${NO_TICKS}`)}\nbtime ${Math.floor(viewer.host.clock.wallOffsetUs / 1e6)}`,
  ],
  ['/proc/uptime', ({ host }) => `${(host.clock.nowNs / 1e9).toFixed(2)} 0.00`],
  ...SOCKET_TABLES,
  ['/proc/loadavg', '0.00 0.00 0.00 1/1 1'],
  ['/proc/version', `Linux version ${KERNEL_RELEASE}`],
  ['/proc/filesystems', 'nodev\tproc\nnodev\ttmpfs\n\text4'],
  ['/proc/sys/kernel/hostname', hostName],
  ['/proc/sys/kernel/osrelease', KERNEL_RELEASE],
  ['/proc/sys/kernel/cap_last_cap', `${LAST_CAPABILITY}`],
  ['/proc/sys/kernel/pid_max', '4194304'],
  ['/proc/sys/kernel/random/uuid', ({ host }) => uuid(host.randomBytes(16).toString('hex'))],
  ['/proc/sys/kernel/random/boot_id', (viewer) => uuid(machineId(viewer, viewer.host.surroundings.machine.boot.atUs))],
  ['/proc/sys/net/core/somaxconn', '4096'],
  ['/proc/sys/net/core/rmem_max', `${BUFFER_BYTES_MAX}`],
  ['/proc/sys/net/core/wmem_max', `${BUFFER_BYTES_MAX}`],
  ['/proc/sys/net/ipv4/ip_local_port_range', '32768\t60999'],
  ['/proc/sys/vm/overcommit_memory', '1'],
  ['/proc/sys/vm/max_map_count', '65530'],
  ['/sys/devices/system/cpu/online', coreList],
  ['/sys/devices/system/cpu/possible', coreList],
  ['/sys/devices/system/cpu/present', coreList],
  ['/sys/fs/cgroup/cgroup.controllers', 'cpu memory'],
  ['/sys/fs/cgroup/cpu.max', 'max 100000'],
  ['/sys/fs/cgroup/memory.max', 'max'],
  ['/sys/fs/cgroup/memory.current', `${RESIDENT_BYTES}`],
  ['/sys/kernel/mm/transparent_hugepage/enabled', 'always madvise [never]'],
]);

const LINKS = new Map([
  ['/dev/fd', '/proc/self/fd'],
  ['/dev/stdin', '/proc/self/fd/0'],
  ['/dev/stdout', '/proc/self/fd/1'],
  ['/dev/stderr', '/proc/self/fd/2'],
  ['/proc/mounts', 'self/mounts'],
]);
const DEVICE_PATHS = DEVICES.map((name) => `/dev/${name}`);
const PATHS = [...TEXTS.keys(), ...LINKS.keys(), ...DEVICE_PATHS, ASSERTION_PATH, '/proc/self'];
/** A thread's folder shows the same as that of its process. */
const OF_PROCESS = /^\/proc\/(\d+)(?:\/task\/\d+)?(?:\/(.*))?$/;

const file = (path: string, text: () => string): Entry => ({ status: madeUpStatus('file', path, 0o444), text });
const link = (path: string, target: string): Entry => ({
  status: madeUpStatus('link', path, 0o777, target.length),
  target,
});
const lineFile = (path: string, ...reading: ConstructorParameters<typeof JsonLines>): Entry => ({
  status: madeUpStatus('device', path, 0o666),
  open: () => new LineFile(path, new JsonLines(...reading)),
});
const folder = (path: string): Entry => ({ status: madeUpStatus('folder', path, 0o555) });

/** Whether nothing can be created or changed at a path. */
export const isKernelPath = (path: string): boolean =>
  /^\/(proc|sys|dev(?!\/shm\/|\/termination-log$))(\/|$)/.test(path);

function descriptorLink({ job }: Process, path: string, opened: OpenFile): Entry {
  return { ...link(path, job.seen(opened.name)), ...(!opened.name.startsWith('/') && { open: () => opened }) };
}

function processEntry(process: Process, path: string, name: string): Entry | null {
  if (name === '' || name === 'fd' || name === 'task') return folder(path);
  if (name === 'exe' || name === 'cwd')
    return link(path, process.job.seen(name === 'exe' ? process.executable : process.folder));
  if (Object.hasOwn(PROCESS_FILES, name)) return file(path, () => PROCESS_FILES[name]!(process));
  const opened = /^fd\/\d+$/.test(name) ? process.descriptors.find(Number(name.slice(3))) : undefined;
  return opened === undefined ? null : descriptorLink(process, path, opened);
}

/** A container has its own /etc, and only a container has a control group. */
const isMadeUpFor = ({ process }: Viewer, path: string): boolean =>
  process.job.container ? isKernelPath(path) && path !== '/dev/shm' : !path.startsWith('/sys/fs');

/** The init of a container is no process here. Scripts write to its output, which is that of its child. */
function processAt({ host, process: { job } }: Viewer, pid: number): Process | undefined {
  const meant = pid === INIT_PID && job.container?.options.hasInit ? job.firstPid : pid;
  return Number.isNaN(pid) ? undefined : processesSeenBy(host, job).find((each) => answersTo(each, meant));
}

export function madeUpEntry(viewer: Viewer, path: string): Entry | null {
  const { host } = viewer;
  if (!isMadeUpFor(viewer, path)) return null;
  const limits = viewer.process.job.container?.options.pod?.limits;
  const text = (limits && CONTROL_GROUP_FILES.get(path)?.(limits)) ?? TEXTS.get(path);
  if (text !== undefined) {
    const read = (): string => `${typeof text === 'string' ? text : text(viewer)}\n`;
    return isKernelPath(path)
      ? file(path, read)
      : { status: madeUpStatus('file', path, 0o644, read().length), text: read };
  }
  if (!isKernelPath(path)) return null;
  if (viewer.process.job.derivedFiles.has(path)) return viewer.process.job.derivedFiles.get(path)!;
  if (path === '/proc/self' || path === '/proc/thread-self') return link(path, `${viewer.process.pid}`);
  if (LINKS.has(path)) return link(path, LINKS.get(path)!);
  const { job } = viewer.process;
  const { conditions, machine } = host.surroundings;
  if (path === ASSERTION_PATH) return lineFile(path, (line) => job.launch.onAssertion?.(line), parseSdkJson);
  if (path === STATE_PATH && conditions.onStateLine !== undefined)
    return lineFile(path, (line) => conditions.onStateLine!(machine.id, job, line, host.runningStack));
  if (DEVICE_PATHS.includes(path))
    return {
      status: madeUpStatus('device', path, 0o666),
      open: () => new Device(path, (length) => host.randomBytes(length)),
    };
  const [, pid, name = ''] = OF_PROCESS.exec(path) ?? [];
  const process = processAt(viewer, Number(pid));
  if (process !== undefined) return processEntry(process, path, name);
  return PATHS.some((each) => each.startsWith(`${path}/`)) ? folder(path) : null;
}

export function madeUpNames(viewer: Viewer, path: string): string[] {
  const { host } = viewer;
  const [, pid, name] = OF_PROCESS.exec(path) ?? [];
  const process = processAt(viewer, Number(pid));
  if (process === undefined) {
    const fixed = PATHS.filter((each) => each.startsWith(`${path}/`)).map(
      (each) => each.slice(path.length + 1).split('/')[0]!,
    );
    return path === '/proc'
      ? [...fixed, ...processesSeenBy(host, viewer.process.job).map(({ pid }) => `${pid}`)]
      : fixed;
  }
  if (name === 'fd') return process.descriptors.numbers.map(String);
  return name === 'task'
    ? [...process.threads].map(({ tid }) => `${tid}`)
    : [...Object.keys(PROCESS_FILES), 'cwd', 'exe', 'fd', 'task'];
}
