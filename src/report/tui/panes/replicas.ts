import type { Column } from '../../../engine/look.ts';
import { cell, cellText, type Line, shortNames, type Tone } from '../line.ts';
import type { Recording } from '../recording/recording.ts';
import { PROCESS_WORDS } from '../recording/words.ts';
import { nameCell, nameCells, ROOMY } from './names.ts';

/** Columns of the wide table; a narrow one leaves out the system's own columns, the narrowest shortens names, too. */
const WIDE = 80;
const NARROW = 56;
/** The numbers that every system has, with their widths. */
const NUMBERS = [
  ['term', 4],
  ['opNumber', 6],
  ['commitNumber', 7],
] as const;

/** One line a server: what it is, where it stands, what it has in use. `>` marks the host of the present event. */
export function replicaLines(run: Recording, state: Float64Array, host: number, width: number): Line[] {
  const wide = width >= WIDE;
  const nameWidth = width < NARROW ? shortWidth(run) : nameCells(run, 11, width);
  const roleWidth = width < ROOMY ? 7 : 11;
  const { heads, columns } = run.layout.parts;
  const numbers = numbersOf(run.layout).map(([name, cells]) => cell(heads[name], cells, 'right'));
  const own = columns.map((column) => cell(column.head, column.width, 'right'));
  const head = wide
    ? ` ${cell('host', nameWidth)} process  ${cell('role', roleWidth)} status      ${[...numbers, ...own].join('')}`
    : ` ${cell(width < NARROW ? '' : 'host', nameWidth)} process  status     ${shortNumbers(run.layout, (name) => heads[name])}`;
  const lines: Line[] = [[{ text: head, tone: 'quiet' }]];
  for (const server of run.layout.shownServers) {
    lines.push(replicaLine(run, state, { server, here: server === host, wide, nameWidth, roleWidth }));
  }
  return lines;
}

/** A system without a log of its own, such as a user's service, names none of them. */
function numbersOf({ parts }: Recording['layout']): (readonly [(typeof NUMBERS)[number][0], number])[] {
  const named = NUMBERS.filter(([name]) => parts.heads[name] !== '');
  return named.map(([name, cells]) => [name, parts.heads[name] === 'ballot' ? 'ballot'.length : cells]);
}

function shortNumbers(layout: Recording['layout'], textOf: (name: (typeof NUMBERS)[number][0]) => string): string {
  const [first, ...others] = numbersOf(layout);
  return first === undefined
    ? ''
    : `${cell(textOf(first[0]), first[1], 'right')} ${others.map(([name]) => textOf(name)).join('/')}`;
}

/** As wide as the longest short name of a server, within reason. */
function shortWidth({ layout: { parts } }: Recording): number {
  const names = parts.hosts.slice(0, parts.serverCount).map(({ name }) => shortNames(cellText(name)));
  return Math.min(8, Math.max(3, ...names.map(({ length }) => length)));
}

interface Place {
  readonly server: number;
  readonly here: boolean;
  readonly wide: boolean;
  readonly nameWidth: number;
  readonly roleWidth: number;
}

function replicaLine(
  { layout }: Recording,
  state: Float64Array,
  { server, here, wide, nameWidth, roleWidth }: Place,
): Line {
  const value = (name: Parameters<typeof layout.server>[1]): number => state[layout.server(server, name)] as number;
  const process = PROCESS_WORDS[value('process')] ?? '?';
  const role = layout.parts.words[value('role')] ?? '?';
  const leads = role === 'primary' || role === 'leader';
  const status = layout.parts.words[value('status')] ?? '?';
  const full = cellText(layout.parts.hosts[server]?.name ?? '');
  const name = nameCell(nameWidth < 11 ? shortNames(full) : full, nameWidth);
  const first = { text: `${here ? '>' : ' '}${name} `, tone: here ? ('title' as const) : ('plain' as const) };
  const processTone: Tone = process === 'up' ? 'plain' : 'bad';
  const statusTone: Tone = status === 'normal' || status === 'standby' ? 'good' : status === '-' ? 'quiet' : 'warn';
  // What a dead process last was says nothing about what it would be now; its numbers are kept for comparison.
  const numbers: Tone = process === 'up' ? 'plain' : 'quiet';
  const numberOf = (name: (typeof NUMBERS)[number][0]): string =>
    layout.parts.isReported && role === '-' && value(name) === 0 ? '-' : String(value(name));
  if (!wide) {
    const where = process !== 'up' ? '-' : leads ? role.toUpperCase() : status === '-' ? role : status;
    return [
      first,
      { text: cell(process, 9), tone: processTone },
      { text: cell(where, 11), tone: leads ? 'title' : statusTone },
      { text: shortNumbers(layout, numberOf), tone: numbers },
    ];
  }
  return [
    first,
    { text: cell(process, 9), tone: processTone },
    {
      text: `${cell(role === 'primary' ? 'PRIMARY' : role, roleWidth)} `,
      tone: leads ? 'title' : 'plain',
    },
    { text: cell(status, 12), tone: statusTone },
    ...numbersOf(layout).map(([number, cells]) => ({
      text: cell(numberOf(number), cells, 'right'),
      tone: numbers,
    })),
    ...layout.parts.columns.map(({ width, unit, warnAbove = Infinity }, column) => {
      const number = state[layout.column(server, column)] as number;
      const tone: Tone = Math.abs(number) > warnAbove ? 'warn' : numbers;
      return { text: cell(numberText(number, unit), width, 'right'), tone };
    }),
  ];
}

function numberText(number: number, unit: Column['unit']): string {
  if (unit === 'per-mille') return `${Math.floor(number / 10)}%`;
  return unit === 'tenth-ms' ? clockText(number) : String(number);
}

/** Tenths of a millisecond from true time. */
function clockText(tenths: number): string {
  const sign = tenths < 0 ? '-' : '+';
  const size = Math.abs(tenths);
  return size >= 10_000 ? `${sign}${(size / 10_000).toFixed(2)} s` : `${sign}${(size / 10).toFixed(1)} ms`;
}
