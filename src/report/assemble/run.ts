import { failureSignature, signatureOf } from '../../campaign/known-failures/signature.ts';
import type { InconclusiveReason, RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';
import { explanation, propertyMeaning, reasonMeaning } from '../findings.ts';
import type { ReportRun } from '../model.ts';
import type { RunReport } from '../run-report.ts';

export function runId({
  scenario,
  variant,
  profile,
  seed,
}: Pick<ReportRun, 'scenario' | 'variant' | 'profile' | 'seed'>): string {
  return `${scenario}-${variant}-${profile}-${seed}`;
}

/** A run of the document of `firedrill run --json`. */
export function runOfDocument(run: RunReport): ReportRun {
  const { scenario, variant, profile, seed, verdict, expected, reason, property, traceHash, events, virtualUs } = run;
  const site = run.findings.find((finding) => finding.property === property)?.site ?? '';
  const lost = isLost(run);
  const signature = verdict === 'failed' ? failureSignature(property, site) : lost ? `${reason}: ${run.pending}` : '';
  const meaning =
    verdict === 'failed'
      ? propertyMeaning(property, run.system)
      : reason === ''
        ? ''
        : reasonMeaning(reason as InconclusiveReason);
  return {
    id: runId(run),
    ...(typeof run.system === 'string' ? { system: run.system } : {}),
    scenario,
    variant,
    profile,
    seed,
    verdict,
    expected,
    reason,
    property,
    signature,
    explanation: run.pending === '' ? meaning : `${meaning} (${run.pending})`,
    traceHash,
    events,
    virtualUs,
    wallMs: run.wallMs,
    alertToRecoveryUs: run.alertToRecoveryUs,
    bundle: run.bundle,
    replay: run.again,
  };
}

/** A run that was made here. */
export function runOfResult(
  result: RunResult,
  {
    expected,
    wallMs,
    bundle,
    again,
    meaning = explanation(result),
  }: {
    readonly meaning?: string;
    readonly expected: boolean;
    readonly wallMs: number;
    readonly bundle: string | null;
    readonly again: string;
  },
): ReportRun {
  const { plan, verdict, reason, property, traceHash, events, virtualUs, alertToRecoveryUs } = result;
  const { scenario, variant, profile, seed } = plan;
  return {
    id: runId(plan),
    system: plan.system,
    ...(plan.derived && { derived: plan.derived }),
    ...(plan.isBaseline && { isBaseline: true }),
    scenario,
    variant,
    profile,
    seed,
    verdict,
    expected,
    reason,
    property,
    signature: signatureOf(result),
    explanation: meaning,
    traceHash,
    events,
    virtualUs,
    wallMs,
    alertToRecoveryUs,
    bundle,
    replay: again,
  };
}
