/** The steps of a failure in which a program exits or stays down. They end at its first such exit, and not at the check. */
import type { FailedRun, Moment, Symptom } from '../../engine/narrator.ts';
import { withoutTime } from '../../plan/line-kinds.ts';
import { messageOf } from '../../plan/messages.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { countText, cut } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { SECOND } from '../../sim/time.ts';
import {
  aroundLosses,
  CALLS_SHOWN,
  changesFile,
  failedSyncs,
  lastCalls,
  lastFilesRead,
  lastingLosses,
  shortWrites,
} from './damage.ts';
import { isErrorLine } from './excerpt.ts';
import { pathOf } from './file-moments.ts';
import { lastLines, lastPeer } from './last-lines.ts';
import type { Loss } from './losses.ts';
import { firstDisturbance } from './new-lines.ts';
import { electionBeforeUs } from './notes.ts';
import type { ProgramLine } from './story.ts';

const ABOUT_AN_EXIT = /^(service-stays-down|not-healthy|not-within-mttr|node-does-not-answer|fatal-exit)/;
const LAST_LINES = 20;
/** A node that has run for so long since its last exit has another problem. */
const STAYS_UP_US = 20 * SECOND;

/** The steps that lead to a symptom, and the losses among them. */
export interface Lead {
  readonly moments: readonly Moment[];
  readonly losses: readonly Loss[];
}

/** The lines of a program from its start to this one. */
function lifeUntil(end: Pick<ProgramLine, 'host' | 'place'>, lines: readonly ProgramLine[]): ProgramLine[] {
  const before = lines.filter(({ host, place }) => host === end.host && place <= end.place);
  return before.slice(
    Math.max(
      0,
      before.findLastIndex(({ event }) => event?.type === 'restart'),
    ),
  );
}

function lastWords(life: readonly ProgramLine[]): ProgramLine[] {
  const printed = life.filter(({ event }) => event?.type === 'print');
  const errors = printed.slice(-LAST_LINES).filter(({ text }) => isErrorLine(text));
  return (errors.length > 0 ? errors : printed).slice(-2);
}

/** The exits that the finding is about. For a node that stays down, those are its last ones that have the same message. */
function exitsMeant(run: FailedRun, lines: readonly ProgramLine[]): ProgramLine[] {
  const { site, args, atUs } = run.finding;
  if (!ABOUT_AN_EXIT.test(site)) return [];
  const timeOf = ({ place }: ProgramLine): number => run.records[place]!.atUs;
  const named = String(args['on'] ?? args['pending']).split(' ');
  const own = lines.filter(
    ({ host, event }) => /^(exit|restart|print)$/.test(event?.type ?? '') && named.includes(run.nameOf(host)),
  );
  const exits = own.filter(({ event }) => event?.type === 'exit');
  const meant = exits.find((exit) => timeOf(exit) === args['exitedUs']);
  if (meant !== undefined) return [meant];
  const latest = own.findLast(({ event }) => event?.type !== 'print');
  if (exits.length === 0 || (latest?.event?.type === 'restart' && atUs - timeOf(latest) > STAYS_UP_US)) return [];
  // Many nodes exit during the first boot until their peers are up, which is not the beginning of the trouble.
  const calmUntil = Math.min(firstDisturbance(run), exits.at(-1)!.place - 1);
  const messages = exits.map((exit) => messageOf(lastWords(lifeUntil(exit, own)).at(-1)?.text ?? ''));
  const hasRecovered = (at: number): boolean =>
    at + 1 < exits.length && timeOf(exits[at + 1]!) - timeOf(lifeUntil(exits[at + 1]!, own)[0]!) > STAYS_UP_US;
  return exits
    .slice(exits.findLastIndex(({ place }, at) => place <= calmUntil || hasRecovered(at)) + 1)
    .filter((exit) => messages[exits.indexOf(exit)] === messages.at(-1));
}

