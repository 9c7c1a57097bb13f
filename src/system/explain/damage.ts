/** Harm to files that needs no power loss. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { listText, stackText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { pathOf, stepOf } from './file-moments.ts';
import { suspectFromUs } from './restart.ts';
import type { ProgramLine } from './story.ts';

const DAMAGES_SHOWN = 2;

const changesFile = (line: ProgramLine): boolean =>
  isOfType(line.event, 'create', 'write', 'sync-begin', 'rename', 'remove', 'truncate', 'failure') &&
  pathOf(line).startsWith('/');

export function callText({ records }: FailedRun, { place, text, event }: ProgramLine): string {
  const stack = (event !== undefined && 'stack' in event && event.stack) || [];
  return `${secondsText(records[place]!.atUs)}  ${text}${stack.length > 0 ? `, in ${stackText(stack)}` : ''}`;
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
    const step = stepOf(line, ', and its next call on that file does not write the rest', details);
    const values = write.event?.type === 'write' ? write.event.values : [];
    return [{ ...step, weight: 14, blame: { mark: 'not resumed', path: event.path, values } }];
  });
  return moments.slice(-DAMAGES_SHOWN);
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
    return [{ place, host, kind: 'event', text, weight: 15, blame: { mark: 'in no volume', path: paths[0]! } }];
  });
}
