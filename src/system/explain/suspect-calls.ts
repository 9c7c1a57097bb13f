/** The calls that may have harmed the data of a program. A chain takes some as steps, and the others are details. */
import { posix } from 'node:path';
import type { Blame } from '../../engine/chain.ts';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { eventsOf } from '../../report/explain/events-of.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import type { Loss } from './losses.ts';
import { hasValue, type ProgramLine } from './story.ts';
import { suspectFromUs } from './suspect-times.ts';

const STORIES_SHOWN = 2;

const pathOf = ({ event }: ProgramLine): string => (event !== undefined && 'path' in event ? event.path : '');
const valuesOf = ({ event }: ProgramLine): readonly string[] => (event && 'values' in event ? event.values : []);

function suspect({ place, host, text }: ProgramLine, more: string, blame: Blame): Moment {
  return { place, host, kind: 'event', text: text + more, weight: 14, topic: `${place}`, blame };
}

/** The rename that a loss has undone, or the first write since the last sync of its file, which may have had other names. */
function undoneCall(before: readonly ProgramLine[], { change, file }: Loss): ProgramLine | undefined {
  let path = posix.resolve(HOME, file);
  if (change === 'rename') return before.findLast(({ event }) => event?.type === 'rename' && event.to === path);
  let first: ProgramLine | undefined;
  for (const line of change === 'write' ? before.toReversed() : []) {
    const { event } = line;
    if (event?.type === 'rename' && `${path}/`.startsWith(`${event.to}/`))
      path = event.path + path.slice(event.to.length);
    else if (pathOf(line) !== path) continue;
    else if (event?.type === 'write') first = line;
    else if (event?.type === 'sync-end' || event?.type === 'create') break;
  }
  return first;
}

/** The calls behind the first of these losses whose files a program has looked for. */
export function undoneCalls(run: FailedRun, lines: readonly ProgramLine[], losses: readonly Loss[]): Moment[] {
  const powerLosses = eventsOf(run, 'stop').filter(({ event }) => event.cause === 'power-loss');
  const stories = losses
    .filter(({ lookup }) => lookup !== undefined)
    .map((loss): Moment[] => {
      const boot = powerLosses.findLast(({ host, atUs }) => host === loss.host && atUs < loss.atUs)?.place ?? -1;
      const before = lines.filter(({ host, place }) => host === loss.host && place > boot && place < loss.place);
      const call = undoneCall(before, loss);
      if (call === undefined) return [];
      const path = posix.resolve(HOME, loss.file);
      const later = before.filter(({ place }) => place > call.place);
      // Any change may be lost just before its sync. A sync is missing only if the node went on to something else.
      const goesOn = later.some(({ event }) => isOfType(event, 'send', 'answer', 'rename', 'remove', 'create'));
      // A file that gets its name back has what was written to it after it had been replaced.
      const stray = later.filter(({ event }) => event?.type === 'write' && event.formerPath === path).slice(0, 1);
      const blame = { path, values: [call, ...stray].flatMap(valuesOf), mark: goesOn ? 'no fsync yet' : undefined };
      // A killed program leaves its writes in the page cache. The next one reads them, and may take them for durable.
      const restart = later.filter(({ event }) => event?.type === 'restart').slice(0, 1);
      const facts = [
        `A change to ${posix.basename(path)} had no finished fsync, even after a restart, when the power failed.`,
      ];
      return [
        suspect(call, `, which is still not durable at the power loss at ${secondsText(loss.atUs)}`, blame),
        ...restart.map((line) => suspect(line, '', { ...blame, facts, mark: 'from the page cache' })),
        ...stray.map((write) => suspect(write, '', { ...blame, mark: 'the replaced file' })),
      ];
    });
  return stories
    .filter(({ length }) => length > 0)
    .slice(0, STORIES_SHOWN)
    .flat();
}

/** The first recovery that discards acknowledged values, and does not write them again. */
export function discardingCalls(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const acknowledged = eventsOf(run, 'outcome').flatMap(({ event }) => (event.isProgress && event.value) || []);
  const fromUs = suspectFromUs(run) ?? 0;
  const recovering = new Set<number>();
  for (const line of lines.filter(({ place }) => run.records[place]!.atUs >= fromUs)) {
    const { event, host, place } = line;
    if (event?.type === 'restart') recovering.add(host);
    // Once the system serves again, a node discards old data as a matter of course.
    if (event?.type === 'outcome' && event.isProgress) recovering.clear();
    if (!isOfType(event, 'remove', 'truncate') || !recovering.has(host) || event.values.length === 0) continue;
    const later = lines.filter((each) => each.host === host && each.place > place && each.event?.type === 'write');
    const rewritten = later.flatMap(valuesOf);
    const gone = acknowledged.filter((value) => hasValue(event.values, value) && !hasValue(rewritten, value));
    const blame = { mark: `discards ${gone[0]}`, path: event.path, values: gone };
    if (gone.length > 0)
      return [suspect(line, `, which discards ${countText(gone.length, 'acknowledged value')}`, blame)];
  }
  return [];
}

/** Short writes after which the program's next change to that file was no write of the rest. */
export function shortWrites(lines: readonly ProgramLine[]): Moment[] {
  const moments = lines.flatMap((line): Moment[] => {
    const { event, host, place } = line;
    if (event?.type !== 'short-write') return [];
    const calls = lines.filter(
      (each) => each.host === host && (each.event?.type === 'restart' || pathOf(each) === event.path),
    );
    const write = calls.findLast((each) => each.place < place && each.event?.type === 'write');
    const next = calls.find(
      (each) => each.place > place && !isOfType(each.event, 'delay', 'lookup', 'sync-end'),
    )?.event;
    const isResumed = next?.type === 'write' && next.bytes === event.bytes - event.storedBytes;
    if (write === undefined || next === undefined || isResumed || isOfType(next, 'restart', 'truncate')) return [];
    const blame = { mark: 'not resumed', path: event.path, values: valuesOf(write) };
    return [suspect(line, ', and its next call on that file does not write the rest', blame)];
  });
  return moments.slice(-STORIES_SHOWN);
}

/** Files outside volumes that a program had synced, or that held values of the workload. Each node has one step at most. */
export function discardedFiles(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const keepsData = ({ event }: ProgramLine): boolean =>
    event?.type === 'sync-begin' || (event?.type === 'write' && event.values.length > 0);
  const data = new Set(lines.filter(keepsData).map(pathOf));
  for (const { event } of lines) if (event?.type === 'rename' && data.has(event.path)) data.add(event.to);
  const fromUs = suspectFromUs(run) ?? 0;
  const told = new Set<number>();
  return eventsOf(run, 'discard').flatMap(({ event, host, atUs, place }): Moment[] => {
    const paths = event.paths.filter((path) => data.has(path));
    if (paths.length === 0 || atUs < fromUs || told.has(host)) return [];
    told.add(host);
    const names = listText(paths.length > 3 ? [...paths.slice(0, 2), `${paths.length - 2} more files`] : paths);
    const text = `loses ${names} with its container, because ${paths.length > 1 ? 'they are' : 'it is'} in no volume that is kept`;
    return [{ place, host, kind: 'event', text, weight: 15, blame: { mark: 'in no volume', path: paths[0]! } }];
  });
}
