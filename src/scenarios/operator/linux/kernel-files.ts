/** The files of /proc, /sys and /etc that describe a host, and its syslog. Their figures are those that `free`, `ps` and `uptime` show. */
import { addressOf, NETWORK_DEVICE } from '../../../platform/host/host-fleet.ts';
import { lines } from '../../../platform/host/tool.ts';
import { fileSystems } from '../../../platform/host/tools/disks/df.ts';
import { trafficOf } from '../../../platform/host/tools/network/ip.ts';
import { NAME_SERVER } from '../../../platform/host/tools/network/names.ts';
import { coresOf, readCpu } from '../../../platform/host/tools/processes/cpu-reading.ts';
import {
  type HostProcess,
  type HostView,
  memoryOf,
  processTable,
  shortName,
} from '../../../platform/host/tools/processes/process-table.ts';
import { loadsOf } from '../../../platform/host/tools/processes/top.ts';
import { journalText } from '../../../platform/host/tools/services/journal.ts';
import { FolderNode, PlainFile, type TreeNode } from '../../../platform/shell/kernel/file-nodes.ts';
import { notModelled } from '../../../platform/shell/language/leave.ts';
import type { ShellHost } from '../../../platform/shell/language/shell.ts';
import { toBytes } from '../../../sim/byte-strings.ts';
import { SECOND } from '../../../sim/time.ts';

/** The defaults of Debian 12 for the parameters that runbooks ask about. They have no effect on a simulated host. */
const PARAMETERS = `fs.file-max=9223372036854775807 fs.inotify.max_user_instances=128 fs.nr_open=1048576
  kernel.pid_max=4194304 net.core.netdev_max_backlog=1000 net.core.rmem_max=212992 net.core.somaxconn=4096
  net.core.wmem_max=212992 net.ipv4.ip_forward=0 net.ipv4.ip_local_port_range=32768,60999 net.ipv4.tcp_fin_timeout=60
  net.ipv4.tcp_keepalive_intvl=75 net.ipv4.tcp_keepalive_probes=9 net.ipv4.tcp_keepalive_time=7200 net.ipv4.tcp_syncookies=1
  net.ipv4.tcp_max_syn_backlog=512 net.ipv4.tcp_tw_reuse=2 vm.dirty_background_ratio=10 vm.dirty_ratio=20 vm.drop_caches=0
  vm.max_map_count=65530 vm.nr_hugepages=0 vm.overcommit_memory=0 vm.overcommit_ratio=50 vm.panic_on_oom=0 vm.swappiness=60
  vm.vfs_cache_pressure=100`;

const kilobytes = (name: string, bytes: number): string =>
  `${`${name}:`.padEnd(16)}${String(Math.floor(bytes / 1_024)).padStart(8)} kB`;
const upUs = ({ fleet, machine }: HostView): number => fleet.world.nowUs - machine.boot.atUs;
const busyUs = ({ fleet, machine }: HostView): number =>
  [...readCpu(fleet, machine).byCommand.values()].reduce((sum, us) => sum + us, 0);

function memoryLines({ machine }: HostView): string[] {
  const { total, free } = memoryOf(machine);
  const sizes = {
    MemTotal: total,
    MemFree: free,
    MemAvailable: free,
    Buffers: 0,
    Cached: 0,
    SwapTotal: 0,
    SwapFree: 0,
  };
  return Object.entries(sizes).map(([name, bytes]) => kilobytes(name, bytes));
}

function loadLine(view: HostView): string[] {
  const all = processTable(view);
  const running = all.filter(({ state }) => state === 'R').length;
  const loads = loadsOf(view.machine).map((load) => load.toFixed(2));
  return [`${loads.join(' ')} ${running + 1}/${all.length + 1} ${all.at(-1)?.pid}`];
}

function deviceLines(view: HostView): string[] {
  const [received, sent] = trafficOf(view).map(({ bytes, packets, lost }) =>
    [bytes, packets, lost, 0, 0, 0, 0, 0].map((count) => String(count).padStart(7)).join(' '),
  );
  return [
    'Inter-|   Receive                                                |  Transmit',
    ' face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed',
    `  ${NETWORK_DEVICE}: ${received} ${sent}`,
  ];
}

const mountLines = (view: HostView, options: string): string[] =>
  fileSystems(view).map(({ source, target }) => `${source} ${target} ext4 ${options} 0 0`);

