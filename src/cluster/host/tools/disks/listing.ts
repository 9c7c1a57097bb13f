import { MS } from '../../../../sim/time.ts';
import { ascending } from '../../columns.ts';
import { humanBytes } from '../../sizes.ts';
import { type Call, lines, sleep, tool } from '../../tool.ts';
import { ctimeText } from '../../wall-time.ts';
import { type DataEntry, entryOf } from './data-files.ts';

const BLOCK_BYTES = 4_096;

/** A name as it is shown, and what it stands for. */
type Named = readonly [string, DataEntry];

const sizeOf = ({ name, files }: DataEntry): number => files.get(name) ?? BLOCK_BYTES;
const takenBy = (entry: DataEntry): number => Math.ceil(sizeOf(entry) / BLOCK_BYTES) * BLOCK_BYTES;
const takenText = ({ args }: Call, bytes: number): string =>
  args.has('-h') ? humanBytes(bytes) : String(Math.ceil(bytes / (args.has('-m') ? 1_048_576 : 1_024)));

function childrenOf(call: Call, { name, files }: DataEntry): Named[] {
  const { dataDirectory, dataFolders } = call.fleet;
  const prefix = name === '' ? '' : `${name}/`;
  const below = [...files.keys(), ...dataFolders].filter((path) => path.startsWith(prefix));
  const names = new Set(below.map((path) => path.slice(prefix.length).split('/')[0] as string));
  return [...names]
    .sort(ascending)
    .map((child) => [child, entryOf(call, `${dataDirectory}/${prefix}${child}`) as DataEntry]);
}

function operandsOf(call: Call): { readonly found: Named[]; readonly stderr: string } {
  const [found, errors]: [Named[], string[]] = [[], []];
  for (const word of call.args.operands.length === 0 ? ['.'] : call.args.operands) {
    const entry = entryOf(call, word);
    if (entry === null) errors.push(`${call.args.name}: cannot access '${word}': No such file or directory`);
    else found.push([word, entry]);
  }
  return { found, stderr: lines(errors) };
}

export const du = tool(
  {
    name: 'du',
    about: 'Room taken in the data directory, by files that the simulation only accounts for as well.',
    options: '-s,--summarize -h,--human-readable -k -m -c,--total -a,--all -d,--max-depth= -x',
    operands: '[FILE...]',
  },
  function* (call) {
    const { args } = call;
    yield sleep(20 * MS);
    const depthMax = args.has('-s') ? 0 : (args.number('-d') ?? Number.POSITIVE_INFINITY);
    const visit = ([path, entry]: Named, depth: number): number => {
      let bytes = takenBy(entry);
      for (const [name, child] of childrenOf(call, entry))
        bytes += visit([`${path.replace(/\/$/, '')}/${name}`, child], depth + 1);
      if (depth === 0 || (depth <= depthMax && (entry.isFolder || args.has('-a'))))
        call.print(`${takenText(call, bytes)}\t${path}\n`);
      return bytes;
    };
    const { found, stderr } = operandsOf(call);
    const total = found.reduce((sum, each) => sum + visit(each, 0), 0);
    return { stdout: args.has('-c') ? `${takenText(call, total)}\ttotal\n` : '', stderr, code: stderr === '' ? 0 : 1 };
  },
);

/** The disk keeps no times: every file is as new as the listing. */
function rows({ args, fleet, nowMs }: Call, entries: Named[]): string {
  if (args.has('-S')) entries.sort(([, left], [, right]) => sizeOf(right) - sizeOf(left));
  if (args.has('-r')) entries.reverse();
  if (!args.has('-l')) return lines(entries.map(([name]) => name));
  const size = (entry: DataEntry): string => (args.has('-h') ? humanBytes(sizeOf(entry)) : String(sizeOf(entry)));
  const width = Math.max(...entries.map(([, entry]) => size(entry).length));
  return lines(
    entries.map(([name, entry]) =>
      [
        entry.isFolder ? 'drwxr-xr-x 2' : '-rw-r--r-- 1',
        fleet.unit,
        fleet.unit,
        size(entry).padStart(width),
        ctimeText(nowMs()).slice(4, 16),
        name,
      ].join(' '),
    ),
  );
}

export const ls = tool(
  {
    name: 'ls',
    about: 'Lists files of the data directory.',
    options: '-l -a,--all -A -h,--human-readable -1 -d,--directory -S -r,--reverse',
    operands: '[FILE...]',
  },
  function* (call) {
    const { args } = call;
    yield sleep(MS);
    const { found, stderr } = operandsOf(call);
    const opens = ([, entry]: Named): boolean => entry.isFolder && !args.has('-d');
    const folders = found.filter(opens).map(([path, folder]) => {
      const entries = [
        ...(args.has('-a') ? ['.', '..'] : []).map((name): Named => [name, folder]),
        ...childrenOf(call, folder),
      ];
      const total = takenText(
        call,
        entries.reduce((sum, [, entry]) => sum + takenBy(entry), 0),
      );
      return `${args.operands.length > 1 ? `${path}:\n` : ''}${args.has('-l') ? `total ${total}\n` : ''}${rows(call, entries)}`;
    });
    const parts = [
      rows(
        call,
        found.filter((each) => !opens(each)),
      ),
      ...folders,
    ];
    return { stdout: parts.filter((part) => part !== '').join('\n'), stderr, code: stderr === '' ? 0 : 2 };
  },
);
