/** The losses and calls that may have harmed the data of nodes. A chain takes some as steps, and the others are details. */
import { posix } from 'node:path';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { eventsOf, isOfType } from '../../engine/recorded-events.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { duplicateMoments } from './duplicates.ts';
import { exitsMeant } from './exits-meant.ts';
import { discardedMoments, undoneMoments } from './file-moments.ts';
import { type Loss, lossesBehind } from './losses.ts';
import { electionBeforeUs } from './notes.ts';
import { outageBegin } from './outage.ts';
import { namedHosts, suspectFromUs, suspectRestart } from './restart.ts';
import type { ProgramLine } from './story.ts';

/** A node that does not recover by itself may have been harmed only by its own losses. */
export function suspectLosses(run: FailedRun, lines: readonly ProgramLine[], all: readonly Loss[]): readonly Loss[] {
  const [exit] = exitsMeant(run);
  if (exit !== undefined) return lossesBehind(exit, lines, all);
  const named = namedHosts(run);
  if (run.finding.property !== 'INV-RECOVERS' || named.length === 0 || outageBegin(run) !== undefined) return all;
  const stoppedUs = new Map(eventsOf(run, 'stop').map(({ host, atUs }) => [host, atUs]));
  return all.filter(({ host, atUs }) => named.includes(host) && atUs === stoppedUs.get(host));
}

/** A node that has sent something after a rename may have promised what the rename was to store, such as its vote. */
function wasReliedOn(lines: readonly ProgramLine[], { host, place, change, file }: Loss): boolean {
  if (change !== 'rename') return false;
  const own = lines.filter((line) => line.host === host && line.place < place);
  const rename = own.findLastIndex(({ event }) => event?.type === 'rename' && event.to === posix.resolve(HOME, file));
  return rename >= 0 && own.slice(rename).some(({ event }) => isOfType(event, 'send', 'answer'));
}

/** `early` are the answers that came before a sync. Where there is one, it is the whole story of the files. */
export function suspectCalls(
  run: FailedRun,
  lines: readonly ProgramLine[],
  losses: readonly Loss[],
  early: readonly Moment[],
): Moment[] {
  if (exitsMeant(run).length > 0) return undoneMoments(run, lines, losses);
  const restart = early.length > 0 ? undefined : suspectRestart(run, lines);
  const sinceUs = suspectFromUs(run) ?? 0;
  const electedUs = electionBeforeUs(run, sinceUs);
  const forgotten = losses.filter((loss) => loss.atUs >= electedUs && loss.atUs < sinceUs && wasReliedOn(lines, loss));
  const undone = losses.filter(({ host, atUs }) => host === restart?.host && atUs === restart.atUs);
  return [
    ...early,
    ...duplicateMoments(run, lines),
    ...undoneMoments(run, lines, [...forgotten.slice(-1), ...undone]),
    ...(restart === undefined ? [] : discardedMoments(run, restart, lines)),
  ];
}
