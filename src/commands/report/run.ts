import { failureSignature, signatureOf } from '../../campaign/known-failures/signature.ts';
import type { InconclusiveReason, RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';
import { explanation, propertyMeaning, reasonMeaning } from '../../report/findings.ts';
import type { ReportRun } from '../../report/model.ts';
import type { JudgedRun, RunReport } from '../../report/run-report.ts';

type RunName = Pick<ReportRun, 'system' | 'scenario' | 'variant' | 'profile' | 'seed' | 'derived' | 'isBaseline'>;

/** The row of a run, wherever that was kept. It takes only its own fields from the arguments. */
export function reportRun(name: RunName, end: Omit<ReportRun, keyof RunName | 'id'>): ReportRun {
  const { system, scenario, variant, profile, seed, derived, isBaseline } = name;
  return {
    id: `${scenario}-${variant}-${profile}-${seed}`,
    ...(typeof system === 'string' && { system }),
    scenario,
    variant,
    profile,
    seed,
    ...(derived && { derived }),
    ...(isBaseline && { isBaseline }),
    verdict: end.verdict,
    expected: end.expected,
    reason: end.reason,
    property: end.property,
    signature: end.signature,
    explanation: end.explanation,
    traceHash: end.traceHash,
    events: end.events,
    virtualUs: end.virtualUs,
    wallMs: end.wallMs,
    alertToRecoveryUs: end.alertToRecoveryUs,
    bundle: end.bundle,
    replay: end.replay,
  };
}

/** A run of the document of `firedrill run --json`. */
export function runOfDocument(run: RunReport): ReportRun {
  const { verdict, reason, property } = run;
  const site = run.findings.find((finding) => finding.property === property)?.site ?? '';
  const lost = isLost(run);
  const signature = verdict === 'failed' ? failureSignature(property, site) : lost ? `${reason}: ${run.pending}` : '';
  const meaning =
    verdict === 'failed'
      ? propertyMeaning(property, run.system)
      : reason === ''
        ? ''
        : reasonMeaning(reason as InconclusiveReason);
  const why = run.pending === '' ? meaning : `${meaning} (${run.pending})`;
  return reportRun(run, { ...run, signature, explanation: why, replay: run.again });
}

/** A run that was made here. */
export function runOfResult(
  result: RunResult,
  judged: Pick<JudgedRun, 'expected' | 'wallMs' | 'bundle' | 'again'>,
): ReportRun {
  const words = { signature: signatureOf(result), explanation: explanation(result), replay: judged.again };
  return reportRun(result.plan, { ...result, ...judged, ...words });
}
