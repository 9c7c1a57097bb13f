/** Bounds the database that one night passes on to the next. It stays able to say which failures are new. */
import { failuresOfRow } from '../../campaign/known-failures/accepted-runs.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord, RunRow } from '../../campaign/storage/database/rows.ts';

/** A campaign that has been running for longer was killed. */
const RUNNING_MS_MAX = 7 * 86_400_000;

/** Prunes the oldest campaigns before `presentId` until the database fits, and returns their ids. */
export function pruneToFit(store: CampaignStore, presentId: number, bytesMax: number): number[] {
  const all = store.campaigns();
  // The next search of each system goes on from its newest campaign.
  const newest = new Map(all.map(({ id, spec }) => [spec.system, id]));
  const isInUse = ({ id, spec, state, startedMs }: CampaignRecord): boolean =>
    id >= presentId ||
    id === newest.get(spec.system) ||
    (state === 'running' && Date.now() - startedMs < RUNNING_MS_MAX);
  const seen = new Set<string>();
  const pruned: number[] = [];
  for (const record of all.filter((each) => !isInUse(each))) {
    if (store.usedBytes() <= bytesMax) break;
    const kept = firstsOf(store, record, seen);
    if (record.spec.prunedFrom !== undefined) continue;
    store.prune(record.id, kept);
    pruned.push(record.id);
  }
  if (pruned.length > 0) store.compact();
  return pruned;
}

/**
 * After a CI job has run some shards again, their merge has the runs of the other shards too. So an earlier attempt keeps
 * only the failures that this merge lacks.
 */
export function pruneEarlierAttempts(store: CampaignStore, merge: CampaignRecord): void {
  const shardsOf = ({ spec }: CampaignRecord): string[] => spec.mergedFrom?.split(' ') ?? [];
  const attempts = store
    .campaigns()
    .filter((each) => each.id !== merge.id && shardsOf(each).some((shard) => shardsOf(merge).includes(shard)));
  if (attempts.length === 0) return;
  const seen = new Set<string>();
  firstsOf(store, merge, seen);
  for (const attempt of attempts) store.prune(attempt.id, firstsOf(store, attempt, seen));
}

/** The indexes of the runs with a failure that is not among those `seen`, which gains them. */
function firstsOf(store: CampaignStore, { id, spec }: CampaignRecord, seen: Set<string>): number[] {
  const firsts: number[] = [];
  for (const row of store.allRuns(id)) {
    const before = seen.size;
    // The failures of a shard are not known to a merge, so they cannot stand for those of one.
    for (const kind of kindsOf(row)) seen.add(JSON.stringify([spec.system, spec.shard === undefined, kind]));
    if (seen.size > before) firsts.push(row.index);
  }
  return firsts;
}

/** Several bugs can share a signature. A run that was lost or did not repeat has a plan too, and goes by its reason. */
function kindsOf(row: RunRow): unknown[] {
  if (row.verdict === 'passed' || row.expected || row.planJson === '') return [];
  return [[row.signature, row.reason], ...failuresOfRow(row).map(({ key }) => [row.signature, { ...key, needs: [] }])];
}
