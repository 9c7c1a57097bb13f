import { expect, it } from 'vitest';
import { withoutNeedlessHits } from '../../../src/commands/investigate/causes/needed-hits.ts';

const needs = 'an error at the write of conf in save < apply < serve';
const finding = { property: 'INV-WORKLOAD', site: 'lost', args: { circumstance: 'across a power loss', needs } };
const faults = [
  { label: 'named', params: { site: 's1' } },
  { label: 'other site', params: { site: 's2' } },
  { label: 'no site', params: {} },
];
const sites = [
  { id: 's1', words: 'write of conf in save < apply < serve < main', count: 1 },
  { id: 's2', words: 'write of log in append < main', count: 1 },
];

it.each([
  ['the same failure', [finding], undefined],
  ['no failure', [], needs],
  ['another failure', [{ ...finding, site: 'duplicated' }], needs],
])('a run without the named crash point has %s', async (_, findings, kept) => {
  const tried = [];
  const run = async (plan) => {
    tried.push(plan.faults.map(({ label }) => label));
    return { result: { findings } };
  };
  const { args } = await withoutNeedlessHits(
    {
      plan: { faults: faults.map((each) => ({ ...each, trigger: { kind: 'at', atUs: 0 } })) },
      facts: { sites },
      verdict: 'failed',
    },
    finding,
    run,
  );
  expect([args['needs'], tried]).toEqual([kept, [['other site', 'no site']]]);
});
