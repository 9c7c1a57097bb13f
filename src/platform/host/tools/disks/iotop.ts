import { MS, SECOND } from '../../../../sim/time.ts';
import type { Arguments } from '../../arguments.ts';
import { padded } from '../../columns.ts';
import { ok } from '../../command.ts';
import { lines, sleep, tool } from '../../tool.ts';
import { processTable } from '../processes/process-table.ts';

/** The first report comes at once and tells of a moment, whatever `-d` says. */
const FIRST_US = 50 * MS;

function rateText(args: Arguments, bytesPerS: number, width: number): string {
  let [value, unit] = [bytesPerS, 0];
  for (; args.has('-k') ? unit < 1 : value >= 2_048; unit++) value /= 1_024;
  return padded(`${value.toFixed(2)} ${'BKMGT'[unit]}/s`, width);
}

export const iotop = tool(
  {
    name: 'iotop',
    about: 'Reads and writes of each process of this host, the busiest first.',
    options:
      '-b,--batch -o,--only -n,--iter= -d,--delay= -p,--pid= -u,--user= -P,--processes -k,--kilobytes -q,--quiet',
  },
  function* (call) {
    const { args } = call;
    const quiet = args.all('-q').length;
    const allows = (option: string, value: string): boolean => !args.has(option) || args.all(option).includes(value);
    for (let screen = 0; screen < (args.number('-n') ?? Number.POSITIVE_INFINITY); screen++) {
      const former = processTable(call);
      const us = Math.max(FIRST_US, screen === 0 ? 0 : (args.number('-d') ?? 1) * SECOND);
      yield sleep(us);
      const rates = processTable(call).map((each) => {
        const before = former.find(({ pid }) => pid === each.pid) ?? each;
        const rate = (name: 'readBytes' | 'writtenBytes'): number => ((each[name] - before[name]) * SECOND) / us;
        return { ...each, reads: rate('readBytes'), writes: rate('writtenBytes') };
      });
      const total = (name: 'reads' | 'writes'): string =>
        rateText(
          args,
          rates.reduce((sum, each) => sum + each[name], 0),
          14,
        );
      if (quiet < 3) {
        call.print(`Total DISK READ:   ${total('reads')} | Total DISK WRITE:   ${total('writes')}\n`);
        call.print(`Current DISK READ: ${total('reads')} | Current DISK WRITE: ${total('writes')}\n`);
      }
      if (quiet < (screen === 0 ? 2 : 1)) {
        call.print(
          `    ${args.has('-P') ? 'PID' : 'TID'}  PRIO  USER     DISK READ  DISK WRITE  SWAPIN      IO    COMMAND\n`,
        );
      }
      // Debian's kernel accounts no delays unless it is told to: SWAPIN and IO are one word.
      const rows = rates
        .filter(
          ({ pid, user, reads, writes }) =>
            allows('-p', String(pid)) && allows('-u', user) && (!args.has('-o') || reads + writes > 0),
        )
        .sort((left, right) => right.reads + right.writes - left.reads - left.writes)
        .map(
          ({ pid, user, reads, writes, command }) =>
            `${padded(pid, 7)} be/4 ${padded(user.slice(0, 8), -8)} ${rateText(args, reads, 11)} ${rateText(args, writes, 11)} ?unavailable?  ${command}`,
        );
      call.print(lines(rows));
    }
    return ok('');
  },
);
