/**
 * Whether another run has the same failure. These are the levels, from the widest:
 *
 *   level         what must be equal                  function         who asks
 *   symptom       the kind of anomaly, or function    soughtFinding    retests of another build
 *   check         the property and the site           findingAtCheck   tests of causes, before they say "gone"
 *   reason        also what is wrong, without data    findingOf        shrinking and `why`
 *   circumstance  also the restart that it follows    shownBy          tests of causes, before they say "same"
 *   listing       the signature and the symptom       listingOf        the depths `cut` and `faults`
 *   cause         an accepted entry's key and needs   accepts          accepted failures
 *
 * The three that compare stored keys are beside those keys: in src/campaign/reduce/retest/sought.ts,
 * src/commands/investigate/same-listing.ts and src/campaign/known-failures/failure-key.ts.
 * A real run must meet all of these that need no further runs (src/replicated/confirm/expected.ts).
 */

import { readCircumstance } from './circumstance.ts';
import { argNamed, type FactName, readFacts } from './finding-facts.ts';
import { isInQuestion, outcomeOf } from './outcome.ts';
import type { Finding, RunResult } from './result.ts';

/** What a smaller plan must show again: the property, and the place in our source that found it violated. */
export interface Failure {
  readonly property: string;
  readonly site: string;
  /** One check can fail for many reasons, such as "node# is down" or "# voters, not #". Absent where it gives none. */
  readonly reason?: string;
}

/** The arguments in which a finding says what is wrong, rather than where or with which data. */
const REASONS: readonly FactName[] = [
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

interface WithMutants {
  readonly mutants: readonly { readonly id: string; readonly property: string }[];
}

/** The finding that a failed run is about: that of the property that its plan expects to fail, else the reported one. */
export function mainFinding(system: WithMutants, { plan, findings, property }: RunResult): Finding | undefined {
  const expected = system.mutants.find(({ id }) => id === plan.mutant)?.property ?? plan.expectedFailure?.property;
  const by = (id: string | undefined): Finding | undefined => findings.find((finding) => finding.property === id);
  return by(expected) ?? by(property) ?? findings[0];
}

export function failureAt(finding: Omit<Finding, 'atUs'>): Failure {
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
function reasonOf({ property, args }: Pick<Finding, 'property' | 'args'>): string {
  // Without its restart a failure may be that of another bug. The restart may become a milder one.
  const across = readCircumstance(readFacts(args).circumstance)?.restart ?? 'none';
  const restart = across === 'none' ? [] : ['across a restart'];
  // The site of a workload's finding names the anomaly. Its words only tell which operations have shown it.
  const names = property === 'INV-WORKLOAD' ? [] : REASONS;
  const said = [...restart, ...names.flatMap((name) => argNamed(args, name) ?? [])].join('; ');
  return said
    .replace(/"[^"]*"|'[^']*'/g, '""')
    .replace(/\d+([.,\s-]+\d+)*/g, '#')
    .slice(0, 120);
}

/** The finding of the same check, for whatever reason. A run that has one does not show that the failure is gone. */
export const findingAtCheck = (result: RunResult, { property, site }: Finding): Finding | null =>
  findingOf(result, { property, site });

/** Such a run may have hidden the failure, so it never shows that the failure is gone. */
export function isInDoubt({ verdict, reason, leftOpen }: RunResult): boolean {
  if (verdict === 'failed') return leftOpen !== undefined && leftOpen.reason !== 'vacuous';
  return isInQuestion(outcomeOf({ verdict, reason, expected: true }));
}

export type Shown = 'same' | 'gone' | 'unclear';

/** The same symptom in other circumstances may be another bug, and so proves nothing. Nor does a run that ended too early. */
export function shownBy(result: RunResult | undefined, finding: Finding): Shown {
  if (result === undefined) return 'unclear';
  const { findings, verdict, virtualUs } = result;
  const found = findingOf(result, failureAt(finding));
  if (found !== null && readFacts(found.args).circumstance === readFacts(finding.args).circumstance) return 'same';
  if (findings.some(({ property }) => property === finding.property)) return 'unclear';
  return isInDoubt(result) || (verdict === 'failed' && virtualUs < finding.atUs) ? 'unclear' : 'gone';
}
