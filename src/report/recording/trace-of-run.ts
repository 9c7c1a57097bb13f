import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { hostsText } from '../../faults/fault-line.ts';
import { faultKind } from '../../faults/kinds.ts';
import { isOnlyCheck, QUIET_WORDS } from '../../plan/cluster-episodes.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { faultMoments, markMoments } from '../../scenarios/running/moments.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import { withCommands } from '../explain/commands.ts';
import { hostNames } from '../findings.ts';
import { showsOutputFirst } from '../program-line.ts';
import type { Heads, TraceEntry, TraceHost, TraceModel, TraceSpan, TraceState } from '../trace-model.ts';
import type { Chunk } from '../tui/recording/chunk.ts';
import type { ServerCell, StateLayout } from '../tui/recording/layout.ts';
import type { AppliedLogs } from './applied-logs.ts';
import { CallList } from './calls.ts';
import { Recorder } from './recorder.ts';
import { traceLine } from './trace-lines.ts';
import { traceMessages } from './trace-messages.ts';

/** A run made again with everything that a viewer shows. */
export interface TracedRun {
  readonly result: RunResult;
  readonly recorded: RunOutcome;
  readonly trace: TraceModel;
  readonly applied: AppliedLogs;
  /** Of Linux programs: what else their recording needs. `plan` is the one that was given, whose faults the recorder counts. */
  readonly watched?: { readonly plan: RunPlan; readonly recorder: Recorder; readonly calls: CallList };
}

/** Only the failures of Linux programs get a recording. */
export const isRecorded = ({ system }: RunPlan): boolean => systemOf(system).environment !== undefined;

/** Runs a plan and keeps its whole trace. Watching changes nothing: the hash is that of any other run of the plan. */
export async function traceRun(plan: RunPlan, runPlan: RunPlanFunction): Promise<TracedRun> {
  const recorder = new Recorder({ whole: true, bytesMax: Infinity });
  const calls = isRecorded(plan) ? new CallList() : undefined;
  const recorded = await runPlan(plan, {
    recording: true,
    watcher: recorder,
    ...(calls && { onSystemCall: calls.add, onCallsLeftOut: calls.addGap }),
  });
  if (recorded.wasRepeated) return traceRun(plan, runPlan);
  const { result } = recorded;
  const records = withCommands(result, recorded.records);
  // A `runPlan` that shows its run to no watcher still has a result and records to report.
  if (!recorder.hasWatched)
    return { result, recorded, trace: traceModel(result, records, []), applied: recorder.applied };
  recorder.end();
  const { layout, writer } = recorder.made;
  const { term: view, opNumber: op, commitNumber: commit } = layout.parts.heads;
  const trace = traceModel(result, records, statesOf(layout, writer.chunks), { view, op, commit });
  return { result, recorded, trace, applied: recorder.applied, ...(calls && { watched: { plan, recorder, calls } }) };
}

/** How each server stood, whenever that changed. */
function statesOf(layout: StateLayout, chunks: readonly Chunk[]): TraceState[] {
  const { words, serverCount } = layout.parts;
  const states: TraceState[] = [];
  const cells = new Float64Array(layout.cellCount);
  const moved = new Set<number>();
  const hostOf = new Map<number, number>();
  for (let host = 0; host < serverCount; host++) {
    for (const name of ['role', 'status', 'phase', 'term', 'opNumber', 'commitNumber'] as const)
      hostOf.set(layout.server(host, name), host);
  }
  const stateOf = (host: number, atUs: number): TraceState => {
    const value = (name: ServerCell): number => cells[layout.server(host, name)] as number;
    const status = value('phase') === 0 ? 'down' : (words[value('phase')] as TraceState['status']);
    const [role = '-', doing = '-'] = [words[value('role')], words[value('status')]];
    const isPrimary = role === 'primary' || role === 'leader';
    return {
      atUs,
      host,
      status,
      isPrimary,
      role,
      doing,
      view: value('term'),
      op: value('opNumber'),
      commit: value('commitNumber'),
    };
  };
  // A server that is starting is still down, and says so only once.
  const running = new Set<number>();
  const keep = (state: TraceState): void => {
    if (state.status !== 'down') running.add(state.host);
    else if (!running.delete(state.host)) return;
    states.push(state);
  };
  const change = (cell: number, value: number): void => {
    cells[cell] = value;
    const host = hostOf.get(cell);
    if (host !== undefined) moved.add(host);
  };
  for (const chunk of chunks) {
    for (let row = chunk.firstRow; row < chunk.firstRow + chunk.rowCount; row++) {
      chunk.changesAt(row, change);
      for (const host of moved) keep(stateOf(host, chunk.timeAt(row)));
      if (moved.size > 0) moved.clear();
    }
  }
  return states;
}

