import type { Machine } from '../../../../sim/host/machine.ts';
import { latencyUs } from '../../../../sim/latency.ts';
import { chance, DOMAIN, hi32, mix6, mixString } from '../../../../sim/mix.ts';
import type { Link } from '../../../../sim/network/link.ts';
import { SECOND, type Us } from '../../../../sim/time.ts';
import { failed, ok } from '../../command.ts';
import { addressOf, type HostFleet } from '../../host-fleet.ts';
import { msText } from '../../sizes.ts';
import { lines, sleep, tool } from '../../tool.ts';

/** Draws of one echo: which part of its way they decide. */
const PART = { lossThere: 1, lossBack: 2, latencyThere: 3, latencyBack: 4 } as const;
const KEY = mixString(0, 'ping');

/** Time that an echo stands behind the traffic of other processes in the buffers of a link and of the way back. */
function queuedUs(fleet: HostFleet, there: Link, back: Link): Us {
  const { nowUs } = fleet.world;
  const wait = (link: Link): Us => (link.otherBytes > 0 ? Math.max(0, link.busyUntilUs - nowUs) : 0);
  return wait(there) + wait(back);
}

type Way = Pick<Link, 'lossPer65536' | 'latencyUsMin' | 'latencyUsMean'>;

/** Round trip of a packet sent now, or -1 when it is lost. The time is a part of the key, so that a repetition is another. */
export function roundTripUs({ world }: HostFleet, key: readonly [number, number, number], there: Way, back: Way): Us {
  const draw = (part: number): number => {
    const value = mix6(world.seed, DOMAIN.shell, ...key, world.nowUs | 0, hi32(world.nowUs), part);
    world.trace.foldDraw(value);
    return value;
  };
  if (there.lossPer65536 > 0 && chance(draw(PART.lossThere), there.lossPer65536)) return -1;
  if (back.lossPer65536 > 0 && chance(draw(PART.lossBack), back.lossPer65536)) return -1;
  return (
    latencyUs(draw(PART.latencyThere), there.latencyUsMin, there.latencyUsMean) +
    latencyUs(draw(PART.latencyBack), back.latencyUsMin, back.latencyUsMean)
  );
}

function echoUs(fleet: HostFleet, from: Machine, to: Machine): Us {
  const { world } = fleet;
  if (!fleet.reaches(from, to)) return -1;
  if (from.id === to.id) return 20;
  const there = world.network.link(from.id, to.id);
  const back = world.network.link(to.id, from.id);
  const tripUs = roundTripUs(fleet, [KEY, from.id, to.id], there, back);
  const heldUs =
    Math.max(0, there.clogUntilUs - world.nowUs, back.clogUntilUs - world.nowUs) + queuedUs(fleet, there, back);
  return tripUs < 0 ? -1 : heldUs + tripUs;
}

/** Least, mean, greatest and standard deviation of round trips; zeros without any. */
export function spreadOf(samples: readonly Us[]): readonly [Us, Us, Us, Us] {
  if (samples.length === 0) return [0, 0, 0, 0];
  const mean = samples.reduce((sum, us) => sum + us) / samples.length;
  const variance = samples.reduce((sum, us) => sum + (us - mean) * (us - mean), 0) / samples.length;
  return [
    samples.reduce((least, us) => Math.min(least, us)),
    mean,
    samples.reduce((most, us) => Math.max(most, us)),
    Math.sqrt(variance),
  ];
}

function summary(name: string, sent: number, samples: readonly Us[], tookUs: Us): string {
  const loss = Number((((sent - samples.length) * 100) / sent).toPrecision(6));
  return lines([
    `\n--- ${name} ping statistics ---`,
    `${sent} packets transmitted, ${samples.length} received, ${loss}% packet loss, time ${msText(tookUs, 0)}ms`,
    samples.length === 0
      ? ''
      : `rtt min/avg/max/mdev = ${spreadOf(samples)
          .map((us) => msText(us, 3))
          .join('/')} ms`,
  ]);
}

/** Three digits. */
const tripText = (us: Us): string => msText(us, us < 1_000 ? 3 : us < 9_995 ? 2 : us < 99_950 ? 1 : 0);

export const ping = tool(
  {
    name: 'ping',
    about: 'Round trips and loss: whether a host answers, not its service.',
    options: '-c= -i= -W= -w= -q -n -4',
    operands: 'HOST',
  },
  function* ({ args, fleet, machine, onHost, print }) {
    const [name = ''] = args.operands;
    const count = args.number('-c') ?? Number.POSITIVE_INFINITY;
    if (count < 1)
      return failed(1, `ping: invalid argument: '${count}': out of range: 1 <= value <= 9223372036854775807\n`);
    const intervalUs = Math.max(2_000, (args.number('-i') ?? 1) * SECOND);
    const [lingerUs, deadlineUs] = [
      (args.number('-W') || 10) * SECOND,
      (args.number('-w') || Number.POSITIVE_INFINITY) * SECOND,
    ];
    const to = fleet.machineOf(name, onHost);
    if (to === null) return failed(2, `ping: ${name}: Name or service not known\n`);
    const address = addressOf(to, name);
    const peer = args.has('-n') || name === address ? address : `${name} (${address})`;
    print(`PING ${name} (${address}) 56(84) bytes of data.\n`);
    const samples: Us[] = [];
    let sent = 0;
    for (let last = false; !last;) {
      const leftUs = deadlineUs - sent++ * intervalUs;
      const us = echoUs(fleet, machine, to);
      const answered = us >= 0 && us <= Math.min(lingerUs, leftUs);
      if (answered) samples.push(us);
      // With a deadline, -c counts answers and not requests.
      last = leftUs <= intervalUs || (args.has('-w') ? samples.length : sent) >= count;
      yield sleep(last ? (answered ? us : Math.min(lingerUs, leftUs)) : intervalUs);
      if (answered && !args.has('-q'))
        print(`64 bytes from ${peer}: icmp_seq=${sent} ttl=64 time=${tripText(us)} ms\n`);
    }
    const needed = args.has('-w') && args.has('-c') ? count : 1;
    return { ...ok(summary(name, sent, samples, (sent - 1) * intervalUs)), code: samples.length >= needed ? 0 : 1 };
  },
);
