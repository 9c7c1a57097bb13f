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
    properties: {
      'a stamp stands for one value': {
        when: 'always',
        holds(replicas) {
          const kept = [...replicas.values()].map(({ durable }) => durable);
          return kept.every((one) => kept.every((other) => one?.stamp !== other?.stamp || one?.value === other?.value));
        },
      },
      'a replica is down amid the work': {
        when: 'sometimes',
        holds: (replicas, { history }) => replicas.size < 3 && history.at(-1)?.returnSeq === Infinity,
      },
    },
    atEnd: ({ check, history }) => check(history),
  });
}

test('the register is linearizable', async () => {
  await explore(register(true));
});

test('but not if reads do not write back', () =>
  rejects(explore(register(false), { seeds: 1_000, shrinkRuns: 30 }), /not linearizable/));
