/** The file in which a shard leaves its records, and the checks before such files are merged. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { constants, createGunzip, gzipSync } from 'node:zlib';
import type { Versions } from '../campaign/storage/bundles/versions.ts';
import { ownBuild } from '../campaign/workers/bullmq/build.ts';
import { addedSystems } from '../cluster/registry/registry.ts';
import { makeFolder, writeUnmasked } from '../plan/input/write-file.ts';
import { planText } from '../plan/read.ts';
import { maskedBesidePlans, warnOfSecrets } from '../plan/secrets/leaving.ts';
import { hasSecrets, maskedData } from '../plan/secrets/masking.ts';
import type { Shard } from '../plan/shard.ts';
import { systemReason, UserError } from '../plan/user-error.ts';
import { checkComplete, shardFilesIn } from '../records/shard-file.ts';
import { sha256 } from './attestation.ts';
import type { Builds } from './builds.ts';
import { type GateRecords, unpackRuns } from './records.ts';
import type { GateWork } from './work.ts';

const FORMAT = 'firedrill-gate-shard';
/** A shard is one JSON document, unless its runs of about 5 kB each could outgrow the longest string. */
const ONE_DOCUMENT_RUNS_MAX = 2_000;
const NAME = /^shard-\d+-of-\d+\.json\.gz$/;
/** A string has at most 512 MB, which is about 100,000 runs. */
const RUNS_PER_LINE = 1_000;
const SAME = 'run all shards and the merge with the same checkout, programs, policy and --commit';

/** What all shards and their merge must have in common, by the words that name a difference. */
export type GateIdentity = Readonly<Record<string, string>>;

interface ShardFile {
  readonly format: typeof FORMAT;
  readonly identity: GateIdentity;
  readonly records: GateRecords;
}

export const shardPath = (folder: string, { index, count }: Shard): string =>
  join(folder, `shard-${index + 1}-of-${count}.json.gz`);

/** To be called before other runs in this process, which may load further files. */
export function identityOf(work: GateWork, builds: Builds, { firedrill, node }: Versions): GateIdentity {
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
    'another --config-from': work.config?.cited.sha256.slice(0, 16) ?? 'none',
    'other scenarios': digest(work.plans.map((plan) => sha256(planText(plan)))),
    'other accepted failures': digest(work.waivers),
    'another corpus': digest(work.corpus.map(({ name, entry }) => [name, entry])),
  };
}

/** Each line is compressed by itself, and gzip reads such parts as one text. */
function packed(content: ShardFile, settled: GateRecords['settled']): Buffer {
  const hash = createHash('sha256');
  const runs = Object.entries(settled);
  const lines: Buffer[] = [];
  for (let from = 0; from < runs.length; from += RUNS_PER_LINE) {
    const line = JSON.stringify(Object.fromEntries(runs.slice(from, from + RUNS_PER_LINE)));
    hash.update(line);
    // The runs are compressed already, and only their base64 is left to undo.
    lines.push(gzipSync(`\n${line}`, { strategy: constants.Z_HUFFMAN_ONLY }));
  }
  const head = { ...content, sha256: hash.update(JSON.stringify(content)).digest('hex') };
  return Buffer.concat([gzipSync(JSON.stringify(head)), ...lines]);
}

function warnOfPlans(path: string, { twins, retests, hunts, settled }: GateRecords): void {
  if (!hasSecrets() || warnOfSecrets(path, JSON.stringify({ twins, retests, hunts }))) return;
  for (const runs of Object.values(settled))
    if (warnOfSecrets(path, JSON.stringify(unpackRuns(runs).map(({ result }) => result.plan)))) return;
}

/** Returns the path. The settled runs were masked when they were packed. */
export function writeShard(folder: string, identity: GateIdentity, given: GateRecords): string {
  const { twins, retests, hunts } = given;
  const records = { ...given, ...maskedBesidePlans({ twins, retests, hunts }) };
  const path = shardPath(folder, records.shard);
  warnOfPlans(path, records);
  const isLarge = Object.keys(records.settled).length > ONE_DOCUMENT_RUNS_MAX;
  // The merge must make a failed run itself, to learn which files its bundle needs.
  const kept = { ...records, settled: isLarge ? {} : records.settled, explained: {}, races: maskedData(records.races) };
  const content: ShardFile = { format: FORMAT, identity, records: kept };
  try {
    makeFolder(folder);
    writeUnmasked(path, packed(content, isLarge ? records.settled : {}));
    return path;
  } catch (error) {
    throw new UserError(
      `cannot write ${path}: ${systemReason(error)}`,
      'free or unlock the folder, or name another one with --reports FOLDER',
    );
  }
}

/** A large shard has its runs on further lines, which the checksum in the first line covers. */
async function contentOf(path: string): Promise<ShardFile | undefined> {
  let head: (ShardFile & { readonly sha256: string }) | undefined;
  const [hash, settled] = [createHash('sha256'), {} as GateRecords['settled']];
  for await (const line of linesOf(path)) {
    if (head === undefined) head = JSON.parse(line);
    else {
      hash.update(line);
      Object.assign(settled, JSON.parse(line));
    }
  }
  const { sha256: sum, ...content } = head!;
  if (content.format !== FORMAT || sum !== hash.update(JSON.stringify(content)).digest('hex')) return undefined;
  return { ...content, records: { ...content.records, settled: Object.assign(settled, content.records.settled) } };
}

/** Unlike those of `readline`, the error of a line that no string can hold reaches the caller. */
async function* linesOf(path: string): AsyncGenerator<string> {
  let line = '';
  for await (const text of pipeline(createReadStream(path), createGunzip(), () => {}).setEncoding('utf8')) {
    const [rest, ...further] = (text as string).split('\n');
    line += rest;
    for (const next of further) {
      yield line;
      line = next;
    }
  }
  yield line;
}

async function readShardFile(path: string, identity: GateIdentity): Promise<GateRecords> {
  const content = await contentOf(path).catch(() => undefined);
  if (content === undefined)
    throw new UserError(`${path} is damaged, or is not the shard of a gate`, 'fetch it again, or run that shard again');
  for (const [words, here] of Object.entries(identity))
    if (content.identity[words] !== here)
      throw new UserError(`${path} was made with ${words}: ${content.identity[words]} there, and ${here} here`, SAME);
  return content.records;
}

/** Reads each shard of one gate, and returns them by their numbers. `builds` gains the files that their runs have read. */
export async function readShards(
  places: readonly string[],
  identity: GateIdentity,
  builds: Builds,
): Promise<GateRecords[]> {
  const paths = shardFilesIn(places, NAME, 'gate');
  const shards: GateRecords[] = [];
  for (const path of paths) shards.push(await readShardFile(path, identity));
  checkComplete(
    shards.map(({ shard }) => shard),
    paths,
    'gate',
  );
  for (const [at, records] of shards.entries())
    for (const { system, role, files } of records.builds) {
      const [changed] = role === 'candidate' ? builds.add(system, files) : [];
      if (changed !== undefined)
        throw new UserError(`${paths[at]} was made with another build of ${system}: ${changed} differs`, SAME);
    }
  return shards.sort((one, other) => one.shard.index - other.shard.index);
}
