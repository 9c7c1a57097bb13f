import { choice, number } from '../../../faults/kind.ts';
import type { Stream } from '../../../sim/random.ts';
import { midMessageFaults } from '../mid-message.ts';
import type { ServerFault } from '../server.ts';
import type { Settings } from './config.ts';

export const BEFORE = 'before a command';
export const AFTER = 'after a command';

/** A proxy that goes away closes the connection in order, and a host that has forgotten it resets it. */
const ENDING = {
  params: [choice('by', ['reset', 'close'], 'reset')],
  draw: (random: Stream) => ({ by: random.pick(['reset', 'close']) }),
};

const policyOf = ({ config }: Settings): string => String(config['maxmemory-policy'] ?? 'noeviction');

/** The faults that a server with these settings can suffer. */
export function faultsOf(settings: Settings, hasReplica: boolean): ServerFault[] {
  const { persist, replicaOf } = settings;
  const isPrimary = replicaOf === undefined;
  const rows: (ServerFault | false)[] = [
    {
      kind: 'redis.reset-before',
      words: 'the connection is lost before a command runs',
      when: { point: BEFORE },
      ...ENDING,
    },
    {
      kind: 'redis.reset-after',
      words: 'the connection is lost after a command has run, before its reply',
      when: { point: AFTER },
      ...ENDING,
    },
    {
      kind: 'redis.down',
      words: 'the server is killed, and connections are refused until it starts again',
      when: 'lasting',
    },
    {
      kind: 'redis.evict',
      words: 'keys are evicted, as if memory were short',
      when: 'instant',
      params: [number('keys', 1, 1_000_000, 1)],
      draw: (random) => ({ keys: random.pick([1, 1, 3, 1_000]) }),
      isOptIn: policyOf(settings) === 'noeviction',
    },
    isPrimary && {
      kind: 'redis.readonly',
      words: 'the server is demoted to a replica and answers writes with READONLY',
      when: 'lasting',
    },
    isPrimary &&
      persist !== 'none' && {
        kind: 'redis.loading',
        words: 'the server restarts and answers LOADING while it reads its data',
        when: 'lasting',
      },
    (persist === 'always' || persist === 'everysec') && {
      kind: 'redis.disk-full',
      words: 'writes to the append-only file fail',
      when: 'lasting',
      isOptIn: true,
    },
    hasReplica && { kind: 'redis.replica-lag', words: 'the replicas receive nothing', when: 'lasting' },
    isPrimary && {
      kind: 'redis.failover',
      words: 'the replicas receive nothing, and then one of them becomes the primary',
      when: 'lasting',
      isOptIn: !hasReplica,
    },
    ...midMessageFaults('redis'),
  ];
  return rows.filter((row) => row !== false);
}
