import { ok } from '../../../platform/host/command.ts';
import { NETWORK_DEVICE } from '../../../platform/host/host-fleet.ts';
import { fail, gap, lines, sleep, tool } from '../../../platform/host/tool.ts';
import { SECOND } from '../../../sim/time.ts';
import type { Fleet } from './fleet.ts';

/** What fills a link of a gigabit. */
const FULL_KIB_PER_S = 115_000;

export const nethogs = tool<Fleet>(
  {
    name: 'nethogs',
    about: "The processes that fill the host's link. None is on docker0: a compose project has a bridge of its own.",
    options: '-t -c= -d=',
    operands: '[DEVICE]',
  },
  function* ({ args, fleet, machine, print }) {
    const [device = NETWORK_DEVICE] = args.operands;
    if (!args.has('-t')) gap(args, 'the screen, without -t,');
    if (device !== NETWORK_DEVICE && !fleet.interfaces(machine).some(({ name }) => name === device))
      fail(1, 'No devices to monitor.');
    for (let left = args.number('-c') || Number.POSITIVE_INFINITY; left > 0; left--) {
      yield sleep((args.number('-d') || 1) * SECOND);
      const hogs = [...fleet.site.neighbours].filter(({ takes }) => takes === 'bandwidth' && device === NETWORK_DEVICE);
      const rate = Math.floor(FULL_KIB_PER_S / hogs.length);
      const rows = hogs.map(({ command, pid }) => `${command.split(' ')[0]}/${pid}/1000\t${rate}\t0`);
      print(lines(['', 'Refreshing:', ...rows, 'unknown TCP/0/0\t0\t0']));
    }
    return ok('');
  },
);
