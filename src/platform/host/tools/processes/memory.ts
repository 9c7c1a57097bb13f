import { SECOND } from '../../../../sim/time.ts';
import { failed, ok } from '../../command.ts';
import { gap, lines, sleep, tool } from '../../tool.ts';
import { MIB, memoryOf } from './process-table.ts';

/** As `free -h` has it: one decimal below 10, else cut off. */
function human(bytes: number): string {
  let [value, unit] = [bytes, 0];
  for (; value >= 1_000; unit++) value /= 1_024;
  return unit === 0 ? `${value}B` : `${value < 9.95 ? value.toFixed(1) : Math.floor(value)}${' KMGT'[unit]}i`;
}

export const free = tool(
  {
    name: 'free',
    about: 'Memory of this host. Page cache and swap are not in the account.',
    options: '-b,--bytes -k,--kibi -m,--mebi -g,--gibi -h,--human -t,--total -w,--wide',
  },
  ({ args, machine }) => {
    const unit = args.has('-g') ? 1_024 * MIB : args.has('-m') ? MIB : args.has('-b') ? 1 : 1_024;
    const size = (bytes: number): string => (args.has('-h') ? human(bytes) : String(Math.floor(bytes / unit)));
    const row = (name: string, cells: readonly string[]): string =>
      name.padEnd(8) + cells.map((cell) => cell.padStart(12)).join('');
    const { total, used, free: left } = memoryOf(machine);
    const unused = args.has('-w') ? ['shared', 'buffers', 'cache'] : ['shared', 'buff/cache'];
    return ok(
      lines([
        row('', ['total', 'used', 'free', ...unused, 'available']),
        row('Mem:', [total, used, left, ...unused.map(() => 0), left].map(size)),
        row('Swap:', [0, 0, 0].map(size)),
        ...(args.has('-t') ? [row('Total:', [total, used, left].map(size))] : []),
      ]),
    );
  },
);

export const memtester = tool(
  {
    name: 'memtester',
    about:
      'Holds memory and tests it, ten seconds a gigabyte and loop. The model keeps no broken cells: a flipped bit leaves nothing to find.',
    operands: 'SIZE [LOOPS]',
  },
  function* ({ args, machine, print }) {
    const [size = '', loopText = '0'] = args.operands;
    const [, count, unit = ''] = /^([1-9]\d{0,4})([MG]?)$/i.exec(size) ?? gap(args, `the size ${size}`);
    if (!/^\d+$/.test(loopText)) return failed(1, 'memtester: failed to parse number of loops\n');
    const loops = Number(loopText);
    const megabytes = Number(count) * (unit.toUpperCase() === 'G' ? 1_024 : 1);
    const memory = machine.cpu.model?.memory;
    const baseBytes = megabytes * MIB;
    if (memory !== undefined && baseBytes > memory.availableBytes()) {
      return failed(
        1,
        `memtester: cannot get ${megabytes} MB: ${Math.floor(memory.availableBytes() / MIB)} MB are available\n`,
      );
    }
    memory?.hold(args.name, { owner: 'other', command: args.name, baseBytes, bytesPerS: 0, limitBytes: baseBytes });
    try {
      for (let loop = 1; loops === 0 || loop <= loops; loop++) {
        print(`Loop ${loop}${loops === 0 ? '' : `/${loops}`}:\n`);
        yield sleep((megabytes * 10 * SECOND) / 1_024);
        print(
          lines(
            ['Stuck Address', 'Random Value', 'Bit Flip', 'Walking Ones'].map((test) => `  ${test.padEnd(20)}: ok`),
          ),
        );
      }
    } finally {
      memory?.release(args.name);
    }
    return ok('\nDone.\n');
  },
);
