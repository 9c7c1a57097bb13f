import { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord } from '../../campaign/storage/database/rows.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import type { TrendRow } from '../../report/trend.ts';

/** A month of nights. */
export const ROWS_MAX = 30;

/** The campaigns of a system up to `lastId`, the oldest first. Shards are left out, because their merge has their runs. */
export function campaignsUpTo(store: CampaignStore, system: string, lastId: number): CampaignRecord[] {
  return store.campaigns().filter(({ id, spec }) => id <= lastId && spec.system === system && spec.shard === undefined);
}

export function trendOf(store: CampaignStore, system: string, lastId = Infinity): TrendRow[] {
  const records = campaignsUpTo(store, system, lastId);
  const seen = new Set<string>();
  const counted = records.map((record) => {
    const [before, signatures] = [seen.size, store.signatures(record.id)];
    for (const { signature } of signatures) seen.add(signature);
    return { record, signatures: signatures.length, firstSeen: seen.size - before };
  });
  return counted.slice(-ROWS_MAX).map(({ record: { id, spec, state, startedMs }, ...failures }) => {
    const { runs, passed, failed, inconclusive } = store.totals(id);
    return {
      campaign: id,
      system,
      startedAt: new Date(startedMs).toISOString(),
      commit: spec.project?.commit ?? '',
      state: spec.prunedFrom === undefined ? state : 'pruned',
      runs: spec.prunedFrom ?? runs,
      passed,
      failed,
      inconclusive,
      ...failures,
    };
  });
}

/** For a gate, whose verdict does not depend on the database. So one that cannot be read costs only the trend. */
export function trendIn(db: string, systems: readonly string[]): TrendRow[] {
  let store: CampaignStore | undefined;
  try {
    store = CampaignStore.read(db);
    return systems.flatMap((system) => trendOf(store!, system));
  } catch (error) {
    ignoreUserError(error);
    return [];
  } finally {
    store?.close();
  }
}
