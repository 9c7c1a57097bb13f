/** Notes that a recorded run leaves for its explanation, and the steps that they become. */

import { type Attempt, type Course, isOk, writtenValue } from '../../engine/histories/workloads/attempt.ts';
import { attemptText } from '../../engine/histories/workloads/words.ts';
import { type FailedRun, leaveNote, type Moment, NOTE } from '../../engine/narrator.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { LOSS } from '../../report/explain/on-ext4.ts';
import { secondsText } from '../../report/explanation.ts';
import { undoneText } from '../../sim/disk/undone.ts';
import type { OperationEvent, OutcomeEvent } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { mixString } from '../../sim/mix.ts';
import { RECORD } from '../../sim/trace.ts';
import type { World } from '../../sim/world.ts';
import type { NodeState } from '../definition/cluster.ts';

const OPERATION = 'contradiction at ';
const COURSE = 'course at ';
export const NODE_NOTE = 'node: ';
export const LAST_RESTART = NOTE.lastRestart;

const READS = /^(get|read|list|committed|dump|watch|poll)$/;

const tagOf = (problem: string): number => (mixString(0, masked(problem)) >>> 1) + 1;

/** `problem` is given for a finding that has not ended the run. Its notes then explain no other finding. */
export function noteAnomaly(
  world: World,
  attempts: readonly Attempt<unknown>[],
  course?: Course,
  problem?: string,
): void {
  if (!world.trace.recording) return;
  const tag = problem === undefined ? 0 : tagOf(problem);
  for (const { atUs, text } of course?.facts ?? [])
    world.trace.record(world.nowUs, RECORD.note, -1, tag, 0, 0, `${COURSE}${atUs} ${text}`);
  for (const [at, attempt] of attempts.entries()) {
    const { callUs, returnUs, client, node, outcome, output } = attempt;
    const { op, to, value = to } = Object(attempt.input);
    const isWrite = outcome === 'ok' && output !== false && !READS.test(op);
    // The values of a user's own clients may be secret.
    const event: OperationEvent = { type: 'operation', client, node, callUs, returnUs, isWrite, value: node && value };
    const sent = returnUs === null ? '' : ` (sent at ${secondsText(callUs)})`;
    const text = `${OPERATION}${returnUs ?? callUs} #${at + 1} ${attemptText(attempt)}${sent}`;
    world.trace.record(world.nowUs, RECORD.note, client, tag, 0, 0, text, event);
  }
}

export function noteOutcome(client: Machine, attempt: Attempt, isProgress: boolean, error: string | undefined): void {
  const { input, callUs } = attempt;
  const event: OutcomeEvent = {
    type: 'outcome',
    op: input.op,
    isOk: isOk(attempt),
    isProgress,
    callUs,
    value: writtenValue(attempt),
  };
  client.traceLine('workload', attemptText(attempt) + (error === undefined ? '' : `: ${error}`), event);
}

function stateText({ role, term, commit_number, op_number }: NodeState): string {
  const numbers = Object.entries({ term, commit_number, op_number }).filter(([, value]) => value !== undefined);
  return [...(role ? [role] : []), ...numbers.map((pair) => pair.join(' '))].join(', ');
}

export function noteState({ trace, nowUs }: World, host: number, state: NodeState, before: NodeState): void {
  if (!trace.recording) return;
  const { role, term, commit_number: commit } = state;
  const text = stateText(state);
  if (text !== stateText(before)) trace.note(nowUs, host, `reports ${text}`, { type: 'state', role, term, commit });
}

/** The time of the second last election before `atUs`. What a leader finds in the logs was left by the one before it. */
export function electionBeforeUs(run: FailedRun, atUs: number): number {
  return (
    notesOf(run, `${NODE_NOTE}leads`)
      .filter((note) => note.atUs <= atUs)
      .at(-2)?.atUs ?? 0
  );
}

/** The operations that contradict each other, in the order of their calls. */
export function contradictionOf(run: FailedRun): OperationEvent[] {
  const tag = tagIn(run);
  return run.records.flatMap(({ event, a }) => (event?.type === 'operation' && a === tag ? event : []));
}

function tagIn({ finding, records }: FailedRun): number {
  const tag = tagOf(String(finding.args['problem']));
  return records.some(({ kind, a }) => a === tag && kind === RECORD.note) ? tag : 0;
}

/** Lets a host's disk say what each power loss takes. */
export function noteLosses(world: World, { disk, id }: Machine): void {
  if (world.trace.recording)
    disk.watchLosses((what) => leaveNote(world, LOSS + undoneText(what).replaceAll(' /app/', ' '), id));
}

export const lossNotes = (run: FailedRun) => notesOf(run, LOSS);

function notesOf({ records }: FailedRun, prefix: string) {
  return records.flatMap(({ kind, text, host, atUs }, place) =>
    kind === RECORD.note && text.startsWith(prefix) ? [{ place, host, atUs, text: text.slice(prefix.length) }] : [],
  );
}

/** These notes are left at the end of a run, and begin with the time that they are about. */
function datedMoments(run: FailedRun, prefix: string): Moment[] {
  const tag = tagIn(run);
  const own = notesOf(run, prefix).filter(({ place }) => run.records[place]!.a === tag);
  return own.map(({ host, text }): Moment => {
    const atUs = Number.parseInt(text, 10);
    const place = run.records.findLastIndex((record) => record.atUs <= atUs);
    const kind = host < 0 ? 'check' : 'event';
    return { place, atUs, host, kind, text: text.slice(text.indexOf(' ') + 1), weight: 20, topic: text };
  });
}

export const courseMoments = (run: FailedRun): Moment[] => datedMoments(run, COURSE);

export function notedMoments(run: FailedRun): Moment[] {
  const operations = datedMoments(run, OPERATION);
  const last = Math.max(...operations.map(({ place }) => place));
  const proof = operations.map((moment) => ({ ...moment, isDecisive: moment.place === last }));
  const ofNodes = notesOf(run, NODE_NOTE).map(
    ({ atUs: _, ...note }): Moment => ({ ...note, kind: 'event', weight: 7, topic: `${note.host} ${note.text}` }),
  );
  return [...courseMoments(run), ...proof, ...ofNodes];
}
