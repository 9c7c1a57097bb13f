/** The file calls around a restart that can explain missing data: what it undid, what it kept, and what the recovery discarded. */
import { posix } from 'node:path';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { SECOND } from '../../sim/time.ts';
import type { Loss } from './losses.ts';
import type { Restart } from './restart.ts';
import type { ProgramLine } from './story.ts';

const [VALUES_SHOWN, STORIES_SHOWN] = [4, 2];
/** A call so soon after another one is taken to belong to the same piece of work. */
const SAME_WORK_US = SECOND / 10;

type Stop = Pick<Restart, 'before' | 'atUs'>;
type ValuesOf = (line: ProgramLine) => string[];

export const pathOf = ({ event }: ProgramLine): string => (event !== undefined && 'path' in event ? event.path : '');
const discards = ({ event }: ProgramLine): boolean => event?.type === 'remove' || event?.type === 'truncate';

export function stepOf({ place, host, text }: ProgramLine, more: string, details: string[] = []): Moment {
  return { place, host, kind: 'event', text: text + more, details, weight: 13, topic: `${place}` };
}

function blamed(moment: Moment, mark: string | undefined, path: string, values: readonly string[] = []): Moment {
  return { ...moment, blame: { mark, path, values } };
}

function valuesText(values: readonly string[]): string {
  const rest = values.length - VALUES_SHOWN;
  return listText(rest > 0 ? [...values.slice(0, VALUES_SHOWN), `${rest} more`] : values);
}

/** Finds the acknowledged values among the bytes of a call. The byte after a value may happen to be a digit. */
function acknowledgedIn({ records }: FailedRun): ValuesOf {
  const all = new Map(
    records.flatMap(({ event }) => (event?.type === 'outcome' ? [[event.value, event.isProgress]] : [])),
  );
  return ({ event }) => {
    const found = event !== undefined && 'values' in event ? event.values : [];
    const values = found.map(
      (word) => [word, word.slice(0, -1), word.slice(0, -2)].find((each) => all.has(each)) ?? '',
    );
    return [...new Set(values)].filter((value) => all.get(value));
  };
}

/** The first write since the last sync of the file, which may have had other names. */
function firstUnsyncedWrite(before: readonly ProgramLine[], finalPath: string): ProgramLine | undefined {
  let path = finalPath;
  let first: ProgramLine | undefined;
  for (const line of before.toReversed()) {
    const { event } = line;
    if (event?.type === 'rename' && `${path}/`.startsWith(`${event.to}/`))
      path = event.path + path.slice(event.to.length);
    else if (pathOf(line) !== path) continue;
    else if (event?.type === 'write') first = line;
    else if (event?.type === 'sync-end' || event?.type === 'create') break;
  }
  return first;
}

function lostRename({ before, atUs }: Stop, path: string): Moment[] {
  const rename = before.findLast(({ event }) => event?.type === 'rename' && event.to === path);
  if (rename === undefined) return [];
  const onOld = before.filter(
    ({ place, event }) => place > rename.place && event && 'formerPath' in event && event.formerPath === path,
  );
  const sync = onOld.findLast(({ event }) => event?.type === 'sync-end');
  const writes = onOld.filter(({ place, event }) => event?.type === 'write' && place < (sync?.place ?? 0));
  const values = writes.flatMap(({ event }) => (event?.type === 'write' ? event.values : []));
  const late = stepOf(rename, `, which is still not durable at ${secondsText(atUs)}`);
  const undone = blamed(late, 'no fsync yet', path, values);
  if (writes.length === 0) return [undone];
  const detail = `The power loss gives this old file its name back, with the ${countText(writes.length, 'write')} that it got after the rename.`;
  return [undone, blamed(stepOf(writes[0]!, ', and syncs it', [detail]), 'the replaced file', path, values)];
}

