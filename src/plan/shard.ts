import { UserError } from './user-error.ts';

/** One of several parts of a search or a gate, which run on machines of their own. Users count them from 1, and `index` from 0. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

export const WHOLE: Shard = { index: 0, count: 1 };

const SHARDS_MAX = 1_024;

export const shardText = ({ index, count }: Shard): string => `${index + 1}/${count}`;

/** Reads the value of `--shard`. */
export function readShard(text: string): Shard {
  const [number = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (number >= 1 && number <= count && count <= SHARDS_MAX) return { index: number - 1, count };
  throw new UserError(
    `--shard ${JSON.stringify(text)} names no shard`,
    `write --shard 1/3 for the first of three shards; there can be up to ${SHARDS_MAX}`,
  );
}

/** The shards take turns over any numbered list. */
export const isInShard = (place: number, { index, count }: Shard): boolean => place % count === index;

/** How many of so many numbered items a shard gets. */
export const shareOfShard = (total: number, { index, count }: Shard): number =>
  Math.max(0, Math.ceil((total - index) / count));
