/** The steps between the operations that contradict each other, and the older ones that may have prepared the way. */
import { posix } from 'node:path';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import { duplicateMoments } from './duplicates.ts';
import type { Lead } from './fatal.ts';
import { stepOf, undoneMoments } from './file-moments.ts';
import { lastLines } from './last-lines.ts';
import type { Loss } from './losses.ts';
import { contradictionOf, courseMoments, electionBeforeUs } from './notes.ts';
import { lastStop, namedHosts, restartAt } from './restart.ts';
import type { ProgramLine } from './story.ts';
import { valueLife } from './value-life.ts';

/** A node that has sent something after a rename may have promised what the rename was to store, such as its vote. */
function wasReliedOn(lines: readonly ProgramLine[], { host, place, change, file, lookup }: Loss): boolean {
  if (change !== 'rename' || lookup === undefined) return false;
  const own = lines.filter((line) => line.host === host && line.place < place);
  const rename = own.findLastIndex(({ event }) => event?.type === 'rename' && event.to === posix.resolve(HOME, file));
  return rename >= 0 && own.slice(rename).some(({ event }) => event?.type === 'send' || event?.type === 'answer');
}

/** Undefined for other failures. Replicas that differ have no operation that dates their difference. */
export function leadToWrongAnswer(
  run: FailedRun,
  lines: readonly ProgramLine[],
  all: readonly Loss[],
): Lead | undefined {
  const { records, finding } = run;
  const operations = contradictionOf(run);
  if (finding.property !== 'INV-WORKLOAD' || operations.length === 0 || courseMoments(run).length > 0) return undefined;
  const wrong = operations
    .toSorted((one, other) => (one.returnUs ?? one.callUs) - (other.returnUs ?? other.callUs))
    .at(-1)!;
  const wrongUs = wrong.returnUs ?? wrong.callUs;
  const place = records.findLastIndex(({ atUs }) => atUs <= wrongUs);
  const ofValue = duplicateMoments(run, lines, place) ?? valueLife(run, lines);
  const sinceUs = Math.min(
    ...operations.map(({ callUs }) => callUs),
    ...ofValue.map((each) => records[each.place]!.atUs),
  );
  const electedUs = electionBeforeUs(run, sinceUs);
  const forgotten = all
    .filter((loss) => loss.atUs >= electedUs && loss.atUs < sinceUs && wasReliedOn(lines, loss))
    .slice(-1);
  const answer = lines.findLast(
    (line) =>
      line.place <= place &&
      records[line.place]!.atUs >= wrong.callUs &&
      line.event?.type === 'answer' &&
      line.event.address === addressOf(wrong.client),
  );
  const hosts = answer === undefined ? namedHosts(run) : [answer.host];
  const hasLost = all.some(({ atUs }) => atUs >= sinceUs && atUs <= wrongUs);
  const said = hasLost ? [] : lastLines(run, lines, hosts, { sinceUs, untilPlace: place });
  if (answer !== undefined && wrong.node !== undefined && run.nameOf(answer.host) !== wrong.node)
    said.push({ ...stepOf(answer, `, in the place of ${wrong.node}`), atUs: records[answer.place]!.atUs });
  const fatal = records.findIndex(({ event, atUs }) => event?.type === 'fatal' && atUs > sinceUs && atUs < wrongUs);
  // The operation and the fatal error have their own steps.
  const symptom: Moment = {
    place: fatal < 0 ? place : fatal,
    host: wrong.client,
    kind: 'event',
    text: 'the first symptom',
    weight: 0,
    symptom: { sinceUs: forgotten[0]?.atUs ?? sinceUs },
  };
  const undone = forgotten.flatMap(({ host, atUs }) =>
    undoneMoments(run, restartAt(run, lines, lastStop(run, host, atUs)), forgotten),
  );
  return { losses: forgotten, moments: [...undone, ...ofValue, ...said, symptom] };
}