function lostWrite(run: FailedRun, { before, atUs }: Stop, path: string, losses: readonly Loss[]): Moment[] {
  const write = firstUnsyncedWrite(before, path);
  if (write === undefined) return [];
  const valuesOf = acknowledgedIn(run);
  const isNear = ({ place }: ProgramLine): boolean =>
    Math.abs(run.records[place]!.atUs - run.records[write.place]!.atUs) < SAME_WORK_US;
  const isUndone = (line: ProgramLine): boolean =>
    losses.some(({ file }) => posix.resolve(HOME, file) === pathOf(line));
  const removal = before.find(
    (line) => line.event?.type === 'remove' && isNear(line) && !isUndone(line) && valuesOf(line).length > 0,
  );
  const late = stepOf(write, `, and no sync of that file ends before the power loss at ${secondsText(atUs)}`);
  // Any write may be lost just before its sync. A sync is missing only if the node went on to something else.
  const goesOn = ({ place, event }: ProgramLine): boolean =>
    place > write.place && isOfType(event, 'send', 'answer', 'rename', 'remove', 'create');
  const unsynced = blamed(late, before.some(goesOn) ? 'no fsync yet' : undefined, path, valuesOf(write));
  if (removal === undefined) return [unsynced];
  const held = countText(valuesOf(removal).length, 'acknowledged value');
  const removed = stepOf(removal, `, which holds ${held}; the power loss does not undo this`);
  return [unsynced, blamed(removed, 'stays removed', path, valuesOf(removal))];
}

/** The calls behind the likeliest losses of each power loss. `all` is sorted by that likelihood. */
export function undoneMoments(run: FailedRun, lines: readonly ProgramLine[], all: readonly Loss[]): Moment[] {
  const steps = [...Map.groupBy(all, ({ host, atUs }) => `${host} ${atUs}`).values()].flatMap((losses) => {
    const { host, atUs, place } = losses[0]!;
    const stop = { atUs, before: lines.filter((line) => line.host === host && line.place < place) };
    const stories = losses
      .filter(({ lookup }) => lookup !== undefined)
      .map(({ change, file }) => {
        const path = posix.resolve(HOME, file);
        if (change === 'rename') return lostRename(stop, path);
        return change === 'write' ? lostWrite(run, stop, path, losses) : [];
      });
    return stories
      .filter(({ length }) => length > 0)
      .slice(0, STORIES_SHOWN)
      .flat();
  });
  return [...new Map(steps.map((step) => [step.place, step])).values()];
}

/** A recovery that discards acknowledged values, and does not write them again. */
export function discardedMoments(run: FailedRun, { before, after }: Restart, lines: readonly ProgramLine[]): Moment[] {
  const valuesOf = acknowledgedIn(run);
  const writesIn = (own: readonly ProgramLine[]): ProgramLine[] => own.filter(({ event }) => event?.type === 'write');
  const rewritten = new Set(writesIn(after).flatMap(valuesOf));
  const goneIn = (line: ProgramLine): string[] => valuesOf(line).filter((value) => !rewritten.has(value));
  // Once the system serves again, a node discards old data as a matter of course.
  const servesAt = run.records.findIndex(
    ({ event }, place) => place > (after[0]?.place ?? 0) && event?.type === 'outcome' && event.isProgress,
  );
  const cut = after.find(
    (line) => discards(line) && (servesAt < 0 || line.place < servesAt) && goneIn(line).length > 0,
  );
  if (cut === undefined) return [];
  const gone = goneIn(cut);
  const what = `, which discards ${countText(gone.length, 'acknowledged value')} (${valuesText(gone)})`;
  const discarded = blamed(stepOf(cut, what), `discards ${gone[0]}`, pathOf(cut), gone);
  const copies = writesIn(before).filter(
    (line) => pathOf(line) !== pathOf(cut) && valuesOf(line).some((value) => gone.includes(value)),
  );
  const copied = new Set(copies.flatMap(valuesOf));
  const single = gone.filter((value) => !copied.has(value));
  const write = writesIn(before).find((line) => valuesOf(line).includes(single[0] ?? ''));
  if (write === undefined || copies.length === 0) return [discarded];
  const detail = `No write of this node to another file shows ${valuesText(single)}. The other values that it later discards also went to a file such as ${pathOf(copies.at(-1)!)}.`;
  const answer = lines.find(({ event }) => event?.type === 'outcome' && event.value === single[0])!;
  return [stepOf(answer, ''), stepOf(write, `, with ${single[0]}`, [detail]), discarded];
}
