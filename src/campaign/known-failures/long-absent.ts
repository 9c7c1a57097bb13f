/** Finds the accepted failures that have not come for so long that their entries can go. */
import { countText } from '../../plan/count-text.ts';
import type { CampaignStore } from '../storage/database/campaign-store.ts';
import { DEFAULT_STRATEGY } from '../strategy.ts';
import type { Accepted } from './accepted.ts';
import { failuresOfRow } from './accepted-runs.ts';
import { type AcceptedFailure, accepts, type KeyedFailure } from './failure-key.ts';
import { isOverdue } from './rate.ts';

/** A month of nights. */
const CAMPAIGNS_MAX = 30;

/** Earlier releases stored no signs, so their runs may have had any witness. */
const mayHave = (entry: AcceptedFailure, failure: KeyedFailure): boolean =>
  accepts(failure.signs?.length ? entry : { ...entry, witness: undefined }, failure);

function absenceOf(store: CampaignStore, lastId: number, entry: AcceptedFailure): { passes: number; since: string } {
  const records = store
    .campaigns()
    .filter(({ id, spec }) => id <= lastId && spec.shard === undefined && spec.scenarios.join() === entry.scenario);
  const absence = { passes: 0, since: '' };
  for (const { id, spec, startedMs } of records.slice(-CAMPAIGNS_MAX).reverse()) {
    const isIn = (index: number): boolean =>
      failuresOfRow(store.runs(id, index, index)[0]!).some((failure) => mayHave(entry, failure));
    if (spec.prunedFrom !== undefined || store.failedIndexes(id).some(isIn)) break;
    // The rate was measured with the default strategy, and another one may never reach the failure.
    if (spec.strategy === DEFAULT_STRATEGY) absence.passes += store.totals(id).passed;
    absence.since = new Date(startedMs).toISOString().slice(0, 10);
  }
  return absence;
}

/** A sentence for each. Only an entry with a rate says how long that is. */
export function longAbsent(store: CampaignStore, lastId: number, accepted: Accepted): string[] {
  return accepted.entries.flatMap((entry) => {
    if (entry.rate === undefined) return [];
    const { passes, since } = absenceOf(store, lastId, entry);
    if (!isOverdue(entry.rate, passes)) return [];
    const absent = `the known failure "${entry.reason}" has not come in ${countText(passes, 'run')} since ${since}`;
    return `${absent}, so its entry in ${accepted.file} can go`;
  });
}