function traceModel(
  result: RunResult,
  records: readonly TraceRecord[],
  states: readonly TraceState[],
  heads?: Heads,
): TraceModel {
  const { plan, virtualUs, events } = result;
  const isReplicated = systemOf(plan).narrator?.isReplicated === true;
  const nameOf = hostNames(plan);
  const lives = records.filter(({ kind }) => kind === RECORD.start || kind === RECORD.crash);
  const { messages, messageOf } = traceMessages(records);
  const entries = records.map((record, place): TraceEntry => {
    const { event, atUs, host, kind, detail } = traceLine(record);
    const message = messageOf[place]!;
    const named = message < 0 ? detail : detail.replace(/->(\d+) /, (_, to) => `-> ${nameOf(Number(to))}: `);
    return { index: event, atUs, host, kind, detail: named, message };
  });
  return {
    hosts: hostsOf(plan, entries),
    records: entries,
    messages,
    spans: spansOf(
      result,
      records,
      stateSpans(states, virtualUs, heads)
        .filter(({ kind }) => kind === 'down' || isReplicated)
        .flatMap((span) => (span.kind === 'down' && showsOutputFirst(systemOf(plan)) ? byLife(span, lives) : span)),
    ),
    servers: isReplicated ? 'replicas' : 'services',
    ...(heads && { heads }),
    states,
    virtualUs,
    events,
  };
}

function hostsOf(plan: RunPlan, entries: readonly TraceEntry[]): TraceHost[] {
  const most = entries.reduce((highest, { host }) => Math.max(highest, host), serverHosts(plan).length - 1);
  const hosts = systemOf(plan).hosts(plan);
  return hosts.slice(0, most + 1).map((entry, host) => ({ host, ...entry }));
}

function spansOf(result: RunResult, records: readonly TraceRecord[], ofStates: readonly TraceSpan[]): TraceSpan[] {
  const spans = [
    ...faultSpans(result, records),
    ...alertSpans(result),
    ...result.commands.map(
      ({ step, on, script, startedUs, endedUs }): TraceSpan => ({
        kind: 'command',
        name: step,
        detail: `${on}: ${script.trim()}`,
        host: -1,
        fromUs: startedUs,
        toUs: endedUs,
      }),
    ),
    ...unfinishedStep(result, records),
    ...ofStates,
  ];
  return spans.sort((one, other) => one.fromUs - other.fromUs || one.toUs - other.toUs);
}

/** The step that was running when the run ended has no record of its own. */
function unfinishedStep({ plan, commands, virtualUs }: RunResult, records: readonly TraceRecord[]): TraceSpan[] {
  const last = markMoments(records).findLast(({ mark }) => mark.startsWith('operator:'));
  const step = plan.operator?.steps.find(({ id }) => `operator:${id}` === last?.mark);
  if (last === undefined || step === undefined || commands.some((command) => command.step === step.id)) return [];
  const detail = `${step.on}: ${step.script.trim()}`;
  return [{ kind: 'command', name: step.id, detail, host: -1, fromUs: last.atUs, toUs: virtualUs }];
}

