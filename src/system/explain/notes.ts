/** Notes that a recorded run leaves for its explanation, and the steps that they become. */

import { type Anomaly, type Attempt, isOk, writtenValue } from '../../engine/histories/workloads/attempt.ts';
import { attemptLabel, attemptText, conflictOf } from '../../engine/histories/workloads/words.ts';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { eventsOf } from '../../report/explain/events-of.ts';
import { secondsText } from '../../report/explanation.ts';
import { type Undone, undoneText } from '../../sim/disk/undone.ts';
import type { CodeStack, OperationEvent, OutcomeEvent, TraceEvent } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { mixString } from '../../sim/mix.ts';
import { RECORD } from '../../sim/trace.ts';
import type { World } from '../../sim/world.ts';
import type { NodeState } from '../definition/cluster.ts';
import { type Standing, standingOf, termText } from '../definition/terms.ts';

const READS = /^(get|read|list|query|receive|committed|dump|watch|poll)$/;

const tagOf = (problem: string): number => (mixString(0, masked(problem)) >>> 1) + 1;

/** `problem` is given for a finding that has not ended the run. Its notes then explain no other finding. */
export function noteAnomaly(
  world: World,
  attempts: readonly Attempt<unknown>[],
  { course, duplicate, text: anomaly = '' }: Partial<Anomaly> = {},
  problem?: string,
): void {
  if (!world.trace.recording) return;
  const tag = problem === undefined ? 0 : tagOf(problem);
  const note = (host: number, text: string, event: TraceEvent): void =>
    world.trace.record(world.nowUs, RECORD.note, host, tag, 0, 0, text, event);
  for (const { atUs, text } of course?.facts ?? [])
    note(-1, `course at ${atUs} ${text}`, { type: 'course', atUs, words: text });
  if (duplicate !== undefined)
    note(-1, `${duplicate.value} points to a duplicate`, { type: 'duplicate', ...duplicate });
  const conflict = conflictOf(anomaly, attempts);
  for (const [at, attempt] of attempts.entries()) {
    const { callUs, returnUs, client, node, outcome, output } = attempt;
    const { op, to, value = to } = Object(attempt.input);
    const isWrite = outcome === 'ok' && output !== false && !READS.test(op);
    // The values of a user's own clients may be secret.
    const event: OperationEvent = {
      type: 'operation',
      client,
      node,
      callUs,
      returnUs,
      isWrite,
      value: node && value,
      number: at + 1,
      words: attemptText(attempt, conflict),
      label: attemptLabel(attempt, conflict),
    };
    note(client, `contradiction at ${returnUs ?? callUs} ${operationText(event)}`, event);
  }
}

function operationText({ number, words, callUs, returnUs }: OperationEvent): string {
  return `#${number} ${words}${returnUs === null ? '' : ` (sent at ${secondsText(callUs)})`}`;
}

export function noteOutcome(client: Machine, attempt: Attempt, isProgress: boolean, error: string | undefined): void {
  const { input, callUs } = attempt;
  const event: OutcomeEvent = {
    type: 'outcome',
    op: input.op,
    ...(input.op === 'action' && { action: input.name }),
    node: attempt.node,
    isOk: isOk(attempt),
    isUnknown: attempt.outcome === 'unknown',
    label: attemptLabel(attempt),
    isProgress,
    callUs,
    value: writtenValue(attempt),
  };
  client.traceLine('workload', attemptText(attempt) + (error === undefined ? '' : `: ${error}`), event);
}

function stateText(state: NodeState): string {
  const { role, commit_number, op_number } = state;
  const numbers = Object.entries({ commit_number, op_number }).filter(([, value]) => value !== undefined);
  return [role, termText(standingOf(state)), ...numbers.map((pair) => pair.join(' '))].filter(Boolean).join(', ');
}

