/** A long run hits crash points that have nothing to do with its failure. A further run shows whether those of a finding are such. */

import { withOnly } from '../../../faults/dropping.ts';
import { isAtSite, pointsOf } from '../../../plan/crash-points.ts';
import { readFacts, writeFacts } from '../../../plan/finding-facts.ts';
import { hasNeeds } from '../../../plan/losses.ts';
import type { FaultPlan } from '../../../plan/plan.ts';
import type { Finding, RunResult } from '../../../plan/result.ts';
import { findingAtCheck } from '../../../plan/same-failure.ts';
import { type Run, resultOf } from './changed-runs.ts';

const HIT = /^(?:a crash|an error) at the (.*)/;

/**
 * Returns the finding without its `needs` if those are crash points, and the same failure also comes without them.
 * It never drops only some, because that would silently widen an accepted entry.
 */
export async function withoutNeedlessHits(failed: RunResult, finding: Finding, run: Run): Promise<Finding> {
  const { needs = [] } = readFacts(finding.args);
  const places = needs.flatMap((need) => HIT.exec(need)?.[1] ?? []);
  if (!hasNeeds(finding.property) || places.length === 0) return finding;
  const { plan } = failed;
  const { sites } = pointsOf(failed);
  // A need has only the innermost callers of its site.
  const isNamed = (fault: FaultPlan): boolean =>
    isAtSite(fault) && places.some((place) => sites.get(`${fault.params['site']}`)?.startsWith(place));
  const faults = plan.faults.filter((fault) => !isNamed(fault));
  if (faults.length === plan.faults.length) return finding;
  const control = await resultOf(withOnly(plan, faults), run);
  return control && findingAtCheck(control, finding)
    ? { ...finding, args: writeFacts({ needs: undefined }, finding.args) }
    : finding;
}
