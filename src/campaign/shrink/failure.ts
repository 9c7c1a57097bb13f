import { systemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding, RunResult } from '../../plan/result.ts';

/** What a smaller plan must show again: the property, and the place in our source that found it violated. */
export interface Failure {
  readonly property: string;
  readonly site: string;
  /** One check can fail for many reasons, such as "node# is down" or "# voters, not #". Absent where it gives none. */
  readonly reason?: string;
}

/** The arguments in which a finding says what is wrong, rather than where or with which data. */
const REASONS: readonly string[] = [
  'pending',
  'problem',
  'error',
  'step',
  'alert',
  'alerts',
  'outage',
  'command',
  'gate',
  'figure',
];

/** The property that a plan declares: its mutant's, or that of its literal variant; '' for others. */
function declaredProperty(plan: RunPlan): string {
  if (plan.mutant !== null) return systemOf(plan.system).mutants.find(({ id }) => id === plan.mutant)?.property ?? '';
  return plan.expectedFailure?.property ?? '';
}

/** The failure of a run that is worth keeping: the declared property's, else the reported one's; null for no failure. */
export function failureOf(result: RunResult): Failure | null {
  const declared = declaredProperty(result.plan);
  const found =
    result.findings.find(({ property }) => property === declared) ??
    result.findings.find(({ property }) => property === result.property) ??
    result.findings[0];
  return found === undefined ? null : failureAt(found);
}

export function failureAt(finding: Finding): Failure {
  const reason = reasonOf(finding);
  return { property: finding.property, site: finding.site, ...(reason === '' ? {} : { reason }) };
}

/** The finding by which a run fails alike, or null. */
export function findingOf(result: RunResult, { property, site, reason }: Failure): Finding | null {
  const isAlike = (finding: Finding): boolean =>
    finding.property === property && finding.site === site && (reason === undefined || reasonOf(finding) === reason);
  return result.findings.find(isAlike) ?? null;
}

/** Numbers and quoted data are left out, because they change while the plan gets smaller. */
function reasonOf({ args }: Finding): string {
  // Without its restart a failure may be that of another bug. The restart may become a milder one.
  const restart = String(args['circumstance']).startsWith('across') ? ['across a restart'] : [];
  const said = [...restart, ...REASONS.flatMap((name) => args[name] ?? [])].join('; ');
  return said
    .replace(/"[^"]*"|'[^']*'/g, '""')
    .replace(/\d+([.,\s-]+\d+)*/g, '#')
    .slice(0, 120);
}
