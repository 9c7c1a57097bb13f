/** Notes that a recorded run leaves for its explanation, and the steps that they become. */
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import { attemptText } from '../../engine/histories/workloads/words.ts';
import { type FailedRun, leaveNote, type Moment } from '../../engine/narrator.ts';
import { listText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { RECORD } from '../../sim/trace.ts';
import type { World } from '../../sim/world.ts';

const OPERATION = 'contradiction at ';
const LOSS = 'never synced: ';
export const NODE_NOTE = 'node: ';
export const LAST_RESTART = 'at the end all services ';

const LOSSES_MAX = 3;

export function noteAnomaly(world: World, attempts: readonly Attempt<unknown>[]): void {
  for (const [at, attempt] of attempts.entries()) {
    const { callUs, returnUs, client } = attempt;
    const sent = returnUs === null ? '' : ` (sent at ${secondsText(callUs)})`;
    leaveNote(world, `${OPERATION}${returnUs ?? callUs} #${at + 1} ${attemptText(attempt)}${sent}`, client);
  }
}

/** Lets a host's disk say what each power loss takes. */
export function noteLosses(world: World, { disk, id }: Machine): void {
  if (world.trace.recording) disk.onLoss = (what) => leaveNote(world, LOSS + what.replaceAll(' /app/', ' '), id);
}

function notesOf({ records }: FailedRun, prefix: string) {
  return records.flatMap(({ kind, text, host, atUs }, place) =>
    kind === RECORD.note && text.startsWith(prefix) ? [{ place, host, atUs, text: text.slice(prefix.length) }] : [],
  );
}

export function notedMoments(run: FailedRun): Moment[] {
  const operations = notesOf(run, OPERATION).map(({ host, text }): Moment => {
    const atUs = Number.parseInt(text, 10);
    const place = run.records.findLastIndex((record) => record.atUs <= atUs);
    return { place, atUs, host, kind: 'event', text: text.slice(text.indexOf('#')), weight: 20, topic: text };
  });
  const last = Math.max(...operations.map(({ place }) => place));
  const proof = operations.map((moment) => ({ ...moment, isDecisive: moment.place === last }));
  const ofNodes = notesOf(run, NODE_NOTE).map(
    ({ atUs: _, ...note }): Moment => ({ ...note, kind: 'event', weight: 7 }),
  );
  return [...proof, ...ofNodes, ...lossMoments(run, Math.min(...operations.map(({ atUs }) => atUs!)))];
}

/** A loss after the first of the contradicting operations is likely to be their cause. */
function lossMoments(run: FailedRun, suspectFromUs: number): Moment[] {
  const byPowerLoss = Map.groupBy(notesOf(run, LOSS), ({ host, atUs }) => `${host} ${atUs}`);
  return [...byPowerLoss.values()].map((notes) => {
    const { host, atUs } = notes[0]!;
    // A fault is recorded after its effects, but must be told before them.
    const fault = run.records.findLastIndex((record) => record.kind === RECORD.fault && record.atUs === atUs);
    const place = Math.min(Math.max(notes[0]!.place, fault + 1), run.records.length - 1);
    const text = `the power loss undoes what was never synced: ${lossText(notes, LOSSES_MAX)}`;
    return { place, host, kind: 'event', text, weight: atUs >= suspectFromUs ? 12 : 6, topic: text };
  });
}

function lossText(notes: readonly { readonly text: string }[], shownMax: number): string {
  // Servers create and remove many files that hold no data.
  const rankOf = (text: string): number => (text.startsWith('the rename') ? 0 : text.includes('a write to') ? 1 : 2);
  const all = [...new Set(notes.map(({ text }) => text))].sort((one, other) => rankOf(one) - rankOf(other));
  return listText([...all.slice(0, shownMax), ...(all.length > shownMax ? ['more'] : [])]);
}

/** How a headline names the last restart at `place`, if it has lost data or the failed check had passed before it. */
export function lastRestartCause(run: FailedRun, place: number): string | undefined {
  const { text } = run.records[place]!;
  if (!text.startsWith(LAST_RESTART)) return undefined;
  const losses = notesOf(run, LOSS).filter((note) => note.place > place);
  const what = `the ${text.includes('lose power') ? 'power loss' : 'restart'} at the end of the run`;
  if (losses.length > 0) return `${what}, which undid ${lossText(losses, 1)}`;
  return run.finding.property === 'INV-WORKLOAD' || run.finding.site === 'service-stays-down' ? what : undefined;
}