export function noteState(
  { trace, nowUs }: World,
  host: number,
  state: NodeState,
  before: NodeState,
  stackOf?: () => CodeStack,
): void {
  if (!trace.recording) return;
  const { role, commit_number: commit, op_number: op, voters } = state;
  const text = stateText(state);
  // A change of voters needs a note of its own, or a step would have the time of the next other change.
  if (text !== stateText(before) || `${voters?.toSorted()}` !== `${before.voters?.toSorted()}`)
    trace.note(nowUs, host, `reports ${text}`, {
      type: 'state',
      role,
      ...standingOf(state),
      commit,
      op,
      voters,
      stack: stackOf?.(),
    });
}

const leadsText = (standing: Standing): string => `leads${termText(standing, ' in ')}`;

export function noteElection(
  { trace, nowUs }: World,
  host: number,
  state: NodeState,
  voters: readonly Machine[],
): void {
  const standing = standingOf(state);
  trace.note(nowUs, host, `node: ${leadsText(standing)}`, {
    type: 'election',
    ...standing,
    voters: voters.map(({ id }) => id),
  });
}

export function noteLastRestart({ trace, nowUs }: World, losesPower: boolean): void {
  const text = `at the end all services ${losesPower ? 'lose power' : 'are killed'} and start again`;
  if (trace.recording) trace.record(nowUs, RECORD.operator, -1, 0, 0, 0, text, { type: 'last-restart', losesPower });
}

/** The time of the second last election before `atUs`. What a leader finds in the logs was left by the one before it. */
export function electionBeforeUs(run: FailedRun, atUs: number): number {
  return (
    eventsOf(run, 'election')
      .filter((note) => note.atUs <= atUs)
      .at(-2)?.atUs ?? 0
  );
}

/** The operations that contradict each other, in the order of their calls. */
export function contradictionOf(run: FailedRun): OperationEvent[] {
  return notesOfFinding(run, 'operation').map(({ event }) => event);
}

function tagIn({ finding, records }: FailedRun): number {
  const tag = tagOf(String(readFacts(finding.args).problem));
  return records.some(({ kind, a }) => a === tag && kind === RECORD.note) ? tag : 0;
}

/** Lets a host's disk say what each power loss takes. */
export function noteLosses(world: World, { disk, id }: Machine): void {
  if (world.trace.recording)
    disk.watchLosses((undone) =>
      world.trace.note(world.nowUs, id, `never synced: ${lossWords(undone)}`, { type: 'loss', undone }),
    );
}

export const lossWords = (undone: Undone): string =>
  undoneText({ ...undone, path: fromHome(undone.path), ...(undone.to && { to: fromHome(undone.to) }) });

export const fromHome = (path: string): string => path.replace(/^\/app\//, '');

/** The notes of a type that are about the finding of this run, and not about a further one. */
export function notesOfFinding<Type extends TraceEvent['type']>(run: FailedRun, type: Type): Placed<EventOf<Type>>[] {
  const tag = tagIn(run);
  return eventsOf(run, type).filter(({ place }) => run.records[place]!.a === tag);
}

/** For a note that is left at the end of a run, and is about an earlier time. */
function datedMoment({ records }: FailedRun, host: number, atUs: number, text: string): Moment {
  const place = records.findLastIndex((record) => record.atUs <= atUs);
  return { place, atUs, host, kind: host < 0 ? 'check' : 'event', text, weight: 20, topic: `${atUs} ${text}` };
}

export const courseMoments = (run: FailedRun): Moment[] =>
  notesOfFinding(run, 'course').map(({ host, event }) => datedMoment(run, host, event.atUs, event.words));

export function notedMoments(run: FailedRun): Moment[] {
  const operations = contradictionOf(run).map((event): Moment => {
    const { client, callUs, returnUs, number, node } = event;
    return { ...datedMoment(run, client, returnUs ?? callUs, operationText(event)), operation: { number, node } };
  });
  const last = Math.max(...operations.map(({ place }) => place));
  const proof = operations.map((moment) => ({ ...moment, isDecisive: moment.place === last }));
  const ofNodes = eventsOf(run, 'node', 'election').map(({ place, host, event }): Moment => {
    const text = event.type === 'election' ? leadsText(event) : event.words;
    return { place, host, text, kind: 'event', weight: 7, topic: `${host} ${text}` };
  });
  return [...courseMoments(run), ...proof, ...ofNodes];
}
