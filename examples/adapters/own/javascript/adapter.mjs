// Your operations, and a model that says which replies are right. kit.mjs describes the further keys.
// firedrill's docs/guides/own-operations.md explains it. The example is a stock of two items.
import { adapterOf } from './kit.mjs';

const ITEMS = ['nails', 'screws'];

// FILL IN: your operations.
const change = (kind) => (from) => ({ kind, item: ITEMS[from.below(ITEMS.length)], amount: 1 + from.below(9) });

// If writes have ids, take them from from.token and set idempotent. If something expires, set timeoutsMs.
// Add dump, so that the nodes' own copies are compared.
export default adapterOf({
  writes: { add: change('add'), take: change('take') },
  reads: { count: ITEMS.map((item) => ({ kind: 'count', item, amount: 0 })) },
  initial: {},

  // FILL IN: what a single correct copy of your system does. Return several outcomes where it has a choice.
  step(stock, { kind, item, amount }) {
    const count = (stock[item] ?? 0) + (kind === 'take' ? -amount : amount);
    if (count < 0) return [{ state: stock, reply: 'too few' }];
    return [{ state: { ...stock, [item]: count }, reply: String(count) }];
  },
  partition: ({ item }) => item,

  // FILL IN: call your client library. A refusal by your state machine is a reply, and no error.
  async perform({ kind, item, amount }, { node, signal }) {
    const response = await fetch(`http://${node}:8000/${kind}/${item}/${amount}`, { method: 'POST', signal });
    if (!response.ok) throw new Error(await response.text());
    return response.text();
  },

  // FILL IN: the errors after which an operation certainly has had no effect, such as that of a follower.
  notDone: (error) => error.cause?.code === 'ECONNREFUSED',
});
