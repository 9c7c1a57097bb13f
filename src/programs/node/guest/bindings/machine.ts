import { HOME, LOOPBACK } from '../../../kernel/calls.ts';
import { process } from '../library/library.ts';
import { onReset } from '../library/variables.ts';
import { outside } from '../outside.ts';
import { monotonicUs, uptimeMs } from '../runtime/clocks.ts';
import { life } from '../runtime/life.ts';

/** What packages ask about their surroundings: one small Linux, the same everywhere, on which code takes no time. */

export const USER = 1_000;

export const osBinding = (): object => ({
  getHostname: () => life.host.hostname,
  getOSInformation: () => ['Linux', '#1 SMP', '6.1.0', 'x86_64'],
  getHomeDirectory: () => process.env.HOME ?? HOME,
  getUserInfo: () => ({ uid: USER, gid: USER, username: 'node', homedir: HOME, shell: null }),
  getAvailableParallelism: () => 1,
  getCPUs: () => ['simulated', 0, 0, 0, 0, 0, 0],
  getTotalMem: () => 2 ** 32,
  getFreeMem: () => 2 ** 31,
  getLoadAvg(): void {},
  getUptime: () => monotonicUs() / 1e6,
  getPriority: () => 0,
  setPriority: () => 0,
  isBigEndian: false,
  getInterfaceAddresses: () => [
    ...['lo', LOOPBACK, '255.0.0.0', 'IPv4', '00:00:00:00:00:00', true, -1],
    ...['lo', '::1', 'ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff', 'IPv6', '00:00:00:00:00:00', true, 0],
    ...['eth0', life.host.address, '255.255.255.0', 'IPv4', '02:00:00:00:00:01', false, -1],
  ],
});

export const credentialsBinding = (): object => ({
  getTempDir: () => (process.env.TMPDIR ?? '/tmp').replace(/(.)\/$/, '$1'),
  safeGetenv: (name: string) => process.env[name],
});

function idleHistogram(): object {
  const real = outside.binding('performance');
  let isOn = false;
  const switching = (to: boolean) => () => isOn !== to && ((isOn = to) || true);
  return Object.assign(new real.Histogram(1, Number.MAX_SAFE_INTEGER, 3), {
    start: switching(true),
    stop: switching(false),
  });
}

export function performanceBinding(): object {
  const real = outside.binding('performance');
  const { constants } = real;
  const observerCounts = new Uint32Array(real.observerCounts.length);
  const nothing = (): void => {};
  onReset(() => observerCounts.fill(0));
  // The process starts at once: every milestone lies at its origin, but for the end of its loop.
  const milestones = new Proxy([], {
    get(_, key) {
      if (Number(key) === constants.NODE_PERFORMANCE_MILESTONE_TIME_ORIGIN_TIMESTAMP) return life.startedUnixMs * 1_000;
      return Number(key) === constants.NODE_PERFORMANCE_MILESTONE_LOOP_EXIT ? -1 : life.startedUs * 1_000;
    },
  });
  return {
    Histogram: real.Histogram,
    constants,
    milestones,
    observerCounts,
    now: uptimeMs,
    loopIdleTime: () => (life.host.loopUs() - life.startedUs) / 1_000,
    uvMetricsInfo: () => [0, 0, 0],
    uvMetricsBuffer: new Float64Array(3),
    createELDHistogram: idleHistogram,
    setupObservers: nothing,
    installGarbageCollectionTracking: nothing,
    removeGarbageCollectionTracking: nothing,
    updateGarbageCollectionTracking: nothing,
  };
}
