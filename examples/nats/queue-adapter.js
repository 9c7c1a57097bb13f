import { jetstream } from '@nats-io/jetstream';
import { connectionTo } from './adapter.js';

const timeout = 1_500;
const NO_MESSAGES = 404;

export default {
  /** Without an id, JetStream may store one publish twice. */
  async enqueue({ node, value }) {
    await jetstream(await connectionTo(node), { timeout }).publish('jobs', value, { msgID: value });
  },
  /** It asks for one message itself, because the library's consumers fetch ahead and repeat their requests. */
  async receive({ node }) {
    const connection = await connectionTo(node);
    const next = JSON.stringify({ batch: 1, no_wait: true });
    const message = await connection.request('$JS.API.CONSUMER.MSG.NEXT.jobs.workers', next, { timeout, noMux: true });
    if (message.headers?.code === NO_MESSAGES) return null;
    if (message.headers?.hasError) throw new Error(message.headers.status);
    return { value: message.string(), receipt: message.reply };
  },
  /** As a request, an acknowledgement is confirmed by the server. */
  async acknowledge({ node, receipt }) {
    await (await connectionTo(node)).request(receipt, '+ACK', { timeout });
  },
};
