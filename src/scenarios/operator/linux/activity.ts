/** Programs that show what the processes of a host do, from the counters that `top` and `vmstat` read. */
import { fixed, padded } from '../../../platform/host/columns.ts';
import { ok } from '../../../platform/host/command.ts';
import { type Call, gap, lines, type Steps, sleep, type Tool, tool } from '../../../platform/host/tool.ts';
import { socketTable } from '../../../platform/host/tools/network/socket-table.ts';
import { cpuUse, NO_CPU_TIME, readCpu } from '../../../platform/host/tools/processes/cpu-reading.ts';
import {
  type HostProcess,
  memoryOf,
  processTable,
  shortName,
} from '../../../platform/host/tools/processes/process-table.ts';
import { sendSignal } from '../../../platform/host/tools/processes/signals.ts';
import { loadsOf } from '../../../platform/host/tools/processes/top.ts';
import { banner, schedule } from '../../../platform/host/tools/sysstat.ts';
import { clockText } from '../../../platform/host/wall-time.ts';
import { SECOND } from '../../../sim/time.ts';

/** Starts to measure, since boot or from now. The result gives the rows for the time that has passed. */
type Report = (call: Call, sinceBoot: boolean) => () => readonly (readonly (string | number)[])[];

/** The reports of sysstat, one for each interval. Without an interval there is one, for the time since boot. */
function* reports(call: Call, kinds: Readonly<Record<string, readonly [titles: string, Report]>>): Steps {
  const { args, print, nowMs } = call;
  const { everyUs, count } = schedule(args, args.operands);
  const chosen = Object.entries(kinds).filter(([option]) => args.has(option));
  const line = (cells: readonly (string | number)[]): string =>
    clockText(nowMs()) +
    cells.map((cell) => ` ${typeof cell === 'number' ? fixed(cell, 9, 2) : padded(cell, 9)}`).join('');
  call.mayDiffer?.(`${args.name}, which has only the columns that are modelled and no history,`);
  print(banner(call));
  for (let done = 0; done < count; done++) {
    const begun = (chosen.length > 0 ? chosen : Object.entries(kinds).slice(0, 1)).map(
      ([, [titles, report]]) => [titles, report(call, everyUs === 0)] as const,
    );
    if (everyUs > 0) yield sleep(everyUs);
    for (const [titles, end] of begun) print(lines(['', line(titles.split(' ')), ...end().map(line)]));
  }
  return ok('');
}

const cores: Report = ({ fleet, machine }, sinceBoot) => {
  const before = sinceBoot ? NO_CPU_TIME : readCpu(fleet, machine);
  return () => {
    const { user, waiting, idle } = cpuUse(machine, before, readCpu(fleet, machine)).all;
    return [['all', user, 0, 0, waiting, 0, idle]];
  };
};

const kilobytes = (bytes: number): string => String(Math.floor(bytes / 1_024));

const memory: Report =
  ({ machine }) =>
  () => {
    const { total, used, free } = memoryOf(machine);
    return [[...[free, free, used].map(kilobytes), (100 * used) / total]];
  };

/** A row for each process. `rate` gives the growth of one of its counters in a second. */
function ofProcesses(
  cells: (
    rate: (counter: 'cpuUs' | 'readBytes' | 'writtenBytes') => number,
    each: HostProcess,
    call: Call,
  ) => (string | number)[],
): Report {
  return (call, sinceBoot) => {
    const { args, fleet, machine } = call;
    const [before, beganUs] = sinceBoot ? [[], machine.boot.atUs] : [processTable(call), fleet.world.nowUs];
    const isWanted = ({ pid }: HostProcess): boolean =>
      (args.text('-p') ?? 'ALL') === 'ALL' || args.list('-p').includes(String(pid));
    return () =>
      processTable(call)
        .filter(isWanted)
        .map((each) => {
          const earlier = before.find(({ pid }) => pid === each.pid);
          const seconds = Math.max(1, fleet.world.nowUs - beganUs) / SECOND;
          const own = cells((counter) => (each[counter] - (earlier?.[counter] ?? 0)) / seconds, each, call);
          return [String(each.pid), ...own, shortName(each.command)];
        });
  };
}

const sar = tool(
  { name: 'sar', about: 'Cores, memory and load of this host.', options: '-u -r -q', operands: '[INTERVAL] [COUNT]' },
  (call) =>
    reports(call, {
      '-u': ['CPU %user %nice %system %iowait %steal %idle', cores],
      '-r': ['kbmemfree kbavail kbmemused %memused', memory],
      '-q': ['ldavg-1 ldavg-5 ldavg-15', () => () => [loadsOf(call.machine)]],
    }),
);

const pidstat = tool(
  {
    name: 'pidstat',
    about: 'Cores, memory and disk by process.',
    options: '-u -r -d -p=',
    operands: '[INTERVAL] [COUNT]',
  },
  (call) =>
    reports(call, {
      '-u': ['PID %CPU Command', ofProcesses((rate) => [(100 * rate('cpuUs')) / SECOND])],
      '-r': [
        'PID RSS %MEM Command',
        ofProcesses((_rate, { bytes }, { machine }) => [kilobytes(bytes), (100 * bytes) / memoryOf(machine).total]),
      ],
      '-d': [
        'PID kB_rd/s kB_wr/s Command',
        ofProcesses((rate) => [rate('readBytes') / 1_024, rate('writtenBytes') / 1_024]),
      ],
    }),
);

const pstree = tool(
  {
    name: 'pstree',
    about: 'The processes, each on a line below its parent.',
    options: '-p,--show-pids -a,--arguments',
    operands: '[PID]',
  },
  (call) => {
    const { args } = call;
    const all = processTable(call);
    const below = (each: HostProcess, indent: string): string[] => [
      `${indent}${args.has('-a') ? each.command : shortName(each.command)}${args.has('-p') ? `(${each.pid})` : ''}`,
      ...all
        .filter(({ parentPid }) => parentPid === each.pid)
        .flatMap((child) => below(child, `${indent.replace('|-', '| ')}  |-`)),
    ];
    call.mayDiffer?.('the layout of pstree');
    return ok(
      lines(all.filter(({ pid }) => String(pid) === (args.operands[0] ?? '1')).flatMap((each) => below(each, ''))),
    );
  },
);

const fuser = tool(
  {
    name: 'fuser',
    about: 'The process that listens on a TCP port.',
    options: '-k,--kill -v,--verbose -n,--namespace= --signal=',
    operands: 'PORT/tcp',
  },
  (call) => {
    const { args, fleet, machine } = call;
    const [word = ''] = args.operands;
    const port = Number(/^(\d+)(?:\/tcp)?$/.exec(word)?.[1] ?? gap(args, 'the users of a file'));
    const owner = socketTable(fleet, machine).find(({ local }) => local.port === port)?.owner;
    const process = processTable(call).find(({ pid }) => pid === owner?.pid);
    if (process === undefined) return { ...ok(''), code: 1 };
    if (args.has('-k')) sendSignal(args, process, 'KILL');
    return { stdout: padded(process.pid, 6), stderr: `${port}/tcp:\n`, code: 0 };
  },
);

export const ACTIVITY: Readonly<Record<string, Tool>> = { fuser, pidstat, pstree, sar };
