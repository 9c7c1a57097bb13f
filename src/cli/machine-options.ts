/** The options with which `fuzz` and `gate` spread their runs over several machines. */
import { UserError } from '../plan/user-error.ts';
import { isSet, list, text, value } from './row.ts';

export const ENGINE_OPTIONS = [
  value('engine', 'run the plans on this machine (local), or on workers behind a Redis queue (bullmq)', [
    'local',
    'bullmq',
  ]),
  value('redis', 'the Redis of --engine bullmq, such as redis://host:6379'),
];

/** Undefined if the plans run on this machine. */
export function readRedis(values: Record<string, unknown>): string | undefined {
  const redis = text(values, 'redis');
  const isQueued = text(values, 'engine') === 'bullmq';
  if (redis !== undefined && !isQueued)
    throw new UserError('--redis is for --engine bullmq', 'add --engine bullmq, or leave out --redis');
  if (redis === undefined && isQueued)
    throw new UserError('--engine bullmq needs --redis', 'add --redis redis://host:6379');
  return redis;
}

/** The folders of `--merge`. `likelyOption` is the one that a user has probably forgotten before a stray word. */
export function readShardFolders(values: Record<string, unknown>, likelyOption: string): readonly string[] | undefined {
  const folders = list(values, 'files');
  if (isSet(values, 'merge') && folders.length === 0)
    throw new UserError('--merge needs the folders of the shards', 'name them, as in --merge shards/1 shards/2');
  if (!isSet(values, 'merge') && folders.length > 0)
    throw new UserError(
      `${folders[0]} belongs to no option`,
      `write --${likelyOption} before a ${likelyOption}, or --merge before the folders of shards`,
    );
  return folders.length > 0 ? folders : undefined;
}
