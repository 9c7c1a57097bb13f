import { LOOPBACK } from '../../syscalls.ts';
import { monotonicUs } from '../runtime/clocks.ts';
import { ERRNO } from '../runtime/errors.ts';
import { life } from '../runtime/life.ts';
import { SIGNALS } from '../runtime/process.ts';

/** What packages ask about their surroundings while they load: one small Linux, the same everywhere. */

export const os = {
  EOL: '\n',
  constants: {
    signals: { ...SIGNALS },
    errno: Object.fromEntries(Object.entries(ERRNO).map(([code, [number]]) => [code, number])),
  },
  hostname: () => life.host.hostname,
  platform: () => 'linux',
  type: () => 'Linux',
  release: () => '6.1.0',
  arch: () => 'x64',
  endianness: () => 'LE',
  tmpdir: () => '/tmp',
  homedir: () => '/app',
  userInfo: () => ({ uid: 1_000, gid: 1_000, username: 'node', homedir: '/app', shell: null }),
  availableParallelism: () => 1,
  cpus: () => [{ model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
  totalmem: () => 2 ** 32,
  freemem: () => 2 ** 31,
  loadavg: () => [0, 0, 0],
  uptime: () => monotonicUs() / 1e6,
  networkInterfaces: () => ({
    lo: [{ address: LOOPBACK, netmask: '255.0.0.0', family: 'IPv4', mac: '00:00:00:00:00:00', internal: true }],
    eth0: [
      {
        address: life.host.address,
        netmask: '255.255.255.0',
        family: 'IPv4',
        mac: '02:00:00:00:00:01',
        internal: false,
      },
    ],
  }),
};
