import type { JournalLine } from '../../../../sim/host/journal.ts';
import type { Machine } from '../../../../sim/host/machine.ts';
import { MS, SECOND } from '../../../../sim/time.ts';
import { fixed } from '../../columns.ts';
import { type CommandResult, failed, ok, readingInput } from '../../command.ts';
import { type HostFleet, isOutput } from '../../host-fleet.ts';
import { sizeBytes, spanUs } from '../../journald.ts';
import { type Call, FOREVER_US, fail, gap, patternOf, type Steps, sleep, tool, until } from '../../tool.ts';
import { ctimeText, isoText, journalStamp, parseSinceMs } from '../../wall-time.ts';
import { serverPid } from '../processes/process-table.ts';
import { unitName } from './units.ts';

const PRIORITIES: readonly string[] = ['emerg', 'alert', 'crit', 'err', 'warning', 'notice', 'info', 'debug'];
const PRIORITY = { error: 3, warn: 4, info: 6, debug: 7 } as const;
const OTHER_FORMATS = /^(verbose|export|with-unit|json-(sse|seq)|short-(full|monotonic|unix|delta))$/;

export const lineMs = (fleet: HostFleet, line: JournalLine): number =>
  fleet.startWallMs + Math.floor(line.atWallUs / MS);
const identifierOf = (fleet: HostFleet, line: JournalLine): string =>
  isOutput(fleet, line) && fleet.processOn === undefined ? fleet.program : line.unit;

export const unitOf = (fleet: HostFleet, machine: Machine, line: JournalLine): string =>
  isOutput(fleet, line) ? (fleet.unitOn?.(machine) ?? fleet.unit) : line.unit;

/** What the process itself wrote. */
export function messageOf({ level, unit, text }: JournalLine): string {
  return level === 'info' || unit === 'kernel' ? text : `${level.toUpperCase()} ${text}`;
}

/** One line as journalctl prints it. */
export function journalText(
  fleet: HostFleet,
  machine: Machine,
  line: JournalLine,
  stamp = journalStamp(lineMs(fleet, line)),
): string {
  return `${stamp} ${machine.name} ${identifierOf(fleet, line)}${isOutput(fleet, line) ? `[${serverPid(line)}]` : ''}: ${messageOf(line)}\n`;
}

/** Shows each line that is logged from now on, for as long as `lasts` holds. */
export function* follow({ journal }: Machine, show: (line: JournalLine) => void, lasts = (): boolean => true): Steps {
  while (lasts()) {
    const last = journal.at(-1);
    yield until(() => journal.at(-1) !== last || !lasts(), FOREVER_US, 100 * MS);
    for (const line of journal.slice(last === undefined ? 0 : journal.lastIndexOf(last) + 1)) show(line);
  }
  return ok('');
}

function formatOf({ args, fleet, machine }: Call): (line: JournalLine) => string {
  const unixUs = (line: JournalLine): string => String(fleet.startWallMs * MS + line.atWallUs);
  const format = args.text('-o') ?? 'short';
  switch (format) {
    case 'short':
      return (line) => journalText(fleet, machine, line);
    case 'short-iso':
      return (line) => journalText(fleet, machine, line, `${isoText(lineMs(fleet, line)).slice(0, 19)}+0000`);
    case 'short-iso-precise':
      return (line) =>
        journalText(fleet, machine, line, `${isoText(lineMs(fleet, line)).slice(0, 20)}${unixUs(line).slice(-6)}+0000`);
    case 'short-precise':
      return (line) =>
        journalText(fleet, machine, line, `${journalStamp(lineMs(fleet, line))}.${unixUs(line).slice(-6)}`);
    case 'cat':
      return (line) => `${messageOf(line)}\n`;
    case 'json':
    case 'json-pretty':
      return (line) =>
        `${JSON.stringify(
          {
            __REALTIME_TIMESTAMP: unixUs(line),
            _HOSTNAME: machine.name,
            PRIORITY: String(PRIORITY[line.level]),
            SYSLOG_IDENTIFIER: identifierOf(fleet, line),
            ...(isOutput(fleet, line)
              ? { _SYSTEMD_UNIT: `${unitOf(fleet, machine, line)}.service`, _PID: String(serverPid(line)) }
              : {}),
            MESSAGE: messageOf(line),
          },
          null,
          format === 'json' ? 0 : '\t',
        )}\n`;
    default:
      return OTHER_FORMATS.test(format)
        ? gap(args, `the format ${format}`)
        : fail(1, `Unknown output format '${format}'.`);
  }
}

