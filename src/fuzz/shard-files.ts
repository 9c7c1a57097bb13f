/**
 * A shard that has ended leaves two files among its reports: a database with only its campaign, and a manifest whose
 * checksum covers both. A merge checks them all before it writes anything.
 */
import { createHash, hash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { CampaignStore } from '../campaign/storage/database/campaign-store.ts';
import { copyRuns } from '../campaign/storage/database/copy.ts';
import type { CampaignRecord, CampaignSpec } from '../campaign/storage/database/rows.ts';
import { attempt } from '../plan/attempt.ts';
import { makeFolder, writeUnmasked } from '../plan/input/write-file.ts';
import { maskedData } from '../plan/secrets/masking.ts';
import { readShard, type Shard } from '../plan/shard.ts';
import { isUserError, systemReason, UserError } from '../plan/user-error.ts';
import { checkComplete, shardFilesIn } from '../records/shard-file.ts';
import { requireSystem } from '../scenarios/format/plan-names.ts';
import { versionsOf } from './campaign.ts';
import type { Ending, FuzzContext } from './conclusion.ts';
import { type FuzzReport, listedFailures } from './report.ts';
import { checkedBundleFiles } from './shard-bundles.ts';

const MANIFEST = /^campaign-\d+-of-\d+\.json$/;
const SAME = 'run all shards and the merge with the same checkout and programs, and all shards with the same options';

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

function checksumOf(manifest: Manifest, path: string): string {
  return createHash('sha256')
    .update(JSON.stringify(manifest))
    .update(readFileSync(databaseOf(path)))
    .digest('hex');
}

function writing(path: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    if (isUserError(error)) throw error;
    throw new UserError(
      `cannot write ${path}: ${systemReason(error)}`,
      'free or unlock the folder, or name another one with --reports FOLDER',
    );
  }
}

/** The files of an earlier campaign must not stand in for a shard that is killed. */
export function withdrawShard({ shard }: CampaignSpec, reports: string): void {
  if (shard === undefined) return;
  const path = manifestPath(reports, shard);
  for (const file of [path, ...['', '-wal', '-shm'].map((ending) => databaseOf(path) + ending)])
    writing(file, () => rmSync(file, { force: true }));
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
  writing(path, () => {
    makeFolder(reports);
    const own = CampaignStore.open(databaseOf(path));
    try {
      const [copy, memory] = [own.create(spec), store.memoryOf(id)];
      copyRuns({ store, id }, { store: own, id: copy });
      if (memory !== undefined) own.setMemory(copy, memory);
      own.setState(copy, state);
    } finally {
      own.close();
    }
    writeUnmasked(path, `${JSON.stringify({ ...manifest, sha256: checksumOf(manifest, path) }, null, 2)}\n`);
  });
  out.stderr(`firedrill: shard ${spec.shard} is in ${reports}; fuzz --merge gives the verdict of all shards\n`);
}

function readManifest(path: string): Manifest & Pick<EndedShard, 'sha256'> {
  const { sha256, ...manifest } = Object(attempt(() => JSON.parse(readFileSync(path, 'utf8')), null));
  if (sha256 !== attempt(() => checksumOf(manifest, path), null) || typeof manifest.spec?.shard !== 'string')
    throw new UserError(
      `${path} or its database ${databaseOf(path)} is damaged or missing`,
      'fetch both again, or run that shard again',
    );
  return { ...manifest, sha256 };
}

/** What all shards must have in common, by the words that name a difference. */
function identityOf({ spec, only, accepted }: Manifest): Record<string, unknown> {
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

function checkSame(path: string, manifest: Manifest, other: Manifest, where: string): void {
  const wanted = identityOf(other);
  for (const [words, value] of Object.entries(identityOf(manifest)))
    if (value !== wanted[words])
      throw new UserError(
        `${path} was made with ${words}: ${value ?? 'none'} there, and ${wanted[words] ?? 'none'} ${where}`,
        SAME,
      );
}

/** Reads each shard of one campaign, and returns them by their numbers. */
export function readShards(places: readonly string[], here: Place): EndedShard[] {
  const paths = shardFilesIn(places, MANIFEST, 'fuzz');
  const shards = paths.map(readManifest).map((each) => ({ ...each, shard: readShard(each.spec.shard!) }));
  checkComplete(
    shards.map(({ shard }) => shard),
    paths,
    'fuzz',
  );
  const first = shards[0]!;
  for (const [at, each] of shards.entries()) checkSame(paths[at]!, each, first, `in ${paths[0]}`);
  requireSystem(first.spec.system, paths[0]!);
  const spec = { ...first.spec, ...versionsOf(here.engine, first.spec.system) };
  checkSame(paths[0]!, first, { ...first, spec, accepted: acceptedDigest(here) }, 'here');
  return shards
    .map((each, at) => {
      const folder = dirname(paths[at]!);
      return { ...each, folder, database: databaseOf(paths[at]!), files: checkedBundleFiles(folder, each.bundles) };
    })
    .sort((one, other) => one.shard.index - other.shard.index);
}
