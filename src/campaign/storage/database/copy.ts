import { type Shard, WHOLE } from '../../../plan/shard.ts';
import { type CampaignStore, FIRST_INDEX } from './campaign-store.ts';

export interface StoredCampaign {
  readonly store: CampaignStore;
  readonly id: number;
}

/**
 * Copies the runs of a campaign with their explanations. Shards take turns over the indexes of their merge.
 * The few runs below index 0 follow those that are there already. A copy is never resumed, so it needs no plans of passed runs.
 */
export function copyRuns(from: StoredCampaign, to: StoredCampaign, { index: turn, count }: Shard = WHOLE): void {
  let early = FIRST_INDEX + to.store.runs(to.id, FIRST_INDEX, -1).length;
  for (const batch of from.store.batches(from.id)) {
    const rows = batch.map((row) => {
      const index = row.index < 0 ? early++ : row.index * count + turn;
      const explained = row.verdict === 'failed' ? from.store.explained<object>(from.id, row.index) : undefined;
      if (explained !== undefined) to.store.setExplained(to.id, index, explained);
      return { ...row, index, planJson: row.verdict === 'passed' ? '' : row.planJson };
    });
    if (early > 0) throw new RangeError(`a campaign has room for ${-FIRST_INDEX} runs beside those of its search`);
    to.store.putRuns(to.id, rows);
  }
  const races = from.store.racesOf(from.id);
  if (races.length > 0) to.store.setRaces(to.id, races, from.store.hasTriedRaces(from.id));
}
