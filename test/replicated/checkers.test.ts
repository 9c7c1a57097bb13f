import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { NEVER_RETURNED } from '../../src/engine/histories/sequential-model.ts';
import type { Attempt, ListStep } from '../../src/engine/histories/workloads/attempt.ts';
import { checkKeyValue } from '../../src/engine/histories/workloads/linearizable.ts';
import { checkSet } from '../../src/engine/histories/workloads/set.ts';
import { checkTransactions } from '../../src/engine/histories/workloads/transactions.ts';
import { type DefinedSystem, explore, type Isolation, type WorkloadKind } from '../../src/library/firedrill.ts';
import { runAndWriteHistory } from '../../src/report/recording/write-history.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { folder } from '../programs/node/programs.ts';
import { firedrill } from '../support/firedrill.ts';
import { sweep } from '../support/sweep.ts';
import { endings } from './runs.ts';
import { LEASE_MS, storeSystem } from './stores.ts';

const [KV, LOG, SET] = [{ kind: 'key-value' }, { kind: 'log' }, { kind: 'set' }] as const;
const LOCK = { kind: 'lock', leaseMs: LEASE_MS } as const;
const QUEUE = { kind: 'queue', redeliveryMs: LEASE_MS } as const;
const STRICT_QUEUE = { ...QUEUE, exclusive: true, ordered: true } as const;
const under = (isolation: Isolation): WorkloadKind => ({ kind: 'transactions', isolation });

it.each<[WorkloadKind, string]>([
  [KV, ''],
  [{ kind: 'register' }, ''],
  [LOG, ''],
  [SET, ''],
  [LOCK, ''],
  [STRICT_QUEUE, ''],
  [QUEUE, 'stack'],
  [{ ...QUEUE, exclusive: false }, 'hasty'],
  [{ ...QUEUE, allow: ['late delivery'] }, 'expires late'],
  [{ ...LOCK, allow: ['lock expires late'] }, 'expires late'],
  [{ ...QUEUE, allow: ['resurrected message'] }, 'keeps'],
  [{ kind: 'lock' }, 'no lease'],
  [under('strict-serializable'), ''],
  [under('serializable'), 'stale'],
  [under('snapshot-isolation'), 'snapshot'],
  [under('read-committed'), 'read committed'],
])('%j accepts a store that keeps its promise', async (kind, mode) => {
  expect(await endings(storeSystem(kind, mode), sweep(4, 500))).toEqual(['passed']);
});

it('pauses a queue until a message is due again, and accepts a store that keeps its promise', async () => {
  const system = await systemOf(storeSystem(STRICT_QUEUE));
  for (let seed = 1; seed <= sweep(3, 100); seed++) {
    const { result } = await runOn(system, strategyOf('timeouts', { system })(seed), { recording: false });
    const pauses = result.faultsFired.filter((label) => label.endsWith('process.pause'));
    expect([result.verdict, pauses.length]).toEqual(['passed', 2]);
  }
});

