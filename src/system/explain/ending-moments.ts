/** The steps of a failure in which a program exits or stays down. The traffic around that explains nothing. */

import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { isErrorLine } from './excerpt.ts';
import { outageBegin } from './outage.ts';
import type { ProgramLine } from './story.ts';

const ABOUT_AN_EXIT = /^(service-stays-down|not-healthy|not-within-mttr|node-does-not-answer|fatal-exit)/;
const LAST_LINES = 20;
/** A node that has run for so long since its last exit has another problem. */
const STAYS_UP_US = 20 * SECOND;

/** The life of a program in short: its start, its last error, and its end. */
function lifeBefore(exit: ProgramLine, own: readonly ProgramLine[]): ProgramLine[] {
  const before = own.filter(({ place }) => place < exit.place);
  const start = before.findLast(({ event }) => event?.type === 'restart');
  const printed = before.filter(({ place, event }) => place > (start?.place ?? -1) && event?.type === 'print');
  const errors = printed.slice(-LAST_LINES).filter(({ text }) => isErrorLine(text));
  return [...(start ? [start] : []), ...(errors.length > 0 ? errors : printed).slice(-2), exit];
}

/** Undefined for other failures, and if no Linux program on the host that the finding names has exited. */
export function endingMoments(run: FailedRun, lines: readonly ProgramLine[]): Moment[] | undefined {
  const { site, args } = run.finding;
  if (!ABOUT_AN_EXIT.test(site)) return undefined;
  const named = String(args['on'] ?? args['pending']).split(' ');
  const own = lines.filter(({ host }) => named.includes(run.nameOf(host)));
  const exits = own.filter(({ event }) => event?.type === 'exit');
  const meant = exits.find(({ place }) => run.records[place]!.atUs === args['exitedUs']);
  const latest = own.findLast(({ event }) => event?.type === 'exit' || event?.type === 'restart');
  const upUs = latest?.event?.type === 'restart' ? run.finding.atUs - run.records[latest.place]!.atUs : 0;
  if (meant === undefined && upUs > STAYS_UP_US) return undefined;
  // Of many equal lives, the first shows how the trouble began, and the last that it has not ended.
  // Many nodes exit during the first boot until their peers are up, which is not that beginning.
  const calmUntil = run.records.findIndex(({ kind }) => kind === RECORD.fault || kind === RECORD.operator);
  const first = exits.find(({ place }) => place > calmUntil);
  const shown = meant ? [meant] : exits.filter((exit) => exit === first || exit === exits.at(-1));
  // The exit of one node may come long before the outage of the cluster, whose steps keep only weighty earlier ones.
  const weight = outageBegin(run) === undefined ? 9 : 11;
  const moments = shown
    .flatMap((exit) => lifeBefore(exit, own))
    .map(({ place, host, text }): Moment => ({ place, host, kind: 'event', text, weight }));
  return moments.length > 0 ? moments : undefined;
}
