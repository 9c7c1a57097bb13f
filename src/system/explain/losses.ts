/** What power losses have undone. Most of it is harmless, so the files that a program then looked for come first. */

import { posix } from 'node:path';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType, type Placed } from '../../engine/recorded-events.ts';
import { isOfErrors } from '../../plan/facts/facts.ts';
import { hasLevel, levelOf } from '../../plan/line-kinds.ts';
import { neededFilesOf } from '../../plan/losses.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { eventsOf } from '../../report/explain/events-of.ts';
import { cut, listText } from '../../report/explain/words.ts';
import type { Undone } from '../../sim/disk/undone.ts';
import { MS } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { kindOfFile } from '../faults/crash-points/sites.ts';
import { exitsMeant } from './exits-meant.ts';
import { electionBeforeUs, fromHome, lossWords } from './notes.ts';
import type { ProgramLine } from './story.ts';
import { namedHosts, outageBegin, suspectFromUs } from './suspect-times.ts';

const [LOSSES_MAX, SOUGHT_MAX, NAMES_LENGTH_MAX] = [3, 2, 190];

export interface Loss extends Omit<Placed<unknown>, 'event'> {
  readonly change: Undone['change'];
  /** Of a rename, the new name. */
  readonly file: string;
  readonly text: string;
  /** Where a program on that host next tried to read the file. */
  readonly lookup: number | undefined;
  /** Whether a later error line of any node has the file's name in it. */
  readonly isMentioned: boolean;
  /** Whether it is mentioned, and was written only before its host first answered or started again. */
  readonly isOfFirstBoot: boolean;
}

const briefPath = (path: string): string => path.replace(/^(\/[^/]+){3,}\/(?=[^/]+\/[^/]+\/?$)/, '');
const lettersOf = (text: string): string => text.toLowerCase().replace(/[^a-z0-9]/g, '');

/** The path that a line reads. */
function pathRead({ event }: ProgramLine): string | undefined {
  if (event?.type === 'lookup') return event.path;
  const reads = event?.type === 'file-call' && /^(readFile|open|l?stat|access)$/.test(event.call);
  return reads ? posix.resolve(HOME, event.file) : undefined;
}

/** Servers create and remove many files that hold no data. */
function rankOf({ change, lookup, isMentioned }: Loss): number {
  const byKind = change === 'rename' ? 0 : change === 'write' ? 1 : 2;
  return (lookup === undefined ? 8 : isMentioned ? 0 : 4) + byKind;
}

const nodeNames = ({ plan, nameOf }: FailedRun): string[] =>
  Array.from({ length: plan.cluster.replicaCount }, (_, host) => nameOf(host));

/** The names that further runs may have used for the kind of this file. */
export const kindsOf = (run: FailedRun, file: string): string[] =>
  [nodeNames(run), []].map((names) => kindOfFile(posix.resolve(HOME, file), new Set(names)));

/** Further runs may have shown which files the failure needs. */
function mayBeNeeded(run: FailedRun, file: string, atUs: number): boolean {
  const needed = neededFilesOf(run.finding) ?? [];
  const kinds = kindsOf(run, file);
  if (run.harmless?.some(({ kind, fromUs }) => kinds.includes(kind) && atUs >= fromUs)) return false;
  return needed.length === 0 || kinds.some((kind) => needed.includes(kind));
}

function isOfFirstBoot(lines: readonly ProgramLine[], loss: Pick<Loss, 'host' | 'place' | 'file'>): boolean {
  const path = posix.resolve(HOME, loss.file);
  const earlier = lines.filter(({ host, place }) => host === loss.host && place < loss.place);
  const written = earlier.findLastIndex(({ event }) => event?.type === 'write' && event.path === path);
  return written >= 0 && !earlier.slice(0, written).some(({ event }) => isOfType(event, 'answer', 'restart'));
}

/** A panic has its level only in its first line, so the lines without one that follow an error at once count too. */
function errorLines({ records }: FailedRun, lines: readonly ProgramLine[]): ProgramLine[] {
  const lastErrorUs = new Map<number, number>();
  return lines.filter(({ text, event, host, place }) => {
    if (event?.type !== 'print') return false;
    const { atUs } = records[place]!;
    if (levelOf(text) === 'error' || /\bpanicked\b/.test(text)) lastErrorUs.set(host, atUs);
    if (hasLevel(text)) return levelOf(text) !== 'other';
    return atUs - (lastErrorUs.get(host) ?? -Infinity) <= MS;
  });
}

