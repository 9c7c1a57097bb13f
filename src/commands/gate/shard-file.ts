/** What a gate's shard leaves in its file, and what all shards must have in common. */

import { configDigest } from '../../campaign/project.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import { ownBuild } from '../../campaign/workers/bullmq/build.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import { publishedData } from '../../plan/publishing/data.ts';
import { planText } from '../../plan/read.ts';
import { warnOfSecrets } from '../../plan/secrets/leaving.ts';
import { hasSecrets } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import {
  checkIdentity,
  readShardFiles,
  SAME_INPUTS,
  type ShardHead,
  type ShardIdentity,
  shardPath,
  writeShardFile,
} from '../totals/shard-file.ts';
import { sha256 } from './attestation.ts';
import type { Builds } from './builds.ts';
import { type GateRecords, packRuns, unpackRuns } from './records.ts';
import type { GateWork } from './work.ts';

/** A shard is one JSON document, unless its runs of about 5 kB each could outgrow the longest string. */
const ONE_DOCUMENT_RUNS_MAX = 2_000;
/** A string has at most 512 MB, which is about 100,000 runs. */
const RUNS_PER_LINE = 1_000;

interface GateShard extends ShardHead {
  readonly records: GateRecords;
}

/** To be called before other runs in this process, which may load further files. */
export function identityOf(work: GateWork, builds: Builds, { firedrill, node }: Versions): ShardIdentity {
  const digest = (value: unknown): string => sha256(JSON.stringify(value)).slice(0, 16);
  const all = builds.of(work.systems);
  const ofSystems = addedSystems()
    .filter(({ id }) => work.systems.has(id))
    .map(({ id, own, digest: code }) => {
      const canaries = work.policy.canaries?.releases?.filter((tag) => own?.releases.includes(tag)) ?? [];
      const releases = all.filter(({ system }) => system === id).map(({ parts }) => parts);
      return [`another build of ${id}`, digest([code, releases, canaries.map((tag) => own!.digests(tag))])];
    });
  return {
    'another build of firedrill': `${firedrill}+${ownBuild(firedrill).build}`,
    'another version of Node': node,
    'another policy': work.cited.sha256.slice(0, 16),
    'another commit': work.commit,
    'other systems': [...work.systems].join(', '),
    ...Object.fromEntries(ofSystems),
    'another config': configDigest(),
    'another --config-from': work.config?.cited.sha256.slice(0, 16) ?? 'none',
    'other scenarios': digest(work.plans.map((plan) => sha256(planText(plan)))),
    'other accepted failures': digest(work.acceptedFailures),
    'another corpus': digest(work.corpus.map(({ name, entry }) => [name, entry])),
  };
}

function warnOfPlans(path: string, { twins, retests, hunts, settled }: GateRecords): void {
  if (!hasSecrets() || warnOfSecrets(path, JSON.stringify({ twins, retests, hunts }))) return;
  for (const runs of Object.values(settled))
    if (warnOfSecrets(path, JSON.stringify(unpackRuns(runs).map(({ result }) => result.plan)))) return;
}

/** Returns the path. */
export function writeShard(folder: string, identity: ShardIdentity, given: GateRecords): string {
  const settled = Object.entries(given.settled).map(([hash, runs]) => [
    hash,
    packRuns(publishedData(unpackRuns(runs))),
  ]);
  // The merge must make a failed run itself, to learn which files its bundle needs.
  const records = { ...publishedData({ ...given, settled: {}, explained: {} }), settled: Object.fromEntries(settled) };
  const path = shardPath('gate', folder, records.shard);
  warnOfPlans(path, records);
  const runs = Object.entries<string>(records.settled);
  const isLarge = runs.length > ONE_DOCUMENT_RUNS_MAX;
  const lines: GateRecords['settled'][] = [];
  for (let from = 0; isLarge && from < runs.length; from += RUNS_PER_LINE)
    lines.push(Object.fromEntries(runs.slice(from, from + RUNS_PER_LINE)));
  const kept = { ...records, settled: isLarge ? {} : records.settled };
  const content = { format: 'firedrill-gate-shard', shard: records.shard, identity, records: kept } satisfies GateShard;
  writeShardFile('gate', path, content, lines);
  return path;
}

/** Reads each shard of one gate, and returns them by their numbers. `builds` gains the files that their runs have read. */
export async function readShards(
  places: readonly string[],
  identity: ShardIdentity,
  builds: Builds,
): Promise<GateRecords[]> {
  const shards = await readShardFiles<GateShard>('gate', places);
  return shards.map((file) => {
    const { path, records, lines } = file;
    checkIdentity(file, identity);
    for (const { system, role, files } of records.builds) {
      const [changed] = role === 'candidate' ? builds.add(system, files) : [];
      if (changed !== undefined)
        throw new UserError(`${path} was made with another build of ${system}: ${changed} differs`, SAME_INPUTS);
    }
    return { ...records, settled: Object.assign(records.settled, ...lines) };
  });
}
