import { MS } from '../../../../sim/time.ts';
import type { Arguments } from '../../arguments.ts';
import { padded, widthOf } from '../../columns.ts';
import { DATA_DEVICE } from '../../host-fleet.ts';
import { humanBytes, percentUp } from '../../sizes.ts';
import { type Call, gap, lines, sleep, tool } from '../../tool.ts';
import { diskName } from './data-files.ts';

export interface FileSystem {
  readonly source: string;
  readonly target: string;
  readonly size: number;
  readonly used: number;
  readonly avail: number;
}

const GIB = 1_073_741_824;
/** Nominal, unless the system fills it. */
const ROOT: FileSystem = { source: '/dev/root', target: '/', size: 20 * GIB, used: 8 * GIB, avail: 12 * GIB };
const BLOCKS: ReadonlyMap<string, number> = new Map([
  ['1', 1],
  ['K', 1_024],
  ['M', 1_048_576],
  ['G', GIB],
]);

const inodeTitle = (title: string): string =>
  title
    .replace(/^Size|.*-blocks/, 'Inodes')
    .replace(/^Avail.*/, 'IFree')
    .replace(/^Use/, 'IUse');

type Column = readonly [title: string, widthMin: number, cell: (each: FileSystem) => string];

function columnsOf(args: Arguments): Column[] {
  const block = args.text('-B') ?? (args.has('-i') ? '1' : args.has('-m') ? '1M' : '1K');
  const unit = block.replace(/^1(?=\D)/, '');
  const blockBytes = BLOCKS.get(unit) ?? gap(args, `the block size ${block}`);
  const [human, chosen] = [args.has('-h'), args.has('--output')];
  const posix = args.has('-P') && !human;
  const size = (bytes: number): string =>
    human ? humanBytes(bytes) : `${Math.ceil(bytes / blockBytes)}${block.startsWith('1') ? '' : unit}`;
  const all = new Map<string, Column>([
    ['source', ['Filesystem', -14, ({ source }) => source]],
    ['fstype', ['Type', -4, () => 'ext4']],
    [
      'size',
      [human ? 'Size' : `${posix ? blockBytes : `1${unit.replace('1', 'B')}`}-blocks`, 5, (each) => size(each.size)],
    ],
    ['used', ['Used', 5, ({ used }) => size(used)]],
    ['avail', [human || chosen ? 'Avail' : 'Available', 5, ({ avail }) => size(avail)]],
    ['pcent', [posix ? 'Capacity' : 'Use%', 4, (each) => `${percentUp(each.used, each.size)}%`]],
    ['target', ['Mounted on', -1, ({ target }) => target]],
  ]);
  const names = chosen ? args.list('--output') : [...all.keys()].filter((name) => name !== 'fstype' || args.has('-T'));
  return names.map((name) => all.get(name) ?? gap(args, `the field '${name}'`));
}

/** The root file system, and the data disk of a host that has one. */
export function fileSystems({ fleet, machine }: Pick<Call, 'fleet' | 'machine'>): [FileSystem, ...FileSystem[]] {
  const whole = fleet.rootDisk?.(machine) ?? ROOT;
  const root = { ...ROOT, ...whole, avail: whole.size - whole.used };
  if (!fleet.hasService(machine) || fleet.hasOneDisk === true) return [root];
  const { disk } = machine;
  const size = disk.capacityBytes;
  const data = {
    source: DATA_DEVICE,
    target: fleet.dataDirectory,
    size,
    used: Math.min(disk.usedBytes(), size),
    avail: disk.freeBytes(),
  };
  return [root, data];
}

/** mkfs.ext4 makes one for each 16 KiB. */
function inodesOf(each: FileSystem): FileSystem {
  const [size, used] = [Math.floor(each.size / 16_384), Math.ceil(each.used / 1_048_576)];
  return { ...each, size, used, avail: size - used };
}

export const df = tool(
  {
    name: 'df',
    about: 'Room on the data disk of this host, and on its root file system.',
    options:
      '-h,--human-readable -k -m -B,--block-size= -P,--portability -T,--print-type -l,--local --output=? -i,--inodes -x,--exclude-type=',
    operands: '[FILE...]',
  },
  function* (call) {
    const { args, fleet } = call;
    const columns = columnsOf(args);
    if (args.all('-x').includes('ext4')) gap(args, '-x ext4');
    yield sleep(5 * MS);
    if (args.has('-i')) call.mayDiffer?.('df -i, which takes one inode for each MiB in use,');
    const [root = ROOT, data = null] = fileSystems(call).map((each) => (args.has('-i') ? inodesOf(each) : each));
    const holding = (word: string): FileSystem | null => {
      const path = call.resolvePath?.(word) ?? word;
      if (fleet.hasOneDisk !== true && (path === DATA_DEVICE || diskName(fleet, path) !== null)) return data;
      return call.exists?.(path) === false ? null : root;
    };
    const found = (args.operands.length === 0 ? [root, data] : args.operands.map(holding)).filter(
      (each) => each !== null,
    );
    const errors = args.operands
      .filter((word) => holding(word) === null)
      .map((word) => `df: ${word}: No such file or directory`);
    const rows = [
      columns.map(([title]) => (args.has('-i') ? inodeTitle(title) : title)),
      ...found.map((each) => columns.map(([, , cell]) => cell(each))),
    ];
    const widths = columns.map(([, least], at) =>
      least < 0 ? Math.min(least, -widthOf(rows, at)) : Math.max(least, widthOf(rows, at)),
    );
    const texts = rows.map((row) =>
      row
        .map((cell, at) => padded(cell, widths[at] as number))
        .join(' ')
        .trimEnd(),
    );
    return { stdout: found.length === 0 ? '' : lines(texts), stderr: lines(errors), code: errors.length > 0 ? 1 : 0 };
  },
);