function faultSpans({ plan, virtualUs }: RunResult, records: readonly TraceRecord[]): TraceSpan[] {
  const moments = faultMoments(plan, records);
  const healedUs = records.findLast(({ event }) => event?.type === 'healing')?.atUs ?? -1;
  return moments.flatMap(({ label, atUs, phase, hosts }, place) => {
    if (phase === 'ends') return [];
    const fault = plan.faults.find((each) => each.label === label);
    const end = moments.slice(place).find((each) => each.label === label && each.phase === 'ends');
    // A crash is over when its process runs again, and no fault without an end outlasts the end of all faults.
    const isOver = fault?.kind === 'process.crash' || atUs <= healedUs;
    const kind = faultKind(fault?.kind ?? '', systemOf(plan).faults);
    const isLasting = (!isOver && kind?.lasts === 'lasting') || (fault?.durationUs ?? 0) > 0;
    const toUs = end?.atUs ?? (isLasting && !kind?.restarts ? virtualUs : atUs);
    const host = hosts.length === 1 ? hosts[0]! : -1;
    const isQuiet = isOnlyCheck(fault?.kind ?? '');
    if (isQuiet)
      return [
        { kind: 'fault' as const, name: label, detail: QUIET_WORDS, isPause: true, host: -1, fromUs: atUs, toUs },
      ];
    const detail = `${fault?.kind ?? ''}: ${hostsText(hosts)}`;
    return [{ kind: 'fault' as const, name: label, detail, host, fromUs: atUs, toUs }];
  });
}

function alertSpans({ alerts, virtualUs }: RunResult): TraceSpan[] {
  return alerts.flatMap(({ id, severity, labels, pendingUs, firingUs, resolvedUs }): TraceSpan[] => {
    const toUs = resolvedUs < 0 ? virtualUs : resolvedUs;
    const detail = `${severity} ${labels}`.trim();
    const span = (kind: 'alert' | 'pending', fromUs: number, endUs: number): TraceSpan[] =>
      fromUs < 0 || endUs < fromUs ? [] : [{ kind, name: id, detail, host: -1, fromUs, toUs: endUs }];
    return [...span('pending', pendingUs, firingUs < 0 ? toUs : firingUs), ...span('alert', firingUs, toUs)];
  });
}

/** How long each replica was down, or in one view. */
function stateSpans(states: readonly TraceState[], virtualUs: number, heads?: Heads): TraceSpan[] {
  const spans: TraceSpan[] = [];
  const openOf = new Map<number, TraceSpan>();
  for (const { host, atUs, status, view, isPrimary, role = 'primary' } of states) {
    const kind = status === 'down' ? 'down' : 'view';
    const detail = isPrimary && status === 'normal' ? role : '';
    // Nodes that report no term have only their role to show.
    const parts = heads?.view === '' ? [role === '-' ? 'up' : role] : [`${heads?.view ?? 'view'} ${view}`, detail];
    const name = status === 'down' ? 'down' : parts.filter((part) => part !== '').join(', ');
    const before = openOf.get(host);
    if (before !== undefined && before.name === name) continue;
    if (before !== undefined) spans.push({ ...before, toUs: atUs });
    openOf.set(host, { kind, name, detail, host, fromUs: atUs, toUs: virtualUs });
  }
  return [...spans, ...openOf.values()];
}

/** A user's node also has no state while it runs and has not reported one, which must not be drawn as being down. */
function byLife(span: TraceSpan, lives: readonly TraceRecord[]): TraceSpan[] {
  const parts = [{ ...span, name: 'no state' }];
  for (const { kind, host, atUs } of lives) {
    if (host !== span.host || atUs >= span.toUs) continue;
    const fromUs = Math.max(atUs, span.fromUs);
    parts.at(-1)!.toUs = fromUs;
    parts.push({ ...span, name: kind === RECORD.start ? 'no state' : 'down', fromUs });
  }
  return parts
    .filter(({ fromUs, toUs }) => fromUs < toUs)
    .map((part) => ({ ...part, kind: part.name === 'down' ? 'down' : 'view' }));
}

/** Hosts whose logs are compared. */
export function serverHosts(plan: RunPlan): number[] {
  const hosts = systemOf(plan).hosts(plan);
  return hosts.flatMap(({ role }, host) => (role === 'replica' || role === 'standby' ? [host] : []));
}
