import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

const OPTIONS = { timeout: 1_500, checkAPI: false };
const READ_MAX = 10;
const connections = new Map();

/** Each connection stays with its node, so that every node gets asked. */
async function connectionTo(node) {
  if (connections.get(node)?.isClosed() !== false) {
    const patience = { timeout: 1_500, pingInterval: 2_000, maxReconnectAttempts: -1 };
    connections.set(node, await connect({ servers: node, ignoreClusterUpdates: true, ...patience }));
  }
  return connections.get(node);
}

export default {
  async append({ node, value }) {
    const { seq } = await jetstream(await connectionTo(node), OPTIONS).publish('log', value, { msgID: value });
    return seq;
  },
  async read({ node, from }) {
    const { streams } = await jetstreamManager(await connectionTo(node), OPTIONS);
    const entries = [];
    for (let seq = Math.max(1, from); entries.length < READ_MAX; seq = entries.at(-1).offset + 1) {
      const message = await streams.getMessage('log', { seq, next_by_subj: 'log' });
      if (message === null) break;
      entries.push({ offset: message.seq, value: message.string() });
    }
    return entries;
  },
};