function priorityOf(word: string): number {
  const priority = /^[0-7]$/.test(word) ? Number(word) : PRIORITIES.indexOf(word);
  return priority < 0 ? fail(1, `Unknown log level ${word}`) : priority;
}

function filterOf({ args, fleet, machine, nowMs, mayDiffer }: Call): (line: JournalLine) => boolean {
  const [sinceMs = 0, untilMs = Number.POSITIVE_INFINITY] = [args.text('-S'), args.text('-U')].map((text) =>
    text === undefined
      ? undefined
      : (parseSinceMs(text, nowMs()) ??
        (/\d/.test(text) ? gap(args, `the time ${text}`) : fail(1, `Failed to parse timestamp: ${text}`))),
  );
  if (sinceMs > untilMs) fail(1, '--since= must be before --until=.');
  if (args.has('-f') && args.has('-r')) fail(1, 'Please specify either --reverse= or --follow=, not both.');
  if (args.has('-k') && args.has('-u')) gap(args, '-k beside -u');
  const [one = 7, other = 0] = args.text('-p')?.split('..').map(priorityOf) ?? [];
  const source = args.text('-g') ?? '';
  const pattern = patternOf(args, source, source === source.toLowerCase());
  const units = args.has('-k') ? ['kernel'] : args.all('-u').map(unitName);
  const named = patternOf(
    args,
    `^(?:${units.map((unit) => unit.replace(/[^\w*]/g, '.').replaceAll('*', '.*')).join('|') || '.*'})$`,
  );
  const boot = Number(args.text('-b') ?? 0);
  if (boot !== 0 && boot !== -1) gap(args, 'another boot');
  if (boot === -1) mayDiffer?.('journalctl -b -1, which shows all earlier boots of this run, if any,');
  return (line) =>
    named.test(unitOf(fleet, machine, line)) &&
    (!args.has('-t') || args.all('-t').includes(identifierOf(fleet, line))) &&
    (!args.has('-b', '-k') || line.atUs >= machine.boot.atUs === (boot === 0)) &&
    PRIORITY[line.level] >= Math.min(one, other) &&
    PRIORITY[line.level] <= Math.max(one, other) &&
    lineMs(fleet, line) >= sinceMs &&
    lineMs(fleet, line) <= untilMs &&
    pattern.test(messageOf(line));
}

function bytesText(bytes: number): string {
  let [value, unit] = [bytes, 0];
  for (; value >= 1_024; unit++) value /= 1_024;
  return unit === 0 ? `${value}B` : `${(Math.floor(value * 10) / 10).toFixed(1)}${' KMGT'[unit]}`;
}

function maintain({ args, fleet, machine }: Call): CommandResult {
  const journald = fleet.journald?.(machine) ?? gap(args, 'the size of this journal');
  if (args.has('--disk-usage'))
    return ok(`Archived and active journals take up ${bytesText(journald.usedBytes())} in the file system.\n`);
  if (args.has('--rotate')) journald.rotate();
  if (!args.has('--vacuum-size', '--vacuum-time')) return ok('');
  const [size = '0', age = '0'] = [args.text('--vacuum-size'), args.text('--vacuum-time')];
  const freed = journald.vacuum(
    sizeBytes(size) ?? gap(args, `the size ${size}`),
    spanUs(age) ?? gap(args, `the time ${age}`),
  );
  return failed(0, `Vacuuming done, freed ${bytesText(freed)} of archived journals from /var/log/journal.\n`);
}

