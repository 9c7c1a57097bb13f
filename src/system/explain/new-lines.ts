/** The lines that nodes printed in a failed run, and not while all was well. */

import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { kindOfLine, levelOf, withoutTime } from '../../plan/line-kinds.ts';
import { cut } from '../../report/explain/words.ts';
import { MS } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { outageBegin } from './outage.ts';
import { ABOUT_DATA, ABOUT_PEERS } from './printed-words.ts';
import { lastStop, namedHosts, type Restart, suspectUntilUs } from './restart.ts';
import { type ProgramLine, programLines } from './story.ts';

/** Lines that follow each other this closely are one step. */
const EPISODE_US = 200 * MS;
const RECOVERY_US = 2_000 * MS;
const RECOVERY_LINES_MAX = 5;
const [EPISODES_MAX, LINES_MAX, LENGTH_MAX] = [3, 3, 170];

interface Episode {
  readonly host: number;
  readonly lines: ProgramLine[];
  untilUs: number;
}

export function printed(run: FailedRun, lines: readonly ProgramLine[]): ProgramLine[] {
  return lines.flatMap((line) =>
    line.host < run.plan.cluster.replicaCount && line.event?.type === 'print' && /^\S/.test(line.event.line)
      ? { ...line, text: line.event.line }
      : [],
  );
}

export function firstDisturbance({ records }: FailedRun): number {
  return records.findIndex(({ kind, event }) => kind === RECORD.fault || event?.type === 'last-restart');
}

function weightOf(line: string): number {
  return (
    { error: 3, warning: 1, other: 0 }[levelOf(line)] +
    (ABOUT_DATA.test(line) ? 2 : 0) -
    (ABOUT_PEERS.test(line) ? 3 : 0)
  );
}

/** The first line of each kind on each host. Without passing runs, the time before the first fault takes their place. */
function newLines(run: FailedRun, lines: readonly ProgramLine[]): ProgramLine[] {
  const { passing = [] } = run;
  const calmUntil = firstDisturbance(run);
  const calm = lines.filter(({ place, text }) => (calmUntil < 0 ? levelOf(text) !== 'error' : place < calmUntil));
  const usual = new Set(printed(run, [...calm, ...passing.flatMap(programLines)]).map(({ text }) => kindOfLine(text)));
  const seen = new Set<string>();
  const begin = outageBegin(run) ?? 0;
  return printed(run, lines).filter(({ place, host, text }) => {
    if (place < begin && levelOf(text) !== 'error') return false;
    // Where other runs were tried and none passed, a new line is no clue by itself.
    if (run.passing?.length === 0 && levelOf(text) !== 'error') return false;
    const kind = kindOfLine(text);
    return kind !== '' && !usual.has(kind) && seen.size < seen.add(`${host} ${kind}`).size;
  });
}

/** What a node says about its data while it recovers. These lines count even if an earlier boot had them, with other numbers. */
export function recoveryLines(run: FailedRun, { after }: Restart): ProgramLine[] {
  const lines = printed(run, after);
  const untilUs = run.records[lines[0]?.place ?? 0]!.atUs + RECOVERY_US;
  const telling = lines.filter(
    ({ place, text }) => run.records[place]!.atUs <= untilUs && ABOUT_DATA.test(kindOfLine(text)),
  );
  return [...Map.groupBy(telling, ({ text }) => kindOfLine(text)).values()].map(([first]) => first!);
}

function recoveryMoment(run: FailedRun, restart: Restart): Moment[] {
  const firstFault = firstDisturbance(run);
  const ofFirstBoot = new Set(
    printed(
      run,
      restart.before.filter(({ place }) => place < firstFault),
    ).map(({ text }) => kindOfLine(text)),
  );
  const lines = recoveryLines(run, restart).filter(({ text }) => !ofFirstBoot.has(kindOfLine(text)));
  const best = lines.toSorted((one, other) => weightOf(other.text) - weightOf(one.text)).slice(0, RECOVERY_LINES_MAX);
  const shown = lines.filter((line) => best.includes(line));
  const [first, ...details] = shown.map(({ text }) => cut(withoutTime(text), LENGTH_MAX));
  if (first === undefined) return [];
  return [
    {
      place: shown[0]!.place,
      host: restart.host,
      kind: 'event',
      text: `prints while it recovers: ${first}`,
      details,
      weight: 13,
    },
  ];
}

