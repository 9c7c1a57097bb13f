/**
 * The file that a shard of `fuzz` or `gate` leaves for the merge. It begins with a JSON object: a `ShardHead`, the
 * command's own fields, and a `sha256` over these and the runs. A gate compresses the file, and has its runs in that
 * object or on further lines of JSON. A campaign has them in a database beside the file, which `report` can open.
 */

import { createHash } from 'node:crypto';
import { createReadStream, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream';
import { constants, createGunzip, gzipSync } from 'node:zlib';
import { countText } from '../../plan/count-text.ts';
import { OTHER_REPORTS, orCannotWrite, writeInReports, writeUnmasked } from '../../plan/input/write-file.ts';
import type { PublishedData } from '../../plan/publishing/data.ts';
import { type Shard, shardText } from '../../plan/shard.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';

export const SAME_INPUTS =
  'run all shards and the merge with the same checkout and programs, and all shards with the same options; the merge of a gate also needs their policy and --commit';

const FILES = {
  gate: { whole: 'gate', prefix: 'shard', ending: '.json.gz' },
  fuzz: { whole: 'campaign', prefix: 'campaign', ending: '.json' },
} as const;

type Command = keyof typeof FILES;

/** What all shards and their merge must have in common, by the words that name a difference. */
export type ShardIdentity = Readonly<Record<string, unknown>>;

export interface ShardHead {
  readonly format: `firedrill-${Command}-shard`;
  readonly shard: Shard;
  readonly identity: ShardIdentity;
}

export interface ShardFile extends ShardHead {
  readonly path: string;
  readonly sha256: string;
  readonly lines: readonly object[];
}

export const shardPath = (command: Command, folder: string, { index, count }: Shard): string =>
  join(folder, `${FILES[command].prefix}-${index + 1}-of-${count}${FILES[command].ending}`);

export const databaseOf = (path: string): string => path.replace(/\.json$/, '.db');

/** The files of an earlier command must not stand in for a shard that is killed. */
export function withdrawShard(command: Command, folder: string, shard: Shard): void {
  const path = shardPath(command, folder, shard);
  const database = command === 'fuzz' ? ['', '-wal', '-shm'].map((ending) => databaseOf(path) + ending) : [];
  for (const file of [path, ...database]) orCannotWrite(file, OTHER_REPORTS, () => rmSync(file, { force: true }));
}

function checksumOf(command: Command, path: string, content: ShardHead, lines: readonly object[]): string {
  const hash = createHash('sha256');
  for (const part of [...lines, content]) hash.update(JSON.stringify(part));
  if (command === 'fuzz') hash.update(readFileSync(databaseOf(path)));
  return hash.digest('hex');
}

/** It takes only converted data, because converting the file would break its checksum. */
export function writeShardFile(
  command: Command,
  path: string,
  content: ShardHead & (PublishedData | { readonly records: PublishedData }),
  lines: readonly object[] = [],
): void {
  writeInReports(path, () => {
    const head = { ...content, sha256: checksumOf(command, path, content, lines) };
    if (command === 'fuzz') return writeUnmasked(path, `${JSON.stringify(head, null, 2)}\n`);
    // gzip reads such parts as one text. Their runs are compressed already, and only the base64 is left to undo.
    const parts = lines.map((line) => gzipSync(`\n${JSON.stringify(line)}`, { strategy: constants.Z_HUFFMAN_ONLY }));
    writeUnmasked(path, Buffer.concat([gzipSync(JSON.stringify(head)), ...parts]));
  });
}

/** Reads the shards of one gate or campaign, and returns them by their numbers. Each must be there once, and intact. */
export async function readShardFiles<Content>(
  command: Command,
  places: readonly string[],
): Promise<(ShardFile & Content)[]> {
  const files: (ShardFile & Content)[] = [];
  for (const path of shardFilesIn(places, command)) {
    const file = await readIntact<Content>(command, path).catch(() => undefined);
    if (file?.format !== `firedrill-${command}-shard` || file.shard === undefined) throw damagedError(command, path);
    files.push(file);
  }
  checkComplete(files, command);
  return files.sort((one, other) => one.shard.index - other.shard.index);
}

async function readIntact<Content>(command: Command, path: string): Promise<(ShardFile & Content) | undefined> {
  const texts = command === 'gate' ? linesOf(path) : [readFileSync(path, 'utf8')];
  const parsed = [];
  for await (const text of texts) parsed.push(JSON.parse(text));
  const [{ sha256, ...content }, ...lines] = parsed;
  if (sha256 !== checksumOf(command, path, content, lines)) return undefined;
  return { ...content, path, sha256, lines };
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

function damagedError(command: Command, path: string): UserError {
  const problem =
    command === 'fuzz'
      ? `or its database ${databaseOf(path)} is damaged or missing`
      : `is damaged, or is not the shard of a ${FILES[command].whole}`;
  return new UserError(`${path} ${problem}`, 'fetch that shard again, or run it again');
}

/** `where` says where the `wanted` values come from. */
export function checkIdentity({ path, identity: found }: ShardFile, wanted: ShardIdentity, where = 'here'): void {
  for (const words of Object.keys({ ...wanted, ...found }))
    if (found[words] !== wanted[words])
      throw new UserError(
        `${path} was made with ${words}: ${found[words] ?? 'none'} there, and ${wanted[words] ?? 'none'} ${where}`,
        SAME_INPUTS,
      );
}

/** A place is a file, or a folder with such files at any depth. */
function shardFilesIn(places: readonly string[], command: Command): string[] {
  const { prefix, ending } = FILES[command];
  const name = new RegExp(`^${prefix}-\\d+-of-\\d+${ending.replaceAll('.', '\\.')}$`);
  const remedy = `name the folders that firedrill ${command} --shard I/N wrote`;
  const paths = places.flatMap((place) => {
    try {
      if (!statSync(place).isDirectory()) return [place];
      const all = readdirSync(place, { recursive: true, encoding: 'utf8' });
      return all.filter((path) => name.test(basename(path))).map((path) => join(place, path));
    } catch (error) {
      throw new UserError(`cannot read ${place}: ${systemReason(error)}`, remedy);
    }
  });
  if (paths.length === 0)
    throw new UserError(`there is no shard of a ${FILES[command].whole} in ${places.join(', ')}`, remedy);
  return paths.sort();
}

function checkComplete(files: readonly ShardFile[], command: Command): void {
  const { count } = files[0]!.shard;
  const seen = new Map<number, string>();
  for (const { path, shard } of files) {
    if (shard.count !== count)
      throw new UserError(
        `${path} is one of ${countText(shard.count, 'shard')}, and ${files[0]!.path} is one of ${count}`,
        `merge only the shards of one ${FILES[command].whole}`,
      );
    if (seen.has(shard.index))
      throw new UserError(
        `shard ${shardText(shard)} is there twice: ${seen.get(shard.index)} and ${path}`,
        'name each shard once',
      );
    seen.set(shard.index, path);
  }
  const missing = [...Array(count).keys()]
    .filter((index) => !seen.has(index))
    .map((index) => shardText({ index, count }));
  if (missing.length > 0)
    throw new UserError(
      missing.length === 1 ? `shard ${missing[0]} is missing` : `the shards ${missing.join(', ')} are missing`,
      `run firedrill ${command} --shard ${missing[0]} to its end, and name its folder too`,
    );
}
