/** Joins the shards of a campaign into one campaign of the database. It repeats none of their runs. */

import { join } from 'node:path';
import { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import { copyRuns } from '../../campaign/storage/database/copy.ts';
import { shardText } from '../../plan/shard.ts';
import { databaseOf } from '../totals/shard-file.ts';
import { FuzzBundles } from './bundles.ts';
import { type Concluded, conclude, type FuzzContext } from './conclusion.ts';
import { mergedMemory } from './merged-memory.ts';
import { pruneEarlierAttempts } from './pruning.ts';
import type { Ending } from './report.ts';
import { copyBundleFiles } from './shard-bundles.ts';
import type { EndedShard } from './shard-files.ts';

/** The database of a shard has no other. */
const ONLY_CAMPAIGN = 1;

export function mergeShards(shards: readonly EndedShard[], context: FuzzContext): Promise<Concluded> {
  const { store, engine, options } = context;
  copyBundleFiles(shards, options.reports);
  const ending = mergedEnding(
    shards.map((each) => each.ending),
    options.reports,
  );
  const id = storeOnce(shards, ending, store);
  const bundles = new FuzzBundles(options.reports, engine.versions, []);
  return conclude(
    store.campaign(id)!,
    context,
    { ...ending, nothingTested: '' },
    { bundles, engine: null, campaign: '', own: engine },
  );
}

/** Returns the id of the campaign. The same shards are copied again only if their earlier merge is incomplete. */
function storeOnce(shards: readonly EndedShard[], ending: Ending, store: CampaignStore): number {
  const { shard: _, ...spec } = shards[0]!.spec;
  const mergedFrom = shards.map(({ sha256 }) => sha256.slice(0, 16)).join(' ');
  const earlier = store.campaigns().find((each) => each.spec.mergedFrom === mergedFrom);
  if (earlier && earlier.state !== 'running' && earlier.spec.prunedFrom === undefined) return earlier.id;
  if (earlier) store.prune(earlier.id, []);
  const untested = untestedIn(shards);
  const id = store.create(
    { ...spec, shards: shards.length, mergedFrom, ...(untested !== '' && { untested }) },
    earlier?.id,
  );
  const memories = shards.flatMap(({ path, shard }) => {
    const own = CampaignStore.read(databaseOf(path));
    try {
      copyRuns({ store: own, id: ONLY_CAMPAIGN }, { store, id }, shard);
      return own.memoryOf(ONLY_CAMPAIGN) ?? [];
    } finally {
      own.close();
    }
  });
  if (memories.length > 0) store.setMemory(id, mergedMemory(memories));
  store.throughput(id, { ...ending.session, atMs: ending.session.wallMs, features: store.featureCount(id) });
  pruneEarlierAttempts(store, store.campaign(id)!);
  return id;
}

/** The runs of the others must not hide a shard whose time ended before its first result. */
function untestedIn(shards: readonly EndedShard[]): string {
  const empty = shards.find(({ ending }) => ending.nothingTested);
  return empty === undefined ? '' : `in shard ${shardText(empty.shard)}, ${empty.ending.nothingTested}`;
}

function mergedEnding(endings: readonly Ending[], reports: string): Ending {
  const sum = (count: (ending: Ending) => number): number => endings.reduce((total, each) => total + count(each), 0);
  const failedFast = endings.some((each) => each.failedFast);
  const excused = new Set(endings.flatMap(({ excusedBundles = [] }) => excusedBundles));
  return {
    ...endings[0]!,
    state: failedFast ? 'interrupted' : 'finished',
    failedFast,
    jobs: sum(({ jobs }) => jobs),
    owed: sum(({ owed = 0 }) => owed),
    unjudged: sum(({ unjudged = 0 }) => unjudged),
    unfinished: sum(({ unfinished = 0 }) => unfinished),
    mayHang: endings.some(({ mayHang }) => mayHang),
    excusedBundles: [...excused].map((bundle) => join(reports, bundle)),
    session: {
      runs: sum(({ session }) => session.runs),
      events: sum(({ session }) => session.events),
      virtualUs: sum(({ session }) => session.virtualUs),
      wallMs: Math.max(...endings.map(({ session }) => session.wallMs)),
      spentMs: {
        start: sum(({ session }) => session.spentMs!.start),
        search: sum(({ session }) => session.spentMs!.search),
        further: sum(({ session }) => session.spentMs!.further),
        explaining: sum(({ session }) => session.spentMs!.explaining),
      },
    },
  };
}
