/**
 * A shard that has ended leaves two files among its reports: a database with only its campaign, and a manifest whose
 * checksum covers both. A merge checks them all before it writes anything.
 */

import { hash } from 'node:crypto';
import { dirname, relative } from 'node:path';
import { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import { copyRuns } from '../../campaign/storage/database/copy.ts';
import type { CampaignRecord, CampaignSpec } from '../../campaign/storage/database/rows.ts';
import type { FilesRead } from '../../engine/system.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { writeInReports } from '../../plan/input/write-file.ts';
import { publishedData } from '../../plan/publishing/data.ts';
import { readShard } from '../../plan/shard.ts';
import { UserError } from '../../plan/user-error.ts';
import { requireSystem } from '../../scenarios/format/plan-names.ts';
import {
  checkIdentity,
  databaseOf,
  readShardFiles,
  SAME_INPUTS,
  type ShardFile,
  type ShardHead,
  type ShardIdentity,
  shardPath,
  writeShardFile,
} from '../totals/shard-file.ts';
import { versionsOf } from './campaign.ts';
import type { Concluded, FuzzContext } from './conclusion.ts';
import { type Ending, listedFailures } from './report.ts';
import { checkedBundleFiles } from './shard-bundles.ts';
import { changedFile } from './shard-reading.ts';

/** Its paths begin in the folder of the manifest. */
interface Manifest {
  readonly spec: CampaignSpec;
  readonly only: string;
  /** A digest of the accepted failures, which decide what further runs a shard has made. */
  readonly accepted: string;
  /** The files of the project that its runs have read. */
  readonly filesRead?: FilesRead | undefined;
  readonly ending: Ending;
  /** The bundles that the shard's report names. */
  readonly bundles: readonly string[];
}

export interface EndedShard extends Manifest, ShardFile {
  readonly folder: string;
  /** Its bundles, recordings and packed programs. */
  readonly files: readonly string[];
}

type Place = Pick<FuzzContext, 'engine' | 'accepted'>;

const acceptedDigest = ({ accepted }: Place): string => hash('sha256', JSON.stringify(accepted.entries)).slice(0, 16);

/** An interrupted shard writes nothing, so a merge misses it until it has been resumed. */
export function writeShard(
  { id, spec }: CampaignRecord,
  { report, ending }: Concluded,
  context: FuzzContext,
  filesRead?: FilesRead,
): void {
  if (spec.shard === undefined || (ending.state === 'interrupted' && !ending.failedFast)) return;
  const { store, out, options } = context;
  const { reports, only = 'none' } = options;
  // The merge judges the runs of all shards together.
  const nothingTested = report.summary.runs === 0 ? (ending.nothingTested ?? '') : '';
  const excusedBundles = (report.excusedBundles ?? []).map((bundle) => relative(reports, bundle));
  const manifest = publishedData<Manifest>({
    spec,
    only,
    accepted: acceptedDigest(context),
    filesRead,
    ending: { ...ending, session: report.session, nothingTested, excusedBundles },
    bundles: listedFailures(report.signatures).flatMap(({ bundle }) =>
      bundle === null ? [] : relative(reports, bundle),
    ),
  });
  const head = headOf(manifest);
  const path = shardPath('fuzz', reports, head.shard);
  writeInReports(path, () => {
    const own = CampaignStore.open(databaseOf(path));
    try {
      const [copy, memory] = [own.create(spec), store.memoryOf(id)];
      copyRuns({ store, id }, { store: own, id: copy });
      if (memory !== undefined) own.setMemory(copy, memory);
      own.setState(copy, ending.state);
    } finally {
      own.close();
    }
  });
  writeShardFile('fuzz', path, { ...head, ...manifest });
  out.stderr(`firedrill: shard ${spec.shard} is in ${reports}; fuzz --merge gives the verdict of all shards\n`);
}

function headOf(manifest: Manifest): ShardHead {
  return { format: 'firedrill-fuzz-shard', shard: readShard(manifest.spec.shard!), identity: identityOf(manifest) };
}

function identityOf({ spec, only, accepted }: Manifest): ShardIdentity {
  return {
    'another system': spec.system,
    'another version of Node': spec.node,
    'another build': spec.firedrill,
    'another commit': spec.project?.commit,
    'other accepted failures': accepted,
    'another config': spec.config,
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
  const files = await readShardFiles<Manifest>('fuzz', places);
  const first = files[0]!;
  for (const file of files) checkIdentity(file, first.identity, `in ${first.path}`);
  requireSystem(first.spec.system, first.path);
  const spec = { ...first.spec, ...versionsOf(here.engine, first.spec.system) };
  checkIdentity(first, identityOf({ ...first, spec, accepted: acceptedDigest(here) }));
  return files.map((file) => {
    const changed = changedFile(systemOf(spec.system), file.filesRead);
    if (changed !== undefined)
      throw new UserError(
        `${file.path} was made with another build of ${spec.system}: ${changed} differs`,
        SAME_INPUTS,
      );
    const folder = dirname(file.path);
    return { ...file, folder, files: checkedBundleFiles(folder, file.bundles) };
  });
}
