import { type OperatorCommand, readingInput } from '../command.ts';
import type { HostFleet } from '../host-fleet.ts';
import { aws } from './aws/aws.ts';
import { docker, dockerCompose } from './containers/docker.ts';
import { kubectl } from './containers/kubectl/kubectl.ts';
import { dd } from './disks/dd.ts';
import { df } from './disks/df.ts';
import { iostat } from './disks/iostat.ts';
import { iotop } from './disks/iotop.ts';
import { resize2fs } from './disks/resize2fs.ts';
import { smartctl } from './disks/smartctl.ts';
import { nc, telnet } from './network/connect.ts';
import { curl } from './network/curl.ts';
import { iftop } from './network/iftop.ts';
import { ip } from './network/ip.ts';
import { iptables } from './network/iptables.ts';
import { ethtool, mtr } from './network/mtr.ts';
import { dig, getent, nslookup } from './network/names.ts';
import { openssl } from './network/openssl.ts';
import { ping } from './network/ping.ts';
import { lsof, netstat, ss } from './network/sockets.ts';
import { tcpdump, wireshark } from './network/tcpdump.ts';
import { free, memtester } from './processes/memory.ts';
import { mpstat, nproc } from './processes/mpstat.ts';
import { flamegraph, perf, stackcollapse } from './processes/perf.ts';
import { ps } from './processes/ps.ts';
import { kill, pgrep, pidof, pkill } from './processes/signals.ts';
import { top, uptime } from './processes/top.ts';
import { vmstat } from './processes/vmstat.ts';
import { chronyc } from './services/chronyc.ts';
import { dmesg, journalctl, logger } from './services/journal.ts';
import { apt, reboot } from './services/reboot.ts';
import { systemctl } from './services/systemctl.ts';
import { uuidgen } from './uuidgen.ts';

/** The ordinary tools of a simulated host, beside those of its shell. */
export const HOST_TOOLS: readonly (readonly [string, OperatorCommand<HostFleet>])[] = [
  ['apt', apt],
  ['aws', aws],
  ['chronyc', chronyc],
  ['curl', curl],
  ['dd', dd],
  ['df', df],
  ['dig', dig],
  ['dmesg', dmesg],
  ['docker', docker],
  ['docker-compose', dockerCompose],
  ['ethtool', ethtool],
  ['flamegraph.pl', readingInput(flamegraph)],
  ['free', free],
  ['getent', getent],
  ['iftop', iftop],
  ['iostat', iostat],
  ['iotop', iotop],
  ['ip', ip],
  ['iptables', iptables],
  ['journalctl', journalctl],
  ['kill', kill],
  ['kubectl', kubectl],
  ['logger', logger],
  ['lsof', lsof],
  ['memtester', memtester],
  ['mpstat', mpstat],
  ['mtr', mtr],
  ['nc', nc],
  ['netstat', netstat],
  ['nproc', nproc],
  ['nslookup', nslookup],
  ['openssl', openssl],
  ['perf', perf],
  ['pgrep', pgrep],
  ['pidof', pidof],
  ['ping', ping],
  ['pkill', pkill],
  ['ps', ps],
  ['reboot', reboot],
  ['resize2fs', resize2fs],
  ['smartctl', smartctl],
  ['ss', ss],
  ['stackcollapse-perf.pl', readingInput(stackcollapse)],
  ['systemctl', systemctl],
  ['tcpdump', tcpdump],
  ['telnet', telnet],
  ['top', top],
  ['uptime', uptime],
  ['uuidgen', uuidgen],
  ['vmstat', vmstat],
  ['wireshark', wireshark],
];
