/** A failure that was accepted after its run has been stored still needs the run that looks behind it. */
import type { RunPlan } from '../../plan/plan.ts';
import { SPARED, sparedPlan } from '../settle/spared-runs.ts';
import { type CampaignStore, FIRST_INDEX } from '../storage/database/campaign-store.ts';
import type { Accepted } from './accepted.ts';
import { failuresOfRow, wasAccepted } from './accepted-runs.ts';

export interface OwedRun {
  /** Of the accepted failure. */
  readonly index: number;
  /** It becomes the `origin` of the stored run, which shows a later session that nothing is owed. */
  readonly name: string;
  readonly plan: RunPlan;
}

export function owedRuns(store: CampaignStore, id: number, accepted: Accepted | undefined): OwedRun[] {
  if (accepted === undefined || accepted.inForce.length === 0) return [];
  const made = new Set(store.runs(id, FIRST_INDEX, -1).map(({ origin }) => origin));
  return store.failedIndexes(id).flatMap((index) => {
    const row = store.runs(id, index, index)[0]!;
    const name = index < 0 ? `${row.origin}-again` : `${SPARED}-${index}`;
    const isOfSearch = index >= 0 || row.source === SPARED;
    if (!isOfSearch || made.has(name) || wasAccepted(row) || !accepted.coversAll(failuresOfRow(row))) return [];
    const findings = failuresOfRow(row).map(({ finding }) => finding);
    const plan = sparedPlan(accepted.inForce, { ...row, findings, isAccepted: true }, () => JSON.parse(row.planJson));
    return plan === undefined ? [] : [{ index, name, plan: { ...plan, derived: name } }];
  });
}
