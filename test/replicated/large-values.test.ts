import { expect, it } from 'vitest';
import type { Attempt } from '../../src/engine/histories/workloads/attempt.ts';
import { checkDumps } from '../../src/engine/histories/workloads/dumps.ts';
import { Values } from '../../src/replicated/workloads/values.ts';

const values = new Values(1, 500);
const input = { op: 'put', key: 'k1', value: 'v101' } as const;
values.enlarge(input, 500);
const large = (values.sent(input) as typeof input).value;

const attemptAt = (seq: number, more: object) =>
  ({ node: 'n1', outcome: 'ok', callSeq: seq, returnSeq: seq + 1, ...more }) as Attempt;

it.each([
  ['whole', large, undefined],
  ['with further words', `${large} in term 3`, undefined],
  ['inside JSON', `{"value":"${large}"}`, undefined],
  ['cut', large.slice(0, 255), 'invented in a dump'],
  ['cut inside JSON', `{"value":"${large.slice(0, 255)}"}`, 'invented in a dump'],
  ['with zeros at its end', large.slice(0, 400).padEnd(500, '\0'), 'invented in a dump'],
])('a dump has a large value %s', (_, text, finding) => {
  const output = values.received([['k1', text]]);
  const history = [attemptAt(0, { input }), attemptAt(2, { input: { op: 'dump' }, output, isFinal: true })];
  expect(checkDumps({ kind: 'key-value', dump: true }, history)?.name).toBe(finding);
});
