/**
 * A shard that has ended leaves two files among its reports: a database with only its campaign, and a manifest whose
 * checksum covers both. A merge checks them all before it writes anything.
 */
import { hash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { CampaignStore } from '../campaign/storage/database/campaign-store.ts';
import { copyRuns } from '../campaign/storage/database/copy.ts';
import type { CampaignRecord, CampaignSpec } from '../campaign/storage/database/rows.ts';
import { OTHER_REPORTS, orCannotWrite, writeInReports } from '../plan/input/write-file.ts';
import { maskedData } from '../plan/secrets/masking.ts';
import { readShard, type Shard } from '../plan/shard.ts';
import {
  checkIdentity,
  readShardFiles,
  type ShardIdentity,
  type ShardKind,
  writeShardFile,
} from '../records/shard-file.ts';
import { requireSystem } from '../scenarios/format/plan-names.ts';
import { versionsOf } from './campaign.ts';
import type { Ending, FuzzContext } from './conclusion.ts';
import { type FuzzReport, listedFailures } from './report.ts';
import { checkedBundleFiles } from './shard-bundles.ts';

/** Its paths begin in the folder of the manifest. */
interface Manifest {
  readonly spec: CampaignSpec;
  readonly only: string;
  /** A digest of the accepted failures, which decide what further runs a shard has made. */
  readonly accepted: string;
  readonly ending: Ending;
  /** The bundles that the shard's report names. */
  readonly bundles: readonly string[];
}

export interface EndedShard extends Manifest {
  readonly sha256: string;
  readonly shard: Shard;
  readonly folder: string;
  readonly database: string;
  /** Its bundles, recordings and packed programs. */
  readonly files: readonly string[];
}

type Place = Pick<FuzzContext, 'engine' | 'accepted'>;

const manifestPath = (reports: string, shard: string): string =>
  join(reports, `campaign-${shard.replace('/', '-of-')}.json`);
const databaseOf = (manifest: string): string => manifest.replace(/\.json$/, '.db');
const acceptedDigest = ({ accepted }: Place): string => hash('sha256', JSON.stringify(accepted.waivers)).slice(0, 16);

const FUZZ_SHARD: ShardKind<Manifest> = {
  command: 'fuzz',
  name: /^campaign-\d+-of-\d+\.json$/,
  isCompressed: false,
  databaseOf,
  shardOf: ({ spec }) => (spec.shard === undefined ? undefined : readShard(spec.shard)),
};

/** The files of an earlier campaign must not stand in for a shard that is killed. */
export function withdrawShard({ shard }: CampaignSpec, reports: string): void {
  if (shard === undefined) return;
  const path = manifestPath(reports, shard);
  for (const file of [path, ...['', '-wal', '-shm'].map((ending) => databaseOf(path) + ending)])
    orCannotWrite(file, OTHER_REPORTS, () => rmSync(file, { force: true }));
}

/** An interrupted shard writes nothing, so a merge misses it until it has been resumed. */
export function writeShard({ id, spec }: CampaignRecord, report: FuzzReport, context: FuzzContext): void {
  const {
    campaign: { state, engine, jobs },
    session,
    owed,
    races,
    failedFast,
    summary,
    signatures,
  } = report;
  if (spec.shard === undefined || (state === 'interrupted' && !failedFast)) return;
  // The merge judges the runs of all shards together.
  const nothingTested = summary.runs === 0 && !report.isMerelyEmpty ? report.nothingTested : '';
  const {
    store,
    out,
    options: { reports, only = 'none' },
  } = context;
  const excusedBundles = (report.excusedBundles ?? []).map((bundle) => relative(reports, bundle));
  const manifest: Manifest = maskedData({
    spec,
    only,
    accepted: acceptedDigest(context),
    ending: { state, engine, jobs, session, owed, failedFast, nothingTested, excusedBundles, ...(races && { races }) },
    bundles: listedFailures(signatures).flatMap(({ bundle }) => (bundle === null ? [] : relative(reports, bundle))),
  });
  const path = manifestPath(reports, spec.shard);
  writeInReports(path, () => {
    const own = CampaignStore.open(databaseOf(path));
    try {
      const [copy, memory] = [own.create(spec), store.memoryOf(id)];
      copyRuns({ store, id }, { store: own, id: copy });
      if (memory !== undefined) own.setMemory(copy, memory);
      own.setState(copy, state);
    } finally {
      own.close();
    }
  });
  writeShardFile(FUZZ_SHARD, path, manifest);
  out.stderr(`firedrill: shard ${spec.shard} is in ${reports}; fuzz --merge gives the verdict of all shards\n`);
}

function identityOf({ spec, only, accepted }: Manifest): ShardIdentity {
  return {
    'another system': spec.system,
    'another version of Node': spec.node,
    'another build': spec.firedrill,
    'another commit': spec.project?.commit,
    'other accepted failures': accepted,
    'other scenarios': spec.scenarios.map((scenario, at) => `${scenario} ${spec.variants[at]}`).join(', '),
    'other seeds': spec.seedTo < 0 ? `from ${spec.seedFrom}` : `${spec.seedFrom}..${spec.seedTo}`,
    'another --runs': spec.runs,
    'another --window': spec.window,
    'another --strategy': spec.strategy,
    'another --profile': spec.profile,
    'another --unrestricted': spec.unrestricted,
    'another --only': only,
  };
}

/** Reads each shard of one campaign, and returns them by their numbers. */
export async function readShards(places: readonly string[], here: Place): Promise<EndedShard[]> {
  const files = await readShardFiles(FUZZ_SHARD, places);
  const { path: firstPath, content: first } = files[0]!;
  for (const { path, content } of files) checkIdentity(path, identityOf(content), identityOf(first), `in ${firstPath}`);
  requireSystem(first.spec.system, firstPath);
  const spec = { ...first.spec, ...versionsOf(here.engine, first.spec.system) };
  checkIdentity(firstPath, identityOf(first), identityOf({ ...first, spec, accepted: acceptedDigest(here) }));
  return files.map(({ path, shard, sha256, content }) => {
    const folder = dirname(path);
    const bundleFiles = checkedBundleFiles(folder, content.bundles);
    return { ...content, shard, sha256, folder, database: databaseOf(path), files: bundleFiles };
  });
}
