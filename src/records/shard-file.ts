/** Finds the files of the shards that are to be merged, and checks that each shard is there once. */

import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { countText } from '../plan/count-text.ts';
import { type Shard, shardText } from '../plan/shard.ts';
import { systemReason, UserError } from '../plan/user-error.ts';

const WHOLES = { gate: 'gate', fuzz: 'campaign' } as const;
type Command = keyof typeof WHOLES;

/** A place is a file, or a folder with such files at any depth. */
export function shardFilesIn(places: readonly string[], name: RegExp, command: Command): string[] {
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

export function checkComplete(shards: readonly Shard[], paths: readonly string[], command: Command): void {
  const { count } = shards[0]!;
  const seen = new Map<number, string>();
  for (const [at, shard] of shards.entries()) {
    if (shard.count !== count)
      throw new UserError(
        `${paths[at]} is one of ${countText(shard.count, 'shard')}, and ${paths[0]} is one of ${count}`,
        `merge only the shards of one ${WHOLES[command]}`,
      );
    if (seen.has(shard.index))
      throw new UserError(
        `shard ${shardText(shard)} is there twice: ${seen.get(shard.index)} and ${paths[at]}`,
        'name each shard once',
      );
    seen.set(shard.index, paths[at]!);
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
