import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Sessions } from '../../../src/cluster/vsr/sessions.ts';

test('a table that was encoded along the way has the bytes of one that is encoded once', async () => {
  const step = fc.record({ client: fc.nat(4), replyBytes: fc.constantFrom(12, 12, 12, 3), encodes: fc.boolean() });
  const property = fc.property(fc.array(step, { size: 'medium' }), (steps) => {
    const [often, once] = [new Sessions(4), new Sessions(4)];
    for (const [op, { client, replyBytes, encodes }] of steps.entries()) {
      const reply = new Uint8Array(replyBytes).fill(op);
      for (const table of [often, once]) {
        const session = table.get(client);
        if (session === null) table.register(client, op, op * 2 ** 31, reply);
        else table.executed(session, session.request + 1, op, op * 2 ** 31, reply);
      }
      if (encodes) often.encode();
    }
    expect(often.encode()).toEqual(once.encode());
    once.decode(often.encode());
    expect([...once.table.keys()]).toEqual([...often.table.keys()].sort());
  });
  await fc.assert(property, { seed: 1 });
});
