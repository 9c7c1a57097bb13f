import { expect, it } from 'vitest';
import type { Attempt } from '../../src/engine/histories/workloads/attempt.ts';
import { ServingPattern } from '../../src/replicated/clients/serving-pattern.ts';

it.each([
  [10_000, true],
  [750_000, false],
])('nodes that take writes in turn every %i us show that followers write: %s', (everyUs, isShown) => {
  const writes = Array.from({ length: 9 }, (_, at) => ({
    input: { op: 'append', value: `v${at}` },
    outcome: 'ok',
    node: `n${at % 3}`,
    callSeq: 2 * at,
    returnSeq: 2 * at + 1,
    callUs: at * everyUs,
    returnUs: at * everyUs + 4_000,
  })) as Attempt[];
  expect(new ServingPattern([], writes).followersWrite(writes[0]!)).toBe(isShown);
});