it.each<[WorkloadKind, string, string]>([
  [KV, 'stale', 'not linearizable'],
  [KV, 'drops', 'not linearizable'],
  [{ kind: 'register' }, 'blind cas', 'not linearizable'],
  [KV, 'garbage', 'invented'],
  [KV, 'denies', 'rejected write'],
  [LOG, 'drops', 'lost'],
  [LOG, 'truncates', 'lost'],
  [LOG, 'skips', 'lost'],
  [LOG, 'repeats', 'duplicated'],
  [LOG, 'holds back', 'reordered'],
  [LOG, 'garbage', 'invented'],
  [LOG, 'swaps', 'diverged'],
  [SET, 'evicts', 'lost'],
  [SET, 'garbage', 'invented'],
  [QUEUE, 'drops', 'lost'],
  [{ ...QUEUE, allow: ['acknowledgement refused'] }, 'never again', 'lost'],
  [QUEUE, 'garbage', 'invented'],
  [QUEUE, 'keeps', 'resurrected message'],
  [QUEUE, 'hasty', 'duplicated'],
  [QUEUE, 'expires late', 'late delivery'],
  [QUEUE, 'delays', 'late delivery'],
  [STRICT_QUEUE, 'hasty', 'duplicated'],
  [STRICT_QUEUE, 'stack', 'reordered'],
  [LOCK, 'expires early', 'two holders'],
  [LOCK, 'anybody releases', 'two holders'],
  [LOCK, 'forgets tokens', 'stale token'],
  [{ kind: 'lock' }, 'never frees', 'lock refused'],
  [{ kind: 'lock', allow: ['lock refused'] }, 'never frees', 'no-progress'],
  [{ ...LOG, allow: [] }, '', 'read goes back'],
  [{ ...SET, allow: [] }, '', 'read goes back'],
  [{ ...LOG, linearizable: true }, '', 'stale read'],
  [{ ...SET, linearizable: true }, '', 'stale read'],
  [under('read-committed'), 'dirty writes', 'G0'],
  [under('read-committed'), 'denies', 'G1a'],
  [under('read-committed'), 'dirty', 'G1b'],
  [under('read-committed'), 'dirty reads', 'G1c'],
  [under('read-committed'), 'blind', 'internal'],
  [under('read-committed'), 'drops', 'lost'],
  [under('snapshot-isolation'), 'read committed', 'G-single'],
  [under('serializable'), 'snapshot', 'G2'],
  [under('strict-serializable'), 'stale', 'G-single-realtime'],
])('%j rejects the store "%s" with %s', async (kind, bug, anomaly) => {
  expect(await endings(storeSystem(kind, bug), 30, anomaly)).toContain(anomaly);
});

it.each<[WorkloadKind, string, string]>([
  [QUEUE, 'hasty', 'set exclusive: false in the workload'],
  [QUEUE, 'expires late', "set allow: ['late delivery'] in the workload"],
  [LOCK, 'expires late', "set allow: ['lock expires late'] in the workload"],
])(
  'the run without faults measures the timer of %j, and "%s" fails with the line that allows it',
  async (kind, bug, line) => {
    const findingsOf = async (planted: string) => {
      const system = await systemOf(storeSystem(kind, planted, { faults: [], durationMs: 100 }));
      return (await runOn(system, { ...system.draw(0), isBaseline: true }, { recording: false })).result.findings;
    };
    expect(await findingsOf('')).toEqual([]);
    expect((await findingsOf(bug))[0]?.args.hint).toContain(line);
  },
);

const overlapping = (input: Attempt['input'], output: unknown): Attempt => ({
  ...{ input, output, outcome: 'ok', client: 0 },
  ...{ callSeq: 0, returnSeq: 1, callUs: 0, returnUs: 1 },
});
const transaction = (steps: ListStep[], ...lists: string[][]): Attempt => overlapping({ op: 'transact', steps }, lists);
const append = (key: string, value: string): ListStep => ({ op: 'append', key, value });
const BOTH: ListStep[] = ['x', 'y'].map((key) => ({ op: 'read', key }));

it.each<[string, Attempt[]]>([
  ['G-nonadjacent', [transaction(BOTH, ['1'], []), transaction(BOTH, [], ['2', '3'])]],
  ['duplicated', [transaction(BOTH, ['1', '1'], [])]],
  ['reordered', [transaction(BOTH, [], ['3'])]],
  ['G-single', ['4', '5'].map((value) => transaction([...BOTH, append('x', value)], ['1'], []))],
  ['diverged', [transaction([append('x', '4')]), transaction(BOTH, ['1'], []), transaction(BOTH, ['4'], [])]],
])('snapshot isolation forbids %s', (name, readers) => {
  const writers = [transaction([append('x', '1')]), transaction([append('y', '2'), append('y', '3')])];
  expect(checkTransactions([...writers, ...readers], 'snapshot-isolation')).toMatchObject({ name });
});