/** The likeliest cause comes first. A folder says nothing that the files in it do not. */
export function lossesOf(run: FailedRun, lines: readonly ProgramLine[]): Loss[] {
  const notes = eventsOf(run, 'loss')
    .map(({ event: { undone }, ...at }) => ({
      ...at,
      change: undone.change,
      file: fromHome(undone.to ?? undone.path),
      text: lossWords(undone),
    }))
    .filter(({ file, atUs }) => mayBeNeeded(run, file, atUs));
  if (notes.length === 0) return [];
  const distinct = new Map(notes.map((note) => [`${note.host} ${note.atUs} ${note.text}`, note]));
  const reads = Map.groupBy(lines, pathRead);
  const errors = errorLines(run, lines);
  const losses = [...distinct.values()].map((note): Loss => {
    const { file } = note;
    const isLater = ({ place }: ProgramLine): boolean => place > note.place;
    const lookup = reads
      .get(posix.resolve(HOME, file))
      ?.find((line) => line.host === note.host && isLater(line))?.place;
    const name = lettersOf(posix.basename(file));
    const isMentioned =
      lookup !== undefined &&
      name.length > 3 &&
      errors.some((line) => isLater(line) && lettersOf(line.text).includes(name));
    return { ...note, lookup, isMentioned, isOfFirstBoot: isMentioned && isOfFirstBoot(lines, note) };
  });
  const isTold = ({ file }: Loss): boolean =>
    file.endsWith('/') && losses.some((other) => other.file !== file && other.file.startsWith(file));
  // Replicas make up for what only one of them has lost.
  const alike = Map.groupBy(losses, ({ text, atUs }) => `${atUs} ${text}`);
  const spreadOf = ({ text, atUs }: Loss): number => alike.get(`${atUs} ${text}`)!.length;
  return losses
    .filter((loss) => !isTold(loss))
    .sort((one, other) => rankOf(one) - rankOf(other) || spreadOf(other) - spreadOf(one));
}

/** The losses in the files that a program has opened before this exit, unless it has since replaced or truncated them. */
function lossesBehind(exit: Placed<unknown>, lines: readonly ProgramLine[], losses: readonly Loss[]): Loss[] {
  const own = lines.filter(({ host, place }) => host === exit.host && place <= exit.place);
  const opened = own.slice(own.findLastIndex(({ event }) => event?.type === 'restart') + 1).map(pathRead);
  const lasting = losses.filter(({ host, place, file }) => {
    const path = posix.resolve(HOME, file);
    const repairs = ({ event }: ProgramLine): boolean =>
      event?.type === 'rename'
        ? event.to === path
        : isOfType(event, 'truncate', 'remove', 'create') && event.path === path;
    const isEarlier = host === exit.host && place < exit.place;
    return isEarlier && opened.includes(path) && !own.some((line) => line.place > place && repairs(line));
  });
  const times = [...new Set(lasting.map(({ atUs }) => atUs))].sort((one, other) => other - one).slice(0, SOUGHT_MAX);
  return lasting.filter(({ atUs }) => times.includes(atUs));
}

/** A node that fails or stays behind may have been harmed only by its own losses, and the cluster only by those of that time. */
export function suspectLosses(run: FailedRun, lines: readonly ProgramLine[], all: readonly Loss[]): readonly Loss[] {
  const [exit] = exitsMeant(run);
  if (exit !== undefined) return lossesBehind(exit, lines, all);
  const named = run.finding.property === 'INV-RECOVERS' && outageBegin(run) === undefined ? namedHosts(run) : [];
  const stoppedUs = new Map(eventsOf(run, 'stop').map(({ host, atUs }) => [host, atUs]));
  if (named.length > 0) return all.filter(({ host, atUs }) => named.includes(host) && atUs === stoppedUs.get(host));
  // A lost vote shows only at the next election.
  const fromUs = suspectFromUs(run) ?? 0;
  const electedUs = electionBeforeUs(run, fromUs);
  return all.filter(({ atUs, change }) => atUs >= (change === 'rename' ? electedUs : fromUs));
}

