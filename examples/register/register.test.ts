import { rejects } from 'node:assert';
import { test } from 'node:test';
import { type Context, defineProtocol, explore, type Host } from 'firedrill';
import { Client, Replica } from './register.ts';

function register(writesBack: boolean) {
  const replica = (host: Host) => new Replica(host);
  const client = (host: Host, context: Context) => new Client(host, context, writesBack);
  return defineProtocol({
    services: { a: replica, b: replica, c: replica },
    clients: { alice: client, bob: client, carol: client },
    always(replicas, fail) {
      const [first, ...others] = replicas.map(({ durable }) => durable);
      if (others.some((other) => other?.stamp === first?.stamp && other?.value !== first?.value))
        fail('one stamp, two values');
    },
    atEnd: ({ check, history }) => check(history),
  });
}

test('the register is linearizable', async () => {
  await explore(register(true));
});

test('but not if reads do not write back', () =>
  rejects(explore(register(false), { seeds: 1_000, shrinkRuns: 30 }), /not linearizable/));
