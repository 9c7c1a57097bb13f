import { type DiskCounters, NO_REQUESTS } from '../../../../sim/disk/disk.ts';
import { SECOND } from '../../../../sim/time.ts';
import { fixed } from '../../columns.ts';
import { ok } from '../../command.ts';
import { type Call, fail, lines, sleep, tool } from '../../tool.ts';
import { schedule } from '../sysstat.ts';
import { type CpuReading, cpuUse, NO_CPU_TIME, readCpu } from './cpu-reading.ts';
import { MIB, memoryOf } from './process-table.ts';

type Reading = DiskCounters & CpuReading;

const HEADER: readonly string[] = [
  'procs -----------memory---------- ---swap-- -----io---- -system-- ------cpu-----',
  ' r  b   swpd   free   buff  cache   si   so    bi    bo   in   cs us sy id wa st',
];
const TOTALS: readonly string[] = ['total memory', 'used memory', 'free memory', 'total swap'];
const WIDTHS: readonly number[] = [2, 2, 6, 6, 6, 6, 4, 4, 5, 5, 4, 4, 2, 2, 2, 2, 2];
/** Without a terminal, procps takes the screen for 24 lines. */
const ROWS_PER_HEADER = 21;
const UNITS: ReadonlyMap<string, number> = new Map([
  ['k', 1_000],
  ['K', 1_024],
  ['m', 1_000_000],
  ['M', MIB],
]);

function row({ machine }: Call, before: Reading, now: Reading, unitBytes: number): string {
  const us = Math.max(1, now.atUs - before.atUs);
  const blocks = (name: keyof DiskCounters): number => ((now[name] - before[name]) * SECOND) / 1_024 / us;
  const { user, waiting, idle } = cpuUse(machine, before, now).all;
  // The server runs, or waits for the disk, when it did so for most of the interval.
  const processes = [now.threads.size + (now.loopUs - before.loopUs) / us, (now.diskBusyUs - before.diskBusyUs) / us];
  const memory = [0, Math.floor(memoryOf(machine).free / unitBytes), 0, 0, 0, 0];
  const cells = [...processes, ...memory, blocks('bytesRead'), blocks('bytesWritten'), 0, 0, user, 0, idle, waiting, 0];
  return cells.map((value, at) => fixed(value, WIDTHS[at] as number, 0)).join(' ');
}

export const vmstat = tool(
  {
    name: 'vmstat',
    about: 'Cores, memory and the data disk: first since the run began, then per interval.',
    options: '-n,--one-header -S,--unit= -w,--wide -s,--stats',
    operands: '[DELAY] [COUNT]',
  },
  function* (call) {
    const { args, fleet, machine } = call;
    const { everyUs, count } = schedule(args, args.operands);
    const unitBytes =
      UNITS.get(args.text('-S')?.[0] ?? 'K') ?? fail(1, 'vmstat: -S requires k, K, m or M (default is KiB)');
    if (args.has('-w', '-s')) call.mayDiffer?.('the form of vmstat -w and -s');
    const { total, used, free } = memoryOf(machine);
    const sizes = [total, used, free, 0].map((bytes) => `${fixed(bytes / unitBytes, 13, 0)} ${args.text('-S') ?? 'K'}`);
    if (args.has('-s')) return ok(lines(TOTALS.map((name, at) => `${sizes[at]} ${name}`)));
    let before: Reading = { ...NO_REQUESTS, ...NO_CPU_TIME };
    for (let done = 0; done < count; done++) {
      if (done > 0) yield sleep(everyUs);
      const now = { ...machine.disk.counters, ...readCpu(fleet, machine) };
      const isHeaded = (args.has('-n') ? done : done % ROWS_PER_HEADER) === 0;
      call.print(lines([...(isHeaded ? HEADER : []), row(call, before, now, unitBytes)]));
      before = now;
    }
    return ok('');
  },
);
