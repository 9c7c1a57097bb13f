import { rejects } from 'node:assert';
import { test } from 'node:test';
import { defineSystem, explore, type Fault, USUAL_FAULTS } from 'firedrill/node';

const client = new URL('./client.ts', import.meta.url);

const database = (env: Record<string, string>, faults: readonly Fault[] = ['host.power-loss']) =>
  defineSystem({
    services: { db: { entry: new URL('./server.ts', import.meta.url), env } },
    clients: { alice: client, bob: client },
    auditors: { auditor: { entry: client, args: ['audit'] } },
    faults,
    atEnd: ({ check, history }) => check(history),
  });

test('what was committed survives, torn pages too', async () => {
  await explore(database({}, USUAL_FAULTS), { seeds: 30 });
  await explore(database({}), { seeds: 50, mustReach: ['a page is torn'] });
});

test('without fsync it does not', () =>
  rejects(explore(database({ FSYNC: 'off' }), { shrinkRuns: 10 }), /not linearizable|invalid page/));

test('nor without full-page writes', () =>
  rejects(explore(database({ FULL_PAGE_WRITES: 'off' }), { shrinkRuns: 10 }), /invalid page in block/));
