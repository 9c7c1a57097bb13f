import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { Attempt, WorkloadInput } from '../../src/engine/histories/workloads/attempt.ts';
import { checkWorkload } from '../../src/engine/histories/workloads/check.ts';
import { furtherAnomalies, isAnomaly } from '../../src/engine/histories/workloads/further.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { endOf, type Moment, sketched } from './members-store.ts';
import { type Json, REFUSED } from './stores.ts';

const KEYS = { kind: 'key-value', cas: false } as const;

it.each([
  ['wrong', ['INV-NO-EXCEPTION', 'INV-WORKLOAD']],
  ['right', ['INV-NO-EXCEPTION']],
])('a crash does not spare the %s answers before it', async (answers, properties) => {
  const answer = ({ op }: Json, { upMs }: Moment) => {
    if (upMs > 1_500) throw new Error('known');
    return op === 'get' && answers === 'wrong' ? null : undefined;
  };
  const system = await systemOf(sketched({ workload: KEYS, answer }));
  // An early check would find the wrong answers before the crash.
  const { endsEarly: _, ...plan } = system.draw(1);
  const { findings, property } = (await runOn(system, plan, { recording: false })).result;
  expect([property, [...new Set(findings.map((each) => each.property))]]).toEqual([properties[0], properties]);
});

describe('one anomaly hides no other', () => {
  const historyOf = (...steps: [WorkloadInput, unknown?][]): Attempt[] =>
    steps.map(([input, output = null], at) => {
      const times = { callSeq: 2 * at, returnSeq: 2 * at + 1, callUs: 10 * at, returnUs: 10 * at + 5 };
      return { input, output, client: 0, outcome: 'ok', ...times };
    });
  const put = (key: string, value: string): [WorkloadInput] => [{ op: 'put', key, value }];
  const get = (key: string, value: string | null): [WorkloadInput, unknown] => [{ op: 'get', key }, value];
  function found(history: Attempt[], restartUs?: number): string[] {
    const first = checkWorkload(KEYS, history);
    if (!isAnomaly(first)) return [];
    return [first, ...furtherAnomalies(KEYS, history, first, restartUs)].map(({ name, answer }) => answer ?? name);
  }
  const twoKeys = historyOf(put('a', '1'), put('a', '2'), put('b', '3'), get('a', '1'), get('b', null));

  it('that is earlier', () => {
    expect(found(historyOf(put('a', '1'), get('a', null), get('a', 'junk')))).toEqual(['invented', 'missing']);
  });

  it('that is on another key', () => {
    expect(found(twoKeys).sort()).toEqual(['missing', 'stale']);
  });

  it('except those that the same restart may have caused', () => {
    expect(found(twoKeys, 27)).toHaveLength(1);
  });
});

it.each([
  ['shows the data', undefined, '3 of 3'],
  ['is empty', {}, '1 of 3, n2 leader-only, n3 leader-only, n2 blind-dump, n3 blind-dump'],
  ['never changes', { version: '1' }, '1 of 3, n2 leader-only, n3 leader-only, n2 blind-dump, n3 blind-dump'],
])('a dump proves a member only if it shows the writes: it %s', async (_, dump, expected) => {
  const answer = ({ op }: Json, { node }: Moment) => {
    if (op === 'dump') return dump;
    return node === 'n1' ? undefined : REFUSED;
  };
  expect(await endOf({ workload: { ...KEYS, dump: true }, answer })).toBe(expected);
});