it('a write without an answer counts as done once it was read', () => {
  const unanswered = (write: Attempt): Attempt => ({ ...write, outcome: 'unknown', returnSeq: NEVER_RETURNED });
  const final = (read: Attempt): Attempt => ({ ...read, callSeq: 2, returnSeq: 3, isFinal: true });
  const add = unanswered(overlapping({ op: 'add', value: '1' }, null));
  const [full, empty] = [overlapping({ op: 'list' }, ['1']), overlapping({ op: 'list' }, [])];
  expect(checkSet([add, empty, final(empty)])).toBeNull();
  expect(checkSet([add, full, final(empty)])).toMatchObject({ name: 'lost' });
  const both = unanswered(transaction([append('x', '1'), append('y', '2')]));
  const half = transaction(BOTH, ['1'], []);
  expect(checkTransactions([both, half], 'read-committed')).toBeNull();
  expect(checkTransactions([both, half], 'serializable')).toMatchObject({ name: 'G-single' });
  expect(checkTransactions([both, half, final(half)], 'read-committed')).toMatchObject({ name: 'lost' });
});

it('a lost put is named, and not an open put that could explain a refused cas', () => {
  const put = (value: string) => overlapping({ op: 'put', key: 'k', value }, null);
  const refused = overlapping({ op: 'cas', key: 'k', from: 'lost', to: 'never' }, false);
  const history = [put('old'), put('lost'), put('open'), refused, overlapping({ op: 'get', key: 'k' }, 'old')].map(
    (each, at) => ({ ...each, callSeq: 2 * at, returnSeq: 2 * at + 1 }),
  );
  Object.assign(history[2], { outcome: 'unknown', returnSeq: NEVER_RETURNED });
  expect(checkKeyValue(history)).toMatchObject({
    attempts: [history[0], history[1], history[4]],
    text: 'get k returned old, although put k = lost had been acknowledged before',
  });
});

it('a put that took effect twice is shown with the read that saw it first', () => {
  const put = (value: string) => overlapping({ op: 'put', key: 'k', value }, null);
  const get = overlapping({ op: 'get', key: 'k' }, 'a');
  const history = [put('a'), get, put('b'), get].map((each, at) => ({
    ...each,
    callSeq: 2 * at,
    returnSeq: 2 * at + 1,
  }));
  Object.assign(history[0], { outcome: 'unknown', returnSeq: NEVER_RETURNED });
  expect(checkKeyValue(history)).toMatchObject({
    attempts: history,
    text: expect.stringContaining('although put k = b'),
  });
});

it('a history beyond the budget of the search has no verdict', () => {
  const puts = ['a', 'b', 'c'].map((value) => overlapping({ op: 'put', key: 'k', value }, null));
  expect([checkKeyValue(puts), checkKeyValue(puts, 1)]).toEqual([null, 'too-large']);
});

it('a failure shows the operations that contradict each other', async () => {
  await expect(explore(storeSystem({ ...KV, cas: false }, 'stale'), { shrinkRuns: 0 })).rejects.toThrow(
    /although (put k\d = v\d+) had been acknowledged before.*#\d \1 on store is acknowledged.*#\d get k\d on store returns/s,
  );
});

async function exported(defined: DefinedSystem, name: string): Promise<string> {
  const [system, file] = [await systemOf(defined), join(folder(), name)];
  const { plan } = (await runSeed(system, 1, false)).result;
  await runAndWriteHistory(file, plan, (same, options) => runOn(system, same, options), { recording: false });
  return file;
}

it.each<[WorkloadKind, string, string]>([
  [KV, 'blind cas', 'h.ndjson'],
  [KV, 'blind cas', 'h.edn'],
  [LOG, 'drops', 'h.ndjson'],
  [SET, 'evicts', 'h.ndjson'],
  [LOCK, 'forgets tokens', 'h.ndjson'],
  [under('serializable'), 'dirty', 'h.ndjson'],
])('check-history agrees with the run on %j with "%s" in %s', async (kind, bug, name) => {
  expect(await firedrill('check-history', await exported(storeSystem(kind), name))).toMatchObject({ code: 0 });
  expect(await firedrill('check-history', await exported(storeSystem(kind, bug), name))).toMatchObject({ code: 1 });
});

it('a malformed history is bad input with its line', async () => {
  const file = await exported(storeSystem(LOG), 'h.ndjson');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"call":1,', '"call":"one",').replace('"call":0,', ''));
  expect(await firedrill('check-history', file)).toMatchObject({
    code: 64,
    err: expect.stringMatching(/h.ndjson:2:.*call/),
  });
});
