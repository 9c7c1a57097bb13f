/** The one restart of a node that is told in detail, because the failure most likely began with it. */

import type { FailedRun } from '../../engine/narrator.ts';
import { pendingWords } from '../../plan/named-hosts.ts';
import { RECORD } from '../../sim/trace.ts';
import { contradictionOf, courseMoments, lossNotes } from './notes.ts';
import { outageBegin } from './outage.ts';
import type { ProgramLine } from './story.ts';

export interface Restart {
  readonly host: number;
  /** Of the stop. */
  readonly place: number;
  readonly atUs: number;
  readonly losesPower: boolean;
  /** All that the node did until then, and what it did in its next life. */
  readonly before: readonly ProgramLine[];
  readonly after: readonly ProgramLine[];
}

/** The place of the first fault, or of the restart at the end. */
export function firstDisturbance({ records }: FailedRun): number {
  return records.findIndex(({ kind, event }) => kind === RECORD.fault || event?.type === 'last-restart');
}

/** The nodes that the finding names, or that gave the contradicting answer. */
export function namedHosts(run: FailedRun): number[] {
  const { on, problem } = run.finding.args;
  const words = [contradictionOf(run).at(-1)?.node, on, ...pendingWords(run.finding), problem]
    .join(' ')
    .split(/[^\w.-]+/);
  return [...Array(run.plan.cluster.replicaCount).keys()].filter((host) => words.includes(run.nameOf(host)));
}

/** The time from which the evidence allows a cause. Undefined where it says nothing about that. */
export function suspectFromUs(run: FailedRun): number | undefined {
  const begin = outageBegin(run);
  if (begin !== undefined) return run.records[begin]!.atUs;
  const course = courseMoments(run);
  // The first fact alone says only by when the replicas differed.
  if (course.length > 0) return course.length > 1 ? course[1]!.atUs : 0;
  const operations = contradictionOf(run);
  return operations.length === 0 ? undefined : Math.min(...operations.map(({ callUs }) => callUs));
}

export function suspectRestart(run: FailedRun, lines: readonly ProgramLine[]): Restart | undefined {
  const { records, plan } = run;
  const fromUs = suspectFromUs(run);
  const untilUs = courseMoments(run)[0]?.atUs ?? contradictionOf(run).at(-1)?.returnUs ?? Infinity;
  const all = records.flatMap(({ event, host, atUs }, place) =>
    event?.type === 'stop' && host < plan.cluster.replicaCount ? { host, place, atUs, cause: event.cause } : [],
  );
  const isBack = (host: number, place: number): boolean =>
    records.some((record, at) => at > place && record.kind === RECORD.start && record.host === host);
  const stops = all.filter(({ atUs, cause }) => cause !== 'exit' && atUs >= (fromUs ?? 0) && atUs <= untilUs);
  const named = namedHosts(run);
  const losses = lossNotes(run);
  const isOutage = outageBegin(run) !== undefined;
  const scoreOf = ({ host, atUs }: (typeof stops)[number]): number => {
    const lost = losses.filter((loss) => loss.host === host && loss.atUs === atUs);
    const harm = lost.some(({ change }) => change === 'rename') ? 2 : Math.min(1, lost.length);
    return (
      (isOutage && atUs === stops[0]!.atUs ? 8 : 0) + (named.includes(host) ? 4 : 0) + (fromUs === undefined ? 0 : harm)
    );
  };
  // A crash follows the latest restart, and wrong data the first one that may have caused it.
  const ranked = (fromUs === undefined ? stops.toReversed() : stops).toSorted(
    (one, other) => scoreOf(other) - scoreOf(one),
  );
  const stop = ranked.find(({ host, place }) => isBack(host, place));
  return stop && restartAt(run, lines, stop.place);
}

/** `place` is that of a stop. */
function restartAt({ records }: FailedRun, lines: readonly ProgramLine[], place: number): Restart {
  const { host, atUs, event } = records[place]!;
  const end = records.findIndex((next, at) => at > place && next.host === host && next.event?.type === 'stop');
  const own = lines.filter((line) => line.host === host);
  return {
    host,
    place,
    atUs,
    losesPower: event?.type === 'stop' && event.cause === 'power-loss',
    before: own.filter((line) => line.place < place),
    after: own.filter((line) => line.place > place && (end < 0 || line.place < end)),
  };
}
