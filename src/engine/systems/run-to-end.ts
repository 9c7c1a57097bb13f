import type { Finding } from '../../plan/result.ts';
import type { Engine } from '../engine.ts';
import type { DrivenRun, RunOptions, RunOutcome } from '../run.ts';
import type { Subject } from '../subject.ts';
import type { RunnableSystem } from '../system.ts';

/** A subject whose last check is asynchronous leaves its promise here. No event happens while it is awaited. */
export interface Judging {
  readonly judging?: Promise<void> | undefined;
}

/** By system. Its runs share real servers, so the next one must wait for the check of the one before. */
const busy = new Map<string, Promise<unknown>>();

/** The findings of the latest second look, because a failure is usually run several times in a row. */
const latest = new WeakMap<RunnableSystem, { readonly run: string; readonly findings: readonly Finding[] }>();

async function judged(system: string, run: () => DrivenRun): Promise<{ outcome: RunOutcome; subject: Subject }> {
  while (busy.has(system)) await busy.get(system);
  const { subject, outcome } = run();
  const { judging } = subject as Judging;
  if (judging !== undefined) {
    const free = (): boolean => busy.delete(system);
    busy.set(system, judging.then(free, free));
    await judging;
  }
  return { outcome: outcome(), subject };
}

/** Makes the run. For a second look it calls `onBuilt` before the first event, and the caller's own watchers stay out. */
type Start = (options: RunOptions, onBuilt?: (engine: Engine) => void) => DrivenRun;

/** Makes a run of a system whose verdict may come through a promise. A failed one may be repeated for a second look. */
export async function runToEnd(
  system: RunnableSystem,
  options: RunOptions,
  start: Start,
): Promise<{ outcome: RunOutcome; subject: Subject }> {
  const first = await judged(system.id, () => start(options));
  const { result } = first.outcome;
  const isOfPlan = options.pauses === undefined && options.untilEvent === undefined;
  const look = isOfPlan && result.verdict === 'failed' && system.secondLook?.(result.findings, first.subject);
  if (!look) return first;
  const run = JSON.stringify([result.traceHash, result.findings]);
  let findings = latest.get(system)?.run === run ? latest.get(system)!.findings : undefined;
  if (findings === undefined) {
    const { recordOnly, stopAt, waitUs } = options;
    // It has no deadline, because the findings decide whether the failure is accepted, and real time must not.
    const how = {
      recording: true,
      ...(recordOnly !== undefined && { recordOnly }),
      stopAt,
      waitUs,
      pauses: look.pauses,
    };
    const { outcome } = await judged(system.id, () => start(how, look.begin));
    if (outcome.result.traceHash !== result.traceHash) return first;
    findings = look.findings(outcome.records);
    latest.set(system, { run, findings });
  }
  return { ...first, outcome: { ...first.outcome, result: { ...result, findings } } };
}
