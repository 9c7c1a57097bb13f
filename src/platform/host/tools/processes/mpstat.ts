import { fixed, padded } from '../../columns.ts';
import { ok } from '../../command.ts';
import { type Call, lines, sleep, tool } from '../../tool.ts';
import { clockText } from '../../wall-time.ts';
import { banner, schedule, usage } from '../sysstat.ts';
import { type CpuReading, coresOf, cpuUse, NO_CPU_TIME, readCpu } from './cpu-reading.ts';

const HEADER = '     CPU    %usr   %nice    %sys %iowait    %irq   %soft  %steal  %guest  %gnice   %idle';
/** The row of all cores together. */
const ALL = -1;

/** Rows that `-P` names. */
function wantedCores({ args, machine }: Call): number[] {
  const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, at) => from + at);
  return (args.text('-P') ?? 'all').split(',').flatMap((part) => {
    if (part === 'all') return [ALL];
    if (part === 'ALL') return range(ALL, coresOf(machine) - 1);
    const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? usage(args);
    return Number(from) > Number(to) || Number(to) >= coresOf(machine) ? usage(args) : range(Number(from), Number(to));
  });
}

export const mpstat = tool(
  {
    name: 'mpstat',
    about: 'Use of the cores of this host. All work counts as %usr.',
    options: '-P= -u',
    operands: '[INTERVAL] [COUNT]',
  },
  function* (call) {
    const { args, fleet, machine, print, nowMs } = call;
    const { everyUs, count } = schedule(args, args.operands);
    const wanted = wantedCores(call);
    const repeatsHeader = wanted.some((core) => core !== ALL);
    const rows = (label: string, from: CpuReading): string => {
      const { all, cores } = cpuUse(machine, from, readCpu(fleet, machine));
      return lines(
        wanted.map((core) => {
          const { user, waiting, idle } = cores[core] ?? all;
          const cells = [user, 0, 0, waiting, 0, 0, 0, 0, 0, idle].map((value) => fixed(value, 8, 2));
          return `${label}${padded(core === ALL ? 'all' : core, 8)}${cells.join('')}`;
        }),
      );
    };
    print(banner(call));
    if (everyUs === 0) return ok(`\n${clockText(nowMs())}${HEADER}\n${rows(clockText(nowMs()), NO_CPU_TIME)}`);
    const first = readCpu(fleet, machine);
    for (let report = 0; report < count; report++) {
      const [before, since] = [readCpu(fleet, machine), clockText(nowMs())];
      yield sleep(everyUs);
      if (report === 0 || repeatsHeader) print(`\n${since}${HEADER}\n`);
      print(rows(clockText(nowMs()), before));
    }
    return ok(`${repeatsHeader ? `\nAverage:${HEADER}\n` : ''}${rows('Average:', first)}`);
  },
);

export const nproc = tool({ name: 'nproc', about: 'The number of cores.', options: '--all' }, ({ machine }) =>
  ok(`${coresOf(machine)}\n`),
);