/** A node that is stuck often says nothing that looks like an error, but its last words show where it has stopped. */
function lastLineMoments(run: FailedRun, lines: readonly ProgramLine[], shown: readonly Moment[]): Moment[] {
  const { property, args } = run.finding;
  if (property !== 'INV-RECOVERS') return [];
  const last = printed(run, lines).findLast(({ host }) => run.nameOf(host) === args['on']);
  if (last === undefined || last.place < firstDisturbance(run)) return [];
  const { place, host } = last;
  const text = cut(withoutTime(last.text), LENGTH_MAX);
  const isNear = (moment: Moment): boolean =>
    moment.host === host && run.records[place]!.atUs - run.records[moment.place]!.atUs <= EPISODE_US;
  const said = shown.filter(isNear).flatMap((moment) => [moment.text, ...(moment.details ?? [])]);
  if (said.some((each) => each.includes(text))) return [];
  return [{ place, host, kind: 'event', text: `prints its last line: ${text}`, weight: 12, followsFault: true }];
}

/** `others` are the other steps, which may date the failure and quote some lines already. */
export function newLineMoments(
  run: FailedRun,
  lines: readonly ProgramLine[],
  restart: Restart | undefined,
  others: readonly Moment[],
): Moment[] {
  const sinceUs = others.find(({ symptom }) => symptom)?.symptom?.sinceUs ?? 0;
  const quoted = others.flatMap(({ text, details = [] }) => [text, ...details]).join('\n');
  const untilUs = suspectUntilUs(run);
  const named = namedHosts(run);
  const recovery = restart === undefined ? [] : recoveryMoment(run, restart);
  const told = new Set((restart === undefined ? [] : recoveryLines(run, restart)).map(({ text }) => kindOfLine(text)));
  // A crash has steps of its own, and its stack is no news.
  const crashes = lines.filter(({ event }) => event?.type === 'crash');
  const episodes: Episode[] = [];
  for (const line of newLines(run, lines)) {
    const { place, host, text } = line;
    const { atUs } = run.records[place]!;
    if (atUs > untilUs) break;
    const isOld =
      atUs < sinceUs &&
      (!named.includes(host) ||
        levelOf(text) === 'other' ||
        (run.finding.property === 'INV-RECOVERS' && lastStop(run, host, sinceUs) > place));
    if (isOld || quoted.includes(withoutTime(text))) continue;
    if (told.has(kindOfLine(text)) && (host === restart?.host || levelOf(text) !== 'error')) continue;
    if (crashes.some((crash) => host === crash.host && Math.abs(run.records[crash.place]!.atUs - atUs) < MS)) continue;
    const open = episodes.findLast((each) => each.host === host && atUs <= each.untilUs);
    open?.lines.push(line);
    if (open === undefined) episodes.push({ host, lines: [line], untilUs: atUs + EPISODE_US });
  }
  const moments = episodes.map(({ host, lines: own }): Moment => {
    const texts = own.map(({ text }) => text);
    const best = texts.toSorted((one, other) => weightOf(other) - weightOf(one)).slice(0, LINES_MAX);
    const shown = texts.filter((text) => best.includes(text) && weightOf(text) >= Math.min(0, weightOf(best[0]!)));
    const [first, ...details] = shown.map((text) => cut(withoutTime(text), LENGTH_MAX));
    const { place } = own[texts.indexOf(shown[0]!)]!;
    const weight = 7 + weightOf(best[0]!) + (named.includes(host) ? 1.5 : 0);
    const text = `prints${run.passing?.length ? ', unlike in passing runs' : ''}: ${first}`;
    return { place, host, kind: 'event', text, details, weight, topic: kindOfLine(first!) };
  });
  moments.sort((one, other) => other.weight - one.weight || other.place - one.place);
  const shown = [...recovery, ...moments.slice(0, EPISODES_MAX)];
  return [...shown, ...lastLineMoments(run, lines, [...shown, ...others])];
}
