import type { LiteralFinding, Procedure } from '../plan/classified.ts';
import { readBackOf } from '../plan/facts/facts.ts';
import { toStoredMarks } from '../plan/facts/stored.ts';
import type { ReadBack } from '../plan/read-back.ts';
import type { AlertRecord, Certificate, CommandRecord, Finding, RunResult, ServiceTimes } from '../plan/result.ts';
import { incidentOf } from './incident.ts';
import type { Incident } from './incident-model.ts';
import { incidentNotes } from './incident-notes.ts';
import type { RunOutline, VerdictTotals } from './model.ts';

/** Version of the document of `firedrill run --json`. A field that is added leaves it as it is. */
export const RUNS_VERSION = 1;

/** A judged run: what `firedrill run` knows of it beyond its result. */
export interface JudgedRun {
  readonly result: RunResult;
  readonly expected: boolean;
  /** Nothing is declared for this run (R30): it shows what happens. */
  readonly observed?: boolean;
  /** It ran without its faults or its steps, so even a pass says nothing about its procedure. */
  readonly isControl?: boolean;
  readonly wallMs: number;
  /** The bundle that was written for it; null for none. */
  readonly bundle: string | null;
  /** The command line that makes this run again. */
  readonly again: string;
  /** Of a literal run that failed as declared, in its scenario's own profile: its class. */
  readonly finding?: LiteralFinding;
  /** Of a safe run: whose steps it follows, and how it repairs. */
  readonly procedure?: Procedure;
}

/** One run in the JSON of `firedrill run`. Times are virtual microseconds, `wallMs` excepted. */
export interface RunReport extends RunOutline, Pick<JudgedRun, 'finding' | 'procedure'> {
  /** The names of the marks that were reached and of the run's facts, sorted. */
  readonly reached: readonly string[];
  readonly alerts: readonly AlertRecord[];
  readonly commands: readonly CommandRecord[];
  /** Of a scenario: what happened, in the order of time. Missing in documents of former releases. */
  readonly incident?: Incident;
  /** Of a passed scenario of a user's system: the lines that failed and what the run assumed. */
  readonly restsOn?: readonly string[];
  /** Of an incident that has not passed: whether the failure needs it, and what it could not aim at. */
  readonly notes?: readonly string[];
  /** Of a scenario of a system with a workload. */
  readonly service?: ServiceTimes;
  /** Of a run of a workload that has come to its end. */
  readonly readBack?: ReadBack;
  readonly findings: readonly Finding[];
  readonly certificates: readonly Certificate[];
  readonly pending: string;
  readonly again: string;
}

export type Totals = Omit<VerdictTotals, 'runs'>;

export function runReport({ result, expected, wallMs, bundle, again, finding, procedure }: JudgedRun): RunReport {
  const notes = incidentNotes(result);
  const incident = incidentOf(result);
  const readBack = readBackOf(result);
  return {
    system: result.plan.system,
    scenario: result.plan.scenario,
    variant: result.plan.variant,
    profile: result.plan.profile,
    seed: result.plan.seed,
    verdict: result.verdict,
    expected,
    reason: result.reason,
    property: result.property,
    traceHash: result.traceHash,
    events: result.events,
    virtualUs: result.virtualUs,
    wallMs,
    reached: toStoredMarks(result).map(([name]) => name),
    alerts: result.alerts,
    commands: result.commands,
    ...(incident && { incident }),
    ...(result.restsOn && { restsOn: result.restsOn }),
    ...(result.course?.service && { service: result.course.service }),
    ...(notes.length > 0 && { notes }),
    ...(readBack && { readBack }),
    findings: result.findings,
    certificates: result.certificates,
    alertToRecoveryUs: result.alertToRecoveryUs,
    pending: result.pending,
    bundle,
    again,
    ...(finding && { finding }),
    ...(procedure && { procedure }),
  };
}

export function totalsOf(runs: readonly JudgedRun[]): Totals {
  const count = (verdict: string): number => runs.filter(({ result }) => result.verdict === verdict).length;
  return {
    passed: count('passed'),
    failed: count('failed'),
    inconclusive: count('inconclusive'),
    unexpected: runs.filter(({ expected }) => !expected).length,
  };
}
