/** What had happened to the files that a node read before it failed. The damage may be several restarts old. */
import { posix } from 'node:path';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { listText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { stackText } from './code-moments.ts';
import { pathOf, stepOf, undoneMoments } from './file-moments.ts';
import type { Loss } from './losses.ts';
import { lastStop, restartAt, suspectFromUs } from './restart.ts';
import type { ProgramLine } from './story.ts';

export const CALLS_SHOWN = 5;
const DAMAGES_SHOWN = 2;
const FILES_SHOWN = 3;
const CHANGES: ReadonlySet<string | undefined> = new Set([
  'create',
  'write',
  'sync-begin',
  'rename',
  'remove',
  'truncate',
  'failure',
]);

export const changesFile = (line: ProgramLine): boolean =>
  CHANGES.has(line.event?.type) && pathOf(line).startsWith('/');

export function callText({ records }: FailedRun, { place, text, event }: ProgramLine): string {
  const stack = (event !== undefined && 'stack' in event && event.stack) || [];
  return `${secondsText(records[place]!.atUs)}  ${text}${stack.length > 0 ? `, in ${stackText(stack)}` : ''}`;
}

export function callsStep(
  run: FailedRun,
  { place, host }: ProgramLine,
  text: string,
  calls: readonly ProgramLine[],
): Moment {
  const details = calls.map((call) => callText(run, call));
  return {
    place,
    atUs: run.records[place]!.atUs,
    host,
    kind: 'event',
    text,
    details,
    weight: 13.5,
    topic: `${text} ${place}`,
  };
}

/** The work that a restart has interrupted. `before` are the node's lines until then. */
export function lastCalls(run: FailedRun, before: readonly ProgramLine[]): Moment[] {
  const calls = before.filter(changesFile).slice(-CALLS_SHOWN);
  return calls.length === 0
    ? []
    : [callsStep(run, calls.at(-1)!, 'makes its last changes to files before it stops', calls)];
}

/** The losses in the files at `paths` that the node has not since truncated, removed or replaced. */
export function lastingLosses(own: readonly ProgramLine[], losses: readonly Loss[], paths: readonly string[]): Loss[] {
  const lasting = losses.filter(({ host, place, file }) => {
    const path = posix.resolve(HOME, file);
    const repairs = ({ event }: ProgramLine): boolean =>
      event?.type === 'rename'
        ? event.to === path
        : (event?.type === 'truncate' || event?.type === 'remove' || event?.type === 'create') && event.path === path;
    const isEarlier = host === own[0]?.host && place < own.at(-1)!.place;
    return isEarlier && paths.includes(path) && !own.some((line) => line.place > place && repairs(line));
  });
  const times = [...new Set(lasting.map(({ atUs }) => atUs))].sort((one, other) => other - one).slice(0, DAMAGES_SHOWN);
  return lasting.filter(({ atUs }) => times.includes(atUs));
}

/** The calls that these losses have undone, and what the node then did with each file. */
export function aroundLosses(run: FailedRun, lines: readonly ProgramLine[], losses: readonly Loss[]): Moment[] {
  return [...Map.groupBy(losses, ({ host, atUs }) => `${host} ${atUs}`).values()].flatMap((same) => {
    const { host, atUs, place, file } = same[0]!;
    const stop = lastStop(run, host, atUs);
    const undone = stop < 0 ? [] : undoneMoments(run, restartAt(run, lines, stop), same);
    const path = posix.resolve(HOME, file);
    const later = lines.filter((line) => line.host === host && line.place > place);
    const calls = later.filter((line) => changesFile(line) && pathOf(line) === path).slice(0, 3);
    if (calls.length === 0) return undone;
    const said = later.filter((line) => line.place < calls[0]!.place && line.event?.type === 'print').slice(-2);
    return [...undone, callsStep(run, calls[0]!, `goes on with ${file}`, [...said, ...calls])];
  });
}

/** Short writes after which the program's next change to that file was no write of the rest. */
export function shortWrites(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const moments = lines.flatMap((line, at): Moment[] => {
    const { event, host } = line;
    if (event?.type !== 'short-write') return [];
    const isOfFile = (other: ProgramLine): boolean =>
      other.host === host && changesFile(other) && pathOf(other) === event.path;
    const write = lines.findLast((other, index) => index < at && isOfFile(other));
    const next = lines.find(
      (other, index) => index > at && (isOfFile(other) || (other.host === host && other.event?.type === 'restart')),
    );
    const isResumed = next?.event?.type === 'write' && next.event.bytes === event.bytes - event.storedBytes;
    if (write === undefined || next === undefined || !isOfFile(next) || isResumed || next.event?.type === 'truncate')
      return [];
    const details = [write, next].map((call) => callText(run, call));
    return [
      {
        ...stepOf(line, ', and its next call on that file does not write the rest', details),
        weight: 14,
        mark: 'not resumed',
        followsFault: true,
      },
    ];
  });
  return moments.slice(-DAMAGES_SHOWN);
}

/** Whether the writes that this sync was to make durable have one of these values. */
function wasToStore(sync: ProgramLine, lines: readonly ProgramLine[], values: readonly string[]): boolean {
  const own = lines.filter(
    (line) => line.host === sync.host && line.place < sync.place && pathOf(line) === pathOf(sync),
  );
  const unsynced = own.slice(own.findLastIndex(({ event }) => event?.type === 'sync-end') + 1);
  const written = unsynced.flatMap(({ event }) => (event?.type === 'write' ? event.values : []));
  // The byte after a value may happen to be a digit.
  return written.some((each) => values.some((value) => each.startsWith(value)));
}

/**
 * After a failed sync the page cache can have data that never reaches the disk, so the harm shows much later. With `values`,
 * only the syncs count that were to store one of them.
 */
export function failedSyncs(run: FailedRun, lines: readonly ProgramLine[], values?: readonly string[]): Moment[] {
  const goesOn = (line: ProgramLine): boolean => changesFile(line) || /^(exit|restart)$/.test(line.event?.type ?? '');
  const calls = lines.filter(goesOn);
  const moments = calls.flatMap((line, at): Moment[] => {
    if (line.event?.type !== 'failure' || !line.event.call.endsWith('sync')) return [];
    if (values !== undefined && !wasToStore(line, lines, values)) return [];
    const later = calls.slice(at + 1).filter(({ host }) => host === line.host);
    const endsFile = ({ event }: ProgramLine): boolean =>
      event?.type === 'rename' ? event.to === pathOf(line) : event?.type === 'remove' && event.path === pathOf(line);
    if (later.some(endsFile)) return [];
    const details = later.slice(0, 3).map((call) => callText(run, call));
    return [
      {
        ...stepOf(line, '; the lines below show what the node does next', details),
        weight: 14,
        mark: 'disk error',
        followsFault: true,
      },
    ];
  });
  return moments.slice(-DAMAGES_SHOWN);
}

/** A file that was left behind long ago shows only when the node next reads its files. `life` is the start that fails. */
export function lastFilesRead(run: FailedRun, before: readonly ProgramLine[], life: readonly ProgramLine[]): Moment[] {
  const lookups = life.filter(({ event }) => event?.type === 'lookup');
  const paths = [...new Set(lookups.map(pathOf))].slice(-FILES_SHOWN);
  const writes = paths.flatMap(
    (path) => before.findLast((line) => line.event?.type === 'write' && pathOf(line) === path) ?? [],
  );
  const shown = before.filter(changesFile).slice(-CALLS_SHOWN);
  if (writes.every((write) => shown.includes(write))) return [];
  return [callsStep(run, lookups.at(-1)!, 'opens its files, whose last writes were these', writes)];
}

/** Files outside volumes that a program had synced, or that held values of the workload. Each node has one step at most. */
export function discardedFiles(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const keepsData = ({ event }: ProgramLine): boolean =>
    event?.type === 'sync-begin' || (event?.type === 'write' && event.values.length > 0);
  const data = new Set(lines.filter(keepsData).map(pathOf));
  for (const { event } of lines) if (event?.type === 'rename' && data.has(event.path)) data.add(event.to);
  const fromUs = suspectFromUs(run) ?? 0;
  const told = new Set<number>();
  return run.records.flatMap(({ event, host, atUs }, place): Moment[] => {
    const paths = event?.type === 'discard' && atUs >= fromUs ? event.paths.filter((path) => data.has(path)) : [];
    if (paths.length === 0 || told.has(host)) return [];
    told.add(host);
    const names = listText(paths.length > 3 ? [...paths.slice(0, 2), `${paths.length - 2} more files`] : paths);
    const text = `loses ${names} with its container, because ${paths.length > 1 ? 'they are' : 'it is'} in no volume that is kept`;
    return [{ place, host, kind: 'event', text, weight: 15, mark: 'in no volume' }];
  });
}
