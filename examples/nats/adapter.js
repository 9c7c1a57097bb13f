import { randomBytes, randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

const OPTIONS = { timeout: 1_500, checkAPI: false };
// The Raft log is compressed, and a server takes a snapshot when it holds 8 MiB.
const FILLER = randomBytes(65_536);
const connections = new Map();

/** Each connection stays with its node, so that every node gets asked. */
export async function connectionTo(node) {
  if (connections.get(node)?.isClosed() !== false) {
    const patience = { timeout: 1_500, pingInterval: 2_000, maxReconnectAttempts: -1 };
    connections.set(node, await connect({ servers: node, ignoreClusterUpdates: true, ...patience }));
  }
  return connections.get(node);
}

const clientOf = async (node) => jetstream(await connectionTo(node), OPTIONS);
const managerOf = async (node) => jetstreamManager(await connectionTo(node), OPTIONS);
const scale = async (node, num_replicas) => (await managerOf(node)).streams.update('log', { num_replicas });

export default {
  async append({ node, value }) {
    const { seq } = await (await clientOf(node)).publish('log', value);
    return seq;
  },
  /** Every replica answers direct reads, so these also show what a follower lacks. */
  async read({ node, from }) {
    const { direct } = await managerOf(node);
    const entries = [];
    try {
      for await (const message of await direct.getBatch('log', { seq: Math.max(1, from), next_by_subj: 'log' }))
        entries.push({ offset: message.seq, value: message.string() });
    } catch (error) {
      if (error.code !== 404) throw error;
    }
    return entries;
  },
  async trim({ node, before }) {
    await (await managerOf(node)).streams.purge('log', { seq: before });
  },
  async fill({ node, count }) {
    const client = await clientOf(node);
    await Promise.all(Array.from({ length: count }, () => client.publish('filler', FILLER)));
  },
  actions: {
    async transfer({ node }) {
      const answer = await (await connectionTo(node)).request('$JS.API.STREAM.LEADER.STEPDOWN.log');
      if (answer.json().error) throw new Error(answer.string());
    },
    /** Drops one or two replicas for a moment. They must come back whatever fails, or the nodes could not converge. */
    async rescale({ node }) {
      try {
        await scale(node, randomInt(1, 3));
        await sleep(1_500);
      } finally {
        while (!(await scale(node, 3).catch(() => false))) await sleep(1_000);
      }
    },
  },
};
