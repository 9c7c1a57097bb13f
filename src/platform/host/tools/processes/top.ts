import { MINUTE, MS, SECOND } from '../../../../sim/time.ts';
import { clipped, fixed, padded } from '../../columns.ts';
import { failed, ok } from '../../command.ts';
import { type Call, gap, lines, sleep, tool } from '../../tool.ts';
import { clockText, plainText, two } from '../../wall-time.ts';
import { type CpuUse, coresOf, cpuUse, readCpu } from './cpu-reading.ts';
import { type HostProcess, MIB, memoryOf, processTable, shortName } from './process-table.ts';

/** The first screen tells of a moment, not of the time since boot. */
const FIRST_US = 200 * MS;
const HEADER = '    PID USER      PR  NI    VIRT    RES    SHR S  %CPU  %MEM     TIME+ COMMAND';

type Task = HostProcess & { readonly percent: number };

const ORDERS: ReadonlyMap<string, 'percent' | 'bytes' | 'cpuUs' | 'pid'> = new Map([
  ['%CPU', 'percent'],
  ['%MEM', 'bytes'],
  ['RES', 'bytes'],
  ['TIME+', 'cpuUs'],
  ['PID', 'pid'],
]);

const counted = (count: number, word: string): string => `${count} ${word}${count === 1 ? '' : 's'}`;

function sinceBoot({ fleet, machine }: Call): readonly [days: number, hours: number, minutes: number] {
  const minutes = Math.floor((fleet.world.nowUs - machine.boot.atUs) / MINUTE);
  return [Math.floor(minutes / 1_440), Math.floor(minutes / 60) % 24, minutes % 60];
}

export function loadsOf({ cpu: { model, usPerEvent } }: Call['machine']): readonly number[] {
  return model?.threads.loadAverages() ?? new Array<number>(3).fill(usPerEvent > 0 ? 1 : 0);
}

export function uptimeLine(call: Call): string {
  const [days, hours, minutes] = sinceBoot(call);
  const up = `${days > 0 ? `${counted(days, 'day')}, ` : ''}${hours > 0 ? `${padded(hours, 2)}:${two(minutes)}` : `${minutes} min`}`;
  const loads = loadsOf(call.machine);
  return ` ${clockText(call.nowMs())} up ${up},  1 user,  load average: ${loads.map((load) => load.toFixed(2)).join(', ')}`;
}

export const uptime = tool(
  { name: 'uptime', about: 'Wall clock of this host, time since boot, load.', options: '-p,--pretty -s,--since' },
  (call) => {
    const { args, fleet, machine } = call;
    if (args.has('-s')) return ok(`${plainText(call.nowMs() - (fleet.world.nowUs - machine.boot.atUs) / MS)}\n`);
    if (!args.has('-p')) return ok(`${uptimeLine(call)}\n`);
    const [days, hours, minutes] = sinceBoot(call);
    const parts = [counted(days, 'day'), counted(hours, 'hour'), counted(minutes, 'minute')];
    return ok(`up ${parts.filter((part) => !part.startsWith('0')).join(', ') || '0 minutes'}\n`);
  },
);

function summary(call: Call, tasks: readonly Task[], { user, waiting, idle }: CpuUse): string[] {
  const { total, used, free } = memoryOf(call.machine);
  const mib = (bytes: number): string => fixed(bytes / MIB, 9, 1);
  const running = tasks.filter(({ state }) => state === 'R').length;
  return [
    `top -${uptimeLine(call)}`,
    `Tasks: ${padded(tasks.length, 3)} total, ${padded(running, 3)} running, ${padded(tasks.length - running, 3)} sleeping,   0 stopped,   0 zombie`,
    `%Cpu(s):${fixed(user, 5, 1)} us,  0.0 sy,  0.0 ni,${fixed(idle, 5, 1)} id,${fixed(waiting, 5, 1)} wa,  0.0 hi,  0.0 si,  0.0 st `,
    `MiB Mem :${mib(total)} total,${mib(free)} free,${mib(used)} used,${mib(0)} buff/cache     `,
    `MiB Swap:${mib(0)} total,${mib(0)} free,${mib(0)} used.${mib(free)} avail Mem `,
  ];
}

/** KiB, or the first larger unit in which it fits. */
function sizeCell(bytes: number, width: number): string {
  const forms = [String(Math.floor(bytes / 1_024)), `${(bytes / MIB).toFixed(1)}m`];
  return (forms.find((form) => form.length <= width) ?? `${(bytes / MIB / 1_024).toFixed(1)}g`).padStart(width);
}

function taskLine({ args, machine, env }: Call, task: Task): string {
  const width = args.text('-w') === '' ? 512 : (args.number('-w') ?? (Number(env.get('COLUMNS')) || 80));
  const time = `${Math.floor(task.cpuUs / MINUTE)}:${((task.cpuUs % MINUTE) / SECOND).toFixed(2).padStart(5, '0')}`;
  return [
    padded(task.pid, 7),
    padded(clipped(task.user, 8), -8),
    ' 20   0',
    sizeCell(task.bytes, 7),
    sizeCell(task.bytes, 6),
    sizeCell(0, 6),
    task.state,
    fixed(task.percent, 5, task.percent < 999.95 ? 1 : 0),
    fixed((task.bytes * 100) / memoryOf(machine).total, 5, 1),
    padded(time, 9),
    clipped(args.has('-c') ? task.command : shortName(task.command), width - HEADER.indexOf('COMMAND') - 1),
  ].join(' ');
}

export const top = tool(
  {
    name: 'top',
    about: 'Load, memory and processes of this host. Names are cut to fit 80 columns: -c -w shows them whole.',
    options:
      '-b,--batch-mode -c,--cmdline-toggle -d,--delay= -H,--threads-show -i,--idle-toggle -n,--iterations= -o,--sort-override= -p,--pid= -u,-U= -w,--width=?',
  },
  function* (call) {
    const { args, fleet, machine, env } = call;
    if (!args.has('-b') && env.has('SSH_CONNECTION') && !env.has('SSH_TTY')) return failed(1, 'top: failed tty get\n');
    const by = ORDERS.get(args.text('-o')?.replace(/^\+/, '') ?? '%CPU') ?? gap(args, `the order ${args.text('-o')}`);
    if (args.has('-H')) call.mayDiffer?.('top -H, for which each process is one thread,');
    const screens = args.number('-n') ?? Number.POSITIVE_INFINITY;
    for (let screen = 0; screen < screens; screen++) {
      const [before, former] = [readCpu(fleet, machine), processTable(call)];
      yield sleep(screen === 0 ? FIRST_US : Math.max(10 * MS, (args.number('-d') ?? 3) * SECOND));
      const now = readCpu(fleet, machine);
      const tasks = processTable(call)
        .filter(({ pid }) => !args.has('-p') || args.list('-p').includes(String(pid)))
        .map((each) => {
          const usedUs = each.cpuUs - (former.find(({ pid }) => pid === each.pid) ?? each).cpuUs;
          return { ...each, percent: 100 * Math.min(coresOf(machine), Math.max(0, usedUs) / (now.atUs - before.atUs)) };
        })
        .sort((left, right) => right[by] - left[by]);
      const shown = tasks.filter(
        ({ user, percent }) => user === (args.text('-u') ?? user) && (percent > 0 || !args.has('-i')),
      );
      const head = [
        ...(screen === 0 ? [] : ['']),
        ...summary(call, tasks, cpuUse(machine, before, now).all),
        '',
        HEADER,
      ];
      call.print(lines([...head, ...shown.map((task) => taskLine(call, task))]));
    }
    return ok('');
  },
);
