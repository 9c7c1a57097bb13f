import { expect, it } from 'vitest';
import type { TraceRecord } from '../../../src/sim/trace.ts';
import { suspectStatements } from '../../../src/system/explain/suspect-statements.ts';

const suspects = (...lines: string[]) => {
  const records = lines.map((line) => {
    const [text, outcome] = line.split(' -> ');
    return { host: 0, data: { session: 1, text, outcome } } as TraceRecord;
  });
  return [...suspectStatements(records, () => false)];
};

it('shows a race of two requests on one connection to Redis', () => {
  const [read, other] = ['HGETALL voucher -> []', 'GET other -> 1'];
  expect(suspects(read, other, read, 'RPUSH paid a -> 1', 'RPUSH paid b -> 2')).toEqual([0, 2, 3, 4]);
  expect(suspects(read, 'HSET voucher a 1 -> 1', read, 'RPUSH paid a -> 1', 'RPUSH paid b -> 2')).toEqual([]);
});

it('does not take a deletion of nothing for a repeated write', () => {
  expect(suspects('DEL lock -> 1', 'DEL lock -> 0')).toEqual([]);
});
