/** The files of cgroup v2 from which runtimes read the limits of their container. Nothing enforces those. */

/** In cores and bytes. */
export interface Limits {
  readonly cpu?: number;
  readonly memory?: number;
}

const PERIOD_US = 100_000;
const QUOTA_US_MIN = 1_000;
const CONTROLLERS = ['cpuset', 'cpu', 'cpuacct', 'memory'];

const quotaUs = (cores: number): number => Math.max(QUOTA_US_MIN, Math.round(cores * PERIOD_US));

export const CONTROL_GROUP_FILES = new Map<string, (limits: Limits) => string>([
  // A JVM looks for its limits only if this lists all four.
  [
    '/proc/cgroups',
    () =>
      ['#subsys_name\thierarchy\tnum_cgroups\tenabled', ...CONTROLLERS.map((name) => `${name}\t0\t1\t1`)].join('\n'),
  ],
  ['/sys/fs/cgroup/cgroup.controllers', () => 'cpuset cpu memory'],
  ['/sys/fs/cgroup/cpu.max', ({ cpu }) => `${cpu === undefined ? 'max' : quotaUs(cpu)} ${PERIOD_US}`],
  ['/sys/fs/cgroup/memory.max', ({ memory }) => `${memory === undefined ? 'max' : Math.ceil(memory)}`],
  ['/sys/fs/cgroup/memory.high', () => 'max'],
  ['/sys/fs/cgroup/memory.swap.max', () => '0'],
  ['/sys/fs/cgroup/memory.stat', () => 'anon 0\nfile 0\ninactive_file 0'],
]);
