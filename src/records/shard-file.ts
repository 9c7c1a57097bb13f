/**
 * The file that a shard of `fuzz` or `gate` leaves for the merge. It begins with a JSON object, whose `sha256` covers its
 * other fields and the runs. The runs are in that object, on further lines of JSON, or in a database beside the file.
 */

import { createHash } from 'node:crypto';
import { createReadStream, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream';
import { constants, createGunzip, gzipSync } from 'node:zlib';
import { countText } from '../plan/count-text.ts';
import { writeInReports, writeUnmasked } from '../plan/input/write-file.ts';
import { type Shard, shardText } from '../plan/shard.ts';
import { systemReason, UserError } from '../plan/user-error.ts';

export const SAME_INPUTS =
  'run all shards and the merge with the same checkout and programs, and all shards with the same options; the merge of a gate also needs their policy and --commit';

const WHOLES = { gate: 'gate', fuzz: 'campaign' } as const;
type Command = keyof typeof WHOLES;

export interface ShardKind<Content> {
  readonly command: Command;
  readonly name: RegExp;
  /** Only a compressed file can have further lines. */
  readonly isCompressed: boolean;
  databaseOf?(path: string): string;
  /** Undefined if this is not a shard of the command. */
  shardOf(content: Content): Shard | undefined;
}

interface ShardFile<Content> {
  readonly path: string;
  readonly shard: Shard;
  readonly sha256: string;
  readonly content: Content;
  readonly lines: readonly object[];
}

/** What all shards and their merge must have in common, by the words that name a difference. */
export type ShardIdentity = Readonly<Record<string, unknown>>;

function checksumOf<Content>(
  kind: ShardKind<Content>,
  path: string,
  content: Content,
  lines: readonly object[],
): string {
  const hash = createHash('sha256');
  for (const part of [...lines, content]) hash.update(JSON.stringify(part));
  if (kind.databaseOf) hash.update(readFileSync(kind.databaseOf(path)));
  return hash.digest('hex');
}

/** The caller masks secrets first, because masking the file would break its checksum. */
export function writeShardFile<Content>(
  kind: ShardKind<Content>,
  path: string,
  content: Content,
  lines: readonly object[] = [],
): void {
  writeInReports(path, () => {
    const head = { ...content, sha256: checksumOf(kind, path, content, lines) };
    if (!kind.isCompressed) return writeUnmasked(path, `${JSON.stringify(head, null, 2)}\n`);
    // gzip reads such parts as one text. Their runs are compressed already, and only the base64 is left to undo.
    const parts = lines.map((line) => gzipSync(`\n${JSON.stringify(line)}`, { strategy: constants.Z_HUFFMAN_ONLY }));
    writeUnmasked(path, Buffer.concat([gzipSync(JSON.stringify(head)), ...parts]));
  });
}

/** Reads the shards of one gate or campaign, and returns them by their numbers. Each must be there once, and intact. */
export async function readShardFiles<Content>(
  kind: ShardKind<Content>,
  places: readonly string[],
): Promise<ShardFile<Content>[]> {
  const files: ShardFile<Content>[] = [];
  for (const path of shardFilesIn(places, kind.name, kind.command)) {
    const file = await readIntact(kind, path).catch(() => undefined);
    if (file === undefined) throw damagedError(kind, path);
    files.push(file);
  }
  checkComplete(files, kind.command);
  return files.sort((one, other) => one.shard.index - other.shard.index);
}

async function readIntact<Content>(kind: ShardKind<Content>, path: string): Promise<ShardFile<Content> | undefined> {
  const texts = kind.isCompressed ? linesOf(path) : [readFileSync(path, 'utf8')];
  const parsed = [];
  for await (const text of texts) parsed.push(JSON.parse(text));
  const [{ sha256, ...content }, ...lines] = parsed;
  const shard = sha256 === checksumOf(kind, path, content, lines) ? kind.shardOf(content) : undefined;
  return shard && { path, shard, sha256, content, lines };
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

function damagedError({ command, databaseOf }: ShardKind<never>, path: string): UserError {
  const problem = databaseOf
    ? `or its database ${databaseOf(path)} is damaged or missing`
    : `is damaged, or is not the shard of a ${WHOLES[command]}`;
  return new UserError(`${path} ${problem}`, 'fetch that shard again, or run it again');
}

/** `where` says where the `wanted` values come from. */
export function checkIdentity(path: string, found: ShardIdentity, wanted: ShardIdentity, where = 'here'): void {
  for (const [words, value] of Object.entries(wanted))
    if (found[words] !== value)
      throw new UserError(
        `${path} was made with ${words}: ${found[words] ?? 'none'} there, and ${value ?? 'none'} ${where}`,
        SAME_INPUTS,
      );
}

/** A place is a file, or a folder with such files at any depth. */
function shardFilesIn(places: readonly string[], name: RegExp, command: Command): string[] {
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
    throw new UserError(`there is no shard of a ${WHOLES[command]} in ${places.join(', ')}`, remedy);
  return paths.sort();
}

function checkComplete(files: readonly ShardFile<unknown>[], command: Command): void {
  const { count } = files[0]!.shard;
  const seen = new Map<number, string>();
  for (const { path, shard } of files) {
    if (shard.count !== count)
      throw new UserError(
        `${path} is one of ${countText(shard.count, 'shard')}, and ${files[0]!.path} is one of ${count}`,
        `merge only the shards of one ${WHOLES[command]}`,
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