/** Keeps a note that the lines were looked at. */
export const journalctl = tool(
  {
    name: 'journalctl',
    about: "What the service and the kernel logged on this host, with the times of the host's own clock.",
    options: `-u,--unit= -t,--identifier= -k,--dmesg -b,--boot=? -p,--priority= -g,--grep= -S,--since= -U,--until= -n,--lines=?
      -f,--follow -r,--reverse -o,--output= -q,--quiet -e,--pager-end -x,--catalog -l,--full -a,--all --utc --no-pager
      --disk-usage --rotate --vacuum-size= --vacuum-time=`,
    operands: '[MATCH...]',
  },
  function* (call) {
    const { args, fleet, machine, print } = call;
    if (args.operands.length > 0) gap(args, `the match ${args.operands[0]}`);
    yield sleep(20 * MS);
    if (args.has('--disk-usage', '--rotate', '--vacuum-size', '--vacuum-time')) return maintain(call);
    const [wanted, format] = [filterOf(call), formatOf(call)];
    const count = args.text('-n') ?? (args.has('-e') ? '1000' : args.has('-f') && !args.has('-S') ? '' : 'all');
    if (!/^(\d*|all)$/.test(count)) fail(1, `Failed to parse lines '${count}'`);
    const all = (fleet.journald?.(machine).lines() ?? machine.journal).filter(wanted);
    const shown = count === 'all' ? all : all.slice(Math.max(0, all.length - Number(count || 10)));
    if (args.has('-S', '-g', '-U') && count !== 'all' && !args.has('-r', '-f'))
      call.mayDiffer?.('which lines journalctl -n keeps beside --since, --until or --grep');
    if (shown.length > 0) fleet.keepEvidence('journal-excerpt', machine.id, 'journalctl');
    print((args.has('-r') ? shown.reverse() : shown).map(format).join(''));
    if (args.has('-f')) return yield* follow(machine, (line) => print(wanted(line) ? format(line) : ''));
    if (shown.length > 0) return ok('');
    const quiet = args.has('-q') || args.text('-o')?.startsWith('short') === false;
    return { ...ok(quiet ? '' : '-- No entries --\n'), code: args.has('-g') ? 1 : 0 };
  },
);

export const dmesg = tool(
  {
    name: 'dmesg',
    about: "The kernel's messages of this host since its boot.",
    options: '-T,--ctime -t,--notime -l,--level= -w,--follow',
  },
  function* ({ args, fleet, machine, print }) {
    const levels = args.list('-l').map((word) => priorityOf(word === 'warn' ? 'warning' : word));
    yield sleep(5 * MS);
    const show = (line: JournalLine): void => {
      const sinceUs = line.atUs - machine.boot.atUs;
      if (line.unit !== 'kernel' || sinceUs < 0 || (levels.length > 0 && !levels.includes(PRIORITY[line.level])))
        return;
      const stamp = args.has('-T') ? ctimeText(lineMs(fleet, line)) : fixed(sinceUs / SECOND, 12, 6);
      print(`${args.has('-t') ? '' : `[${stamp}] `}${line.text}\n`);
    };
    for (const line of machine.journal) show(line);
    return args.has('-w') ? yield* follow(machine, show) : ok('');
  },
);

const LOGGER = {
  name: 'logger',
  about: 'Adds to the journal.',
  options: '-t,--tag= -p,--priority= -s,--stderr -i',
  operands: '[MESSAGE...]',
};

export const logger = readingInput(
  tool(LOGGER, ({ args, machine, stdin, mayDiffer }) => {
    if (args.has('-p')) mayDiffer?.('the priority and the first word of this line in the journal');
    const priority = priorityOf(
      (args.text('-p') ?? 'notice')
        .replace(/.*\./, '')
        .replace(/^warn$/, 'warning')
        .replace('error', 'err'),
    );
    const level = (['error', 'warn', 'info'] as const).find((each) => priority <= PRIORITY[each]) ?? 'debug';
    const tag = args.text('-t') ?? 'root';
    const messages = args.operands.length > 0 ? [args.operands.join(' ')] : (stdin.match(/.+/g) ?? []);
    for (const text of messages) machine.logLine(tag, level, text);
    return failed(0, args.has('-s') ? messages.map((text) => `${tag}: ${text}\n`).join('') : '');
  }),
  (argv) =>
    argv.every((word, at) => word.startsWith('-') || /^(-[si]*[tp]|--tag|--priority)$/.test(argv[at - 1] ?? '')),
);
