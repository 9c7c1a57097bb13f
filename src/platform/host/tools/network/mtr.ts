import type { Machine } from '../../../../sim/host/machine.ts';
import { mixString } from '../../../../sim/mix.ts';
import { HOPS } from '../../../../sim/network/topology.ts';
import { SECOND, type Us } from '../../../../sim/time.ts';
import { fixed, padded } from '../../columns.ts';
import { failed, ok } from '../../command.ts';
import { type HostFleet, NETWORK_DEVICE } from '../../host-fleet.ts';
import { lines, sleep, tool } from '../../tool.ts';
import { isoText } from '../../wall-time.ts';
import { roundTripUs, spreadOf } from './ping.ts';

const KEY = mixString(0, 'mtr');

/** Round trip of a probe to a hop, or -1 when it is lost; keyed by (hosts, hop, time, part). */
function probeUs(fleet: HostFleet, from: Machine, to: Machine, hop: number): Us {
  const { world } = fleet;
  // The way is cut before the host: the switches of the own side still answer.
  if (hop >= 2 && !fleet.reaches(from, to)) return -1;
  const there = world.topology.optionsUpTo(from.id, to.id, hop);
  const back = world.topology.optionsUpTo(to.id, from.id, hop);
  return roundTripUs(fleet, [KEY, from.id * 64 + to.id, hop], there, back);
}

function hopNames(fleet: HostFleet, from: Machine, to: Machine): readonly string[] {
  const [here, there] = [fleet.world.topology.siteOf(from.id), fleet.world.topology.siteOf(to.id)];
  const core = here.zone === there.zone ? `spine.${here.zone}` : `gateway.${there.zone}`;
  return [`leaf.${here.rack}`, core, `leaf.${there.rack}`, to.name];
}

function hopFigures(samples: readonly Us[], cycles: number): string {
  const [best, mean, worst, deviation] = spreadOf(samples);
  const loss = samples.length === 0 ? '100.0' : `${fixed(((cycles - samples.length) * 100) / cycles, 4, 1)}%`;
  const times = [samples.at(-1) ?? 0, mean, best, worst, deviation].map((us) => fixed(us / 1_000, 5, 1));
  return `${loss} ${padded(cycles, 5)}  ${times.join(' ')}`;
}

export const mtr = tool(
  {
    name: 'mtr',
    about:
      'Loss and round trip of each hop: the switch of the own rack, the core, the switch there, the host. Without -r one report follows the other.',
    options: '-r,--report -w,--report-wide -c,--report-cycles= -n,--no-dns',
    operands: 'HOST',
  },
  function* ({ args, fleet, machine, onHost, print, nowMs }) {
    const [name = ''] = args.operands;
    const to = fleet.machineOf(name, onHost);
    if (to === null) return failed(1, `mtr: Failed to resolve host: ${name}: Name or service not known\n`);
    const cycles = Math.max(1, Math.floor(args.number('-c') ?? 10));
    const names = hopNames(fleet, machine, to);
    const width = args.has('-w') ? 8 + Math.max(...[machine.name, ...names].map(({ length }) => length)) : 33;
    const row = (head: string, rest: string): string => `${head.slice(0, width).padEnd(width)} ${rest}`;
    do {
      print(`Start: ${isoText(nowMs()).slice(0, 19)}+0000\n`);
      const samples: Us[][] = Array.from({ length: HOPS }, () => []);
      for (let cycle = 0; cycle < cycles; cycle++) {
        for (const [hop, got] of samples.entries()) {
          const us = probeUs(fleet, machine, to, hop + 1);
          if (us >= 0) got.push(us);
        }
        yield sleep(SECOND);
      }
      const hops = samples.map((got, hop) =>
        row(`${padded(hop + 1, 3)}.|-- ${got.length === 0 ? '???' : names[hop]}`, hopFigures(got, cycles)),
      );
      print(lines([row(`HOST: ${machine.name}`, 'Loss%   Snt   Last   Avg  Best  Wrst StDev'), ...hops]));
    } while (!args.has('-r', '-w'));
    return ok('');
  },
);

export const ethtool = tool(
  {
    name: 'ethtool',
    about: 'Speed and state of the network card; with -S frames lost and frames held back.',
    options: '-S,--statistics',
    operands: 'DEVICE',
  },
  ({ args, fleet: { world }, machine: own }) => {
    const [device] = args.operands;
    if (device !== NETWORK_DEVICE) return failed(75, `ethtool: ${device}: No such device\n`);
    let [sent, lost, held, bytesPerMs] = [0, 0, 0, 0];
    for (const { id } of world.machines) {
      if (id === own.id) continue;
      const [out, back] = [world.network.link(own.id, id), world.network.link(id, own.id)];
      sent += out.sent;
      lost += back.lost;
      held += world.topology.heldFrames(own.id, id);
      bytesPerMs = Math.max(bytesPerMs, out.bytesPerMs);
    }
    if (!args.has('-S')) {
      const speed = bytesPerMs === 0 ? 'Unknown!' : `${Math.floor((bytesPerMs * 8) / 1_000)}Mb/s`;
      return ok(
        `Settings for ${device}:\n\tSpeed: ${speed}\n\tDuplex: Full\n\tLink detected: ${own.powered ? 'yes' : 'no'}\n`,
      );
    }
    const counters = [`tx_packets: ${sent}`, `rx_crc_errors: ${lost}`, `rx_pause_frames: ${held}`];
    return ok(`NIC statistics:\n${counters.map((line) => `     ${line}\n`).join('')}`);
  },
);