const COMPUTED: Readonly<Record<string, (view: HostView) => string[]>> = {
  '/proc/meminfo': memoryLines,
  '/proc/loadavg': loadLine,
  '/proc/uptime': (view) => [
    [upUs(view), Math.max(0, coresOf(view.machine) * upUs(view) - busyUs(view))]
      .map((us) => (us / SECOND).toFixed(2))
      .join(' '),
  ],
  '/proc/cpuinfo': ({ machine }) =>
    Array.from({ length: coresOf(machine) }, (_, core) => `processor\t: ${core}\nmodel name\t: simulated\n`),
  '/proc/mounts': (view) => mountLines(view, 'rw,relatime'),
  '/proc/swaps': () => ['Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority'],
  '/proc/cmdline': () => ['root=/dev/root ro'],
  '/proc/net/dev': deviceLines,
  '/sys/fs/cgroup/cpu.stat': (view) => [`usage_usec ${Math.floor(busyUs(view))}`],
  '/sys/fs/cgroup/memory.current': ({ fleet, machine }) => [
    `${Math.floor(fleet.runtime.usage?.(machine).bytes ?? memoryOf(machine).used)}`,
  ],
  '/sys/fs/cgroup/memory.max': ({ fleet, machine }) => [
    `${fleet.kubernetes?.podOn(machine)?.template.limits.bytes ?? Infinity}`.replace('Infinity', 'max'),
  ],
};

/** A file whose text is computed each time that it is read. */
class ComputedFile extends PlainFile {
  override mode = 0o444;
  private readonly text: () => string;

  constructor(modifiedMs: number, text: () => string) {
    super(modifiedMs);
    this.text = text;
  }

  override get sizeBytes(): number {
    return this.read().length;
  }

  override read(): string {
    return toBytes(this.text());
  }

  override replace(): void {
    throw notModelled('writing to a file that shows the state of the host');
  }
}

function processFolder(
  { pid, parentPid, command, state, bytes, readBytes, writtenBytes }: HostProcess,
  nowMs: number,
): FolderNode {
  const size = `${String(Math.floor(bytes / 1_024)).padStart(8)} kB`;
  const status = {
    Name: shortName(command),
    State: state === 'R' ? 'R (running)' : 'S (sleeping)',
    Pid: pid,
    PPid: parentPid,
    VmSize: size,
    VmRSS: size,
    VmSwap: '       0 kB',
  };
  const texts = {
    status: lines(Object.entries(status).map(([name, value]) => `${name}:\t${value}`)),
    comm: `${shortName(command)}\n`,
    cmdline: `${command} `.replaceAll(' ', '\0'),
    io: `read_bytes: ${readBytes}\nwrite_bytes: ${writtenBytes}\n`,
    limits: lines([
      'Limit                     Soft Limit           Hard Limit           Units     ',
      'Max open files            1024                 524288               files     ',
    ]),
  };
  const folder = new FolderNode(nowMs);
  for (const [name, text] of Object.entries(texts)) folder.put(name, new ComputedFile(nowMs, () => text));
  return folder;
}

/** Has a folder for each process, beside the entries that were put into it. */
class ProcFolder extends FolderNode {
  private readonly view: HostView;

  constructor(modifiedMs: number, view: HostView) {
    super(modifiedMs);
    this.view = view;
  }

  override get(name: string): TreeNode | undefined {
    if (!/^\d+$/.test(name)) return super.get(name);
    const process = processTable(this.view).find(({ pid }) => String(pid) === name);
    return process && processFolder(process, this.modifiedMs);
  }

  override names(): string[] {
    return [...processTable(this.view).map(({ pid }) => String(pid)), ...super.names()].sort();
  }
}

export function mountKernelFiles({ files, name, wallMs }: ShellHost, view: HostView): void {
  const [before, proc] = [files.makeFolders('/proc'), new ProcFolder(wallMs(), view)];
  for (const entry of before.names()) proc.put(entry, before.get(entry) as TreeNode);
  files.put('/proc', proc);
  const add = (path: string, node: TreeNode): void => {
    files.makeFolders(path.replace(/\/[^/]*$/, ''));
    files.put(path, node);
  };
  for (const [path, compute] of Object.entries(COMPUTED))
    add(path, new ComputedFile(wallMs(), () => lines(compute(view))));
  for (const [key = '', value = ''] of PARAMETERS.split(/\s+/).map((pair) => pair.split('=')))
    add(`/proc/sys/${key.replaceAll('.', '/')}`, new PlainFile(wallMs(), `${value.replace(',', '\t')}\n`));
  const { fleet, machine } = view;
  if (!files.makeFolders('/var/log').isMounted)
    files.put(
      '/var/log/syslog',
      new ComputedFile(wallMs(), () => machine.journal.map((line) => journalText(fleet, machine, line)).join('')),
    );
  files.write('/etc/hosts', `127.0.0.1\tlocalhost\n${addressOf(view.machine)}\t${name}\n`);
  files.write('/etc/resolv.conf', `nameserver ${NAME_SERVER}\n`);
  files.write('/etc/fstab', lines(mountLines(view, 'defaults')));
}
