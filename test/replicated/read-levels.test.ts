// @module-tag always
import { describe, expect, it } from 'vitest';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { NEVER_RETURNED } from '../../src/engine/histories/sequential-model.ts';
import type { Attempt } from '../../src/engine/histories/workloads/attempt.ts';
import { checkWorkload } from '../../src/engine/histories/workloads/check.ts';
import { readWorkloadHistory } from '../../src/replicated/history/history-file.ts';
import { LEVELS, levelSystem } from './level-store.ts';
import { sketched } from './members-store.ts';
import { type Json, REFUSED } from './stores.ts';

describe.each([{ kind: 'key-value', delete: true }, { kind: 'log' }, { kind: 'set' }])(
  'read levels of a $kind',
  (kind) => {
    it('pass a store that keeps each promise, and count the answers of each level', async () => {
      const system = await systemOf(levelSystem(kind));
      for (const seed of [1, 2]) {
        const { verdict, facts } = (await runSeed(system, seed, false)).result;
        expect(verdict).toBe('passed');
        const compared = facts!.comparisons!.map(({ name }) => name).join();
        for (const level of Object.keys(LEVELS)) expect(compared).toContain(`(${level})`);
      }
    });

    it.each([
      ['leased lags', kind.kind === 'key-value' ? /not linearizable|deleted key is back/ : /^stale read$/, undefined],
      ['bounded lags', /^read is too stale$/, 'readLevels.bounded.staleMs'],
      ['bounded goes back', /^read goes back$/, "allow: ['read goes back'] in readLevels.bounded"],
      ['local goes back', /^read goes back$/, "allow: ['read goes back'] in readLevels.local"],
      ['any invents', /^invented$/, undefined],
    ])('fail if %s', async (bug, site, edit) => {
      const [finding] =
        (await systemOf(levelSystem(kind, bug, { durationMs: 10_000 }))).firstRun?.failure?.findings ?? [];
      expect(finding?.site).toMatch(site);
      if (edit !== undefined) expect(finding?.args['hint']).toContain(edit);
    });
  },
);

describe('a get that may lag', () => {
  /** Each operation takes the time from its first number to its second, in ms. */
  function nameFor(...operations: [Json, number, number | null, unknown?][]): unknown {
    const history = operations.map(
      ([input, callMs, returnMs, output = null]): Attempt => ({
        input: { key: 'k1', ...input },
        output,
        client: 0,
        node: 'n1',
        process: 1,
        outcome: returnMs === null ? 'unknown' : 'ok',
        callSeq: callMs,
        returnSeq: returnMs ?? NEVER_RETURNED,
        callUs: 1_000 * callMs,
        returnUs: returnMs && 1_000 * returnMs,
      }),
    );
    return Object(checkWorkload({ kind: 'key-value', delete: true, readLevels: LEVELS }, history)).name;
  }
  const put = (value: string) => ({ op: 'put', value });
  const get = (level?: string) => ({ op: 'get', ...(level && { level }) });

  it('is too stale from just after its bound on', () => {
    const readAt = (callMs: number) =>
      nameFor([put('v1'), 1, 2], [put('v2'), 3, 4], [get('bounded'), callMs, 900, 'v1']);
    expect([readAt(504), readAt(505)]).toEqual([undefined, 'read is too stale']);
  });

  it('may show a write that a linearizable read does not show yet', () => {
    expect(
      nameFor([put('v1'), 1, 9], [get('local'), 2, 3, 'v1'], [get('leased'), 4, 5], [get(), 6, 7]),
    ).toBeUndefined();
  });

  it('may show a write without an answer late, but not twice', () => {
    const start: Parameters<typeof nameFor> = [
      [put('v1'), 1, null],
      [put('v2'), 3, 4],
    ];
    expect(nameFor(...start, [get('bounded'), 900, 901, 'v1'])).toBeUndefined();
    const again: typeof start = [
      [get('local'), 5, 6, 'v1'],
      [{ op: 'delete' }, 7, 8],
      [get('local'), 9, 10],
    ];
    expect(nameFor(...start, ...again)).toBeUndefined();
    expect(nameFor(...start, ...again, [get('local'), 11, 12, 'v1'])).toBe('read goes back');
  });

  it('must not show the value of a refused cas', () => {
    expect(nameFor([{ op: 'cas', from: 'v1', to: 'v2' }, 1, 2, false], [get('any'), 3, 4, 'v2'])).toBe(
      'rejected write',
    );
  });
});

it('followers may serve a level, and refuse the usual reads', async () => {
  const answer = ({ level }: Json, { node }: Json) => (node === 'n1' || level === 'local' ? undefined : REFUSED);
  const system = await systemOf(sketched({ workload: { kind: 'log', readLevels: { local: {} } }, answer }));
  expect((await runSeed(system, 1, false)).result.verdict).toBe('passed');
});

it('a level that the adapter never serves is an error', async () => {
  const answer = ({ level }: Json) => (level === undefined ? undefined : REFUSED);
  const system = systemOf(sketched({ workload: { kind: 'log', readLevels: { local: {} } }, answer }));
  await expect(system).rejects.toThrow('had no successful read (local)');
});

it.each([
  [{ kind: 'log', readLevels: { local: 'stale' } }, 'expected an object such as'],
  [{ kind: 'log', readLevels: { v1: {} } }, 'only letters'],
  [{ kind: 'log', readLevels: { local: { staleMs: 0 } } }, 'staleMs'],
  [{ kind: 'set', readLevels: { local: { staleMs: 5, linearizable: true } } }, 'never lags'],
  [{ kind: 'lock' }, 'readLevels'],
])('%j is rejected', async (workload, words) => {
  await expect(async () => systemOf(levelSystem(workload))).rejects.toThrow(words);
});

it('a history file has only the levels that its header names', () => {
  const header = { format: 'firedrill-history', version: 1, workload: { kind: 'set', readLevels: { local: {} } } };
  const line = { client: 0, call: 1, return: 2, callUs: 1, returnUs: 2, op: 'list', result: [] };
  const read = (level: string) =>
    readWorkloadHistory(
      'h',
      [header, { ...line, level }].map((each) => JSON.stringify(each)),
    );
  expect(read('local')[1][0]?.input).toEqual({ op: 'list', level: 'local' });
  expect(() => read('other')).toThrow('has no list (other)');
});