/** A node that fails before it has talked to anybody has failed on its files. Otherwise its peers have a part in it. */
function leadTo(
  run: FailedRun,
  lines: readonly ProgramLine[],
  life: readonly ProgramLine[],
  all: readonly Loss[],
): Lead & { readonly symptom: Symptom } {
  const { host, place } = life.at(-1)!;
  const own = lines.filter((line) => line.host === host && line.place <= place);
  const before = own.filter((line) => line.place < life[0]!.place);
  const workedUs = run.records[before.filter(changesFile).slice(-CALLS_SHOWN)[0]?.place ?? 0]!.atUs;
  const lastChange = before.findLast(changesFile)?.place ?? 0;
  const sought = life.filter(({ event }) => event?.type === 'lookup').map(pathOf);
  const lasting = lastingLosses(own, all, sought);
  if (!life.some(({ event }) => event?.type === 'send' || event?.type === 'answer')) {
    const losses = all.filter(
      (loss) => lasting.includes(loss) || (loss.host === host && loss.place > lastChange && loss.place < place),
    );
    return {
      losses,
      symptom: { sinceUs: workedUs, isLocal: true },
      moments: [
        ...aroundLosses(run, own, lasting),
        ...shortWrites(run, own),
        ...failedSyncs(run, own),
        ...lastCalls(run, before),
        ...lastFilesRead(run, before, life),
      ],
    };
  }
  const losses = lasting.filter(({ atUs }) => atUs >= workedUs);
  const span = {
    sinceUs: electionBeforeUs(run, run.records[place]!.atUs),
    untilPlace: lastWords(life).at(-1)?.place ?? place,
  };
  const said = lastLines(run, lines, [host, ...lastPeer(run, host, place)], span);
  return {
    losses,
    symptom: { sinceUs: span.sinceUs },
    moments: [...aroundLosses(run, own, losses), ...shortWrites(run, own), ...said],
  };
}

/** Undefined for other failures, and if no Linux program on the host that the finding names has exited. */
export function leadToExit(run: FailedRun, lines: readonly ProgramLine[], all: readonly Loss[]): Lead | undefined {
  const [exit, ...later] = exitsMeant(run, lines);
  if (exit === undefined) return undefined;
  const { args } = run.finding;
  const timeOf = ({ place }: ProgramLine): string => secondsText(run.records[place]!.atUs);
  const life = lifeUntil(exit, lines);
  const words = lastWords(life);
  const { symptom, losses, moments } = leadTo(run, lines, life, all);
  const stepOf = ({ place, host, text }: ProgramLine): Moment => ({ place, host, kind: 'event', text, weight: 19 });
  const details = [
    ...(args['crashStack'] ? [`in ${String(args['crashStack']).split('\n').join(', from ')}`] : []),
    ...(later.length > 0 ? [`${countText(later.length, 'such exit')} followed, until ${timeOf(later.at(-1)!)}`] : []),
  ];
  const line = cut(withoutTime(masked(String(args['lastWords'] ?? args['error'] ?? ''))), 160);
  const opening = `${run.nameOf(exit.host)} first failed at ${timeOf(exit)}${line && ` (${line})`}.`;
  // What an operator does after the exit is the subject of a scenario.
  const isDecisive = run.plan.operator === null;
  const end = {
    ...stepOf(exit),
    details,
    isDecisive,
    followsFault: true,
    symptom,
    opening,
  };
  const start = life.filter(
    ({ event, place }) => event?.type === 'restart' && run.records[place]!.atUs >= symptom.sinceUs,
  );
  return { losses, moments: [...moments, ...[...start, ...words].map(stepOf), end] };
}

/** The first fatal error since the faults began, if the failure is another one. */
export function earlierFatal(run: FailedRun, told: readonly Moment[]): Moment[] {
  const { records, finding } = run;
  const calmUntil = firstDisturbance(run);
  const place = records.findIndex(({ event }, at) => at > calmUntil && event?.type === 'fatal');
  const { event, host = -1, atUs } = records[place] ?? {};
  const isTold = atUs === finding.atUs || told.some((moment) => moment.symptom && records[moment.place]!.atUs === atUs);
  if (event?.type !== 'fatal' || isTold) return [];
  return [
    {
      place,
      host,
      kind: 'event',
      text: `has a fatal error: ${withoutTime(event.line)}`,
      weight: 18,
    },
  ];
}