function lossText(losses: readonly Loss[], shownMax: number): string {
  const sought = losses.filter(({ lookup }) => lookup !== undefined);
  const shown = [...new Set((sought.length > 0 ? sought : losses).map(({ text }) => text))].slice(0, shownMax);
  return listText([...shown, ...(losses.some(({ text }) => !shown.includes(text)) ? ['more'] : [])]);
}

/** What the step of a power loss adds below its text. */
function lossDetails(losses: readonly Loss[], text: string): string[] {
  const hidden = losses.filter(({ lookup, file }) => lookup !== undefined && !text.includes(file));
  const names = cut([...new Set(hidden.map(({ file }) => posix.basename(file)))].join(', '), NAMES_LENGTH_MAX);
  const details = names === '' ? [] : [`the node later looks for these changed files too: ${names}`];
  const early = losses.find((loss) => loss.isOfFirstBoot);
  if (early === undefined) return details;
  const remedy = 'to test past this loss, set `bootMs: 40_000` or more beside `services`';
  return [...details, `${posix.basename(early.file)} was written only in the first boot; ${remedy}`];
}

/** The lost files that may have stopped a node. A failed check of the data has its own evidence. */
export function soughtIn({ finding }: FailedRun, losses: readonly Loss[]): Loss[] {
  if (finding.property !== 'INV-RECOVERS' && finding.property !== 'INV-NO-EXCEPTION') return [];
  const sought = losses.filter(
    ({ lookup, isMentioned }) => lookup !== undefined && isMentioned === losses[0]!.isMentioned,
  );
  return sought.filter(({ file }, at) => sought.findIndex((each) => each.file === file) === at).slice(0, SOUGHT_MAX);
}

export function lossMoments(run: FailedRun, losses: readonly Loss[]): Moment[] {
  const sought = soughtIn(run, losses);
  const fromUs = suspectFromUs(run) ?? Infinity;
  const undone = [...Map.groupBy(losses, ({ host, atUs }) => `${host} ${atUs}`).values()].map((group): Moment => {
    const { host, atUs } = group[0]!;
    // A fault is recorded after its effects, but must be told before them.
    const fault = run.records.findLastIndex((record) => record.kind === RECORD.fault && record.atUs === atUs);
    const place = Math.max(group[0]!.place, fault);
    const text = `the power loss undoes what was never synced: ${lossText(group, LOSSES_MAX)}`;
    const isSuspect = atUs >= fromUs || group.some((loss) => sought.includes(loss));
    const details = sought.length > 0 ? lossDetails(group, text) : [];
    return { place, host, kind: 'event', text, details, weight: isSuspect ? 12 : 6, topic: text };
  });
  const hostNames = new Set(nodeNames(run).length > 1 ? nodeNames(run) : []);
  const lookups = sought.map(
    ({ lookup, host, file, atUs }): Moment => ({
      place: lookup!,
      host,
      kind: 'check',
      text: `looks for ${file}`,
      weight: 9.9,
      cause: `the loss of unsynced changes to ${briefPath(file)}, which the restarted program looked for`,
      loss: { kind: kindOfFile(posix.resolve(HOME, file), hostNames), fromUs: atUs },
    }),
  );
  return [...undone, ...lookups];
}

/** How a headline names the last restart at `place`, if it has lost data or the failed check had passed before it. */
export function lastRestartCause(run: FailedRun, place: number, all: readonly Loss[]): string | undefined {
  const { event } = run.records[place]!;
  const { property, site } = run.finding;
  // Watches, the ends of leases and errors are checked only after it.
  if (
    event?.type !== 'last-restart' ||
    (property === 'INV-WORKLOAD' && (/watch|never ends/.test(site) || isOfErrors(site)))
  )
    return undefined;
  const losses = all.filter((loss) => loss.place > place);
  const what = `the ${event.losesPower ? 'power loss' : 'restart'} at the end of the run`;
  const blamed = neededFilesOf(run.finding)?.length ? losses : [];
  // `atEnd` always runs after it, and may have found a wrong answer from long before.
  if (property === 'INV-AT-END' && blamed.length === 0) return undefined;
  if (losses.length > 0) return blamed.length === 0 ? what : `${what}, which undid ${lossText(blamed, 1)}`;
  return property === 'INV-WORKLOAD' || site === 'service-stays-down' ? what : undefined;
}
