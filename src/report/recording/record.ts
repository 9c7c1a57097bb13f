import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { System } from '../../engine/system.ts';
import { systemOf } from '../../engine/systems/known.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { runTitle } from '../../plan/run-name.ts';
import { isContradicting } from '../clients/history.ts';
import { eventsOf } from '../explain/events-of.ts';
import { explainRun, type Recorded } from '../explain/explain.ts';
import type { Explanation, Odds } from '../explanation.ts';
import { explanation } from '../findings.ts';
import { showsOutputFirst } from '../program-line.ts';
import type { Chunk } from '../tui/recording/chunk.ts';
import { Recording } from '../tui/recording/recording.ts';
import { kindNumber } from '../tui/recording/words.ts';
import { operationsOf } from './client-history.ts';
import { Recorder, type RecorderOptions } from './recorder.ts';
import type { SavedFacts } from './saved.ts';
import { savedOdds } from './saved-odds.ts';

export interface RecordOptions extends Pick<RecorderOptions, 'bytesMax'> {
  /** The hash that a bundle promises; null where there is none. */
  readonly expectedHash: string | null;
  /** The file of that bundle, beside which `firedrill why` may have left its result. */
  readonly bundle?: string | null;
  /** What the screen calls it; without one what {@link titleOf} says. */
  readonly title?: string;
  /** Explains a failure with further runs. Without it, only the run itself is read. */
  explain?(system: System, recorded: Recorded, run: RunPlanFunction, odds?: Odds): Promise<Explanation | null>;
}

/** Runs a plan and records what the screen shows of it. The run's hash is the one that it has unwatched. */
export async function recordRun(plan: RunPlan, runPlan: RunPlanFunction, given: RecordOptions): Promise<Recording> {
  const { expectedHash, title, bundle = null, explain, ...options } = given;
  const recorder = new Recorder(options);
  const recorded = await runPlan(plan, { recording: true, watcher: recorder });
  if (recorded.wasRepeated) return recordRun(plan, runPlan, given);
  const { result } = recorded;
  // The screen lists the faults of the plan, and this run has chosen some of them on its way.
  if (result.plan.faults.some((fault, at) => fault.kind !== plan.faults[at]?.kind))
    return recordRun(result.plan, runPlan, given);
  const [system, odds] = [systemOf(plan), savedOdds(bundle, result.traceHash)];
  const explained = explain ? await explain(system, recorded, runPlan, odds) : explainRun(system, recorded, odds);
  recorder.end();
  const { layout, writer } = recorder.made;
  const facts = {
    ...factsOf(plan, recorder, recorded, title),
    result,
    explanation: explanation(result),
    ...(explained === null ? {} : { explained }),
    reproduced: expectedHash === null ? 'unknown' : expectedHash === result.traceHash ? 'yes' : 'no',
  } as const;
  return new Recording(layout, facts, writer.chunks);
}

/** The facts that come from a recorder that has ended. */
export function factsOf(plan: RunPlan, recorder: Recorder, recorded: Recorded, title = titleOf(plan)): SavedFacts {
  const rows = rowsOfKind(recorder.made.writer.chunks, kindNumber('finding'));
  return {
    title,
    showsOutputFirst: showsOutputFirst(systemOf(plan)),
    faults: withHitHosts(plan.faults, recorded),
    alerts: plan.alerts?.rules ?? [],
    findings: recorder.findings.map((finding, index) => ({ ...finding, row: rows[index] ?? finding.row })),
    terminal: recorder.terminal,
    contradiction: operationsOf(recorded).filter(isContradicting),
  };
}

/** A plan may aim at a role, and only the run shows which node had it. */
function withHitHosts(faults: readonly FaultPlan[], recorded: Recorded): FaultPlan[] {
  const hits = eventsOf(recorded, 'fault');
  return faults.map((fault) => {
    const hosts = hits.find(({ event }) => event.fault.label === fault.label)?.event.hosts ?? [];
    return fault.target.kind === 'role' && hosts.length > 0 ? { ...fault, target: { kind: 'hosts', hosts } } : fault;
  });
}

function rowsOfKind(chunks: readonly Chunk[], kind: number): number[] {
  const rows: number[] = [];
  for (const chunk of chunks) {
    for (let row = chunk.firstRow; row < chunk.firstRow + chunk.rowCount; row++) {
      if (chunk.kindAt(row) === kind) rows.push(row);
    }
  }
  return rows;
}

/** A plan in a few words. */
export function titleOf(plan: RunPlan): string {
  return `${runTitle(plan)}${plan.mutant === null ? '' : `, mutant ${plan.mutant}`}`;
}
