import { expect, it } from 'vitest';
import { RETRY } from '../../src/campaign/search/derivers.ts';
import { rowOf } from '../../src/campaign/storage/run-row.ts';
import { Tally } from '../../src/commands/explore/tally.ts';
import { gatedRun } from '../../src/commands/gate/runs.ts';
import { RunTotals } from '../../src/commands/totals/totals.ts';
import { sampleResult } from '../support/sample-plan.ts';
import { passedRow } from './store/rows.ts';

it('counts the marks and faults of a run that an accepted failure has cut short, but not as checked', () => {
  const totals = new RunTotals();
  totals.add({ ...passedRow(0), faultsFired: 1, reached: [['both', 3]], isAccepted: false });
  const reached = Object.entries({ both: 1, alone: 1 });
  totals.add({ ...passedRow(1), verdict: 'failed', faultsFired: 2, reached, isAccepted: true, derived: 'branch-1' });
  expect(Object.fromEntries(totals.marksIn('runs'))).toEqual({ alone: 1, both: 2 });
  expect(totals.marksIn('checkedRuns')).toEqual([['both', 1]]);
  expect(totals).toMatchObject({ accepted: 1, derived: 1, faults: { fired: 3, tried: 1 }, seeds: { failed: 0 } });
});

it('prints the notices of all runs once, and lists them among the marks of a report', () => {
  const totals = new RunTotals();
  const facts = { ties: [{ reason: 'it runs cpuid', count: 1 }], systemCalls: 9 };
  for (const index of [0, 1]) totals.add({ ...passedRow(index), reached: [['ack', 3]], facts, isAccepted: false });
  expect(totals.unsupportedUses().warning()).toEqual(['This run is tied to its machine, because it runs cpuid.']);
  expect(Object.fromEntries(totals.marksIn('runs'))).toEqual({ ack: 2, 'tied:it runs cpuid': 2 });
});

it.each([
  [{}, { verdict: 'passed', reason: '', expected: true }],
  [{ traceHash: 'another' }, { verdict: 'inconclusive', reason: 'nondeterminism', expected: false }],
  [
    { verdict: 'inconclusive', reason: 'hung' },
    { verdict: 'inconclusive', reason: 'hung', expected: false },
  ],
] as const)('a campaign and a gate record the same end after a second run with %j', (changes, end) => {
  const result = sampleResult();
  const run = { result, wallMs: 0 };
  const second = { result: { ...result, ...changes }, wallMs: 0 };
  expect(rowOf({ ...result.plan, index: 0 }, 'swarm', run, second)).toMatchObject(end);
  expect(gatedRun({ run, result, second }).run).toMatchObject(end);
});

it('an exploration takes the verdict of a retry for that of its vacuous seed', () => {
  const vacuous = { ...sampleResult(), verdict: 'inconclusive', reason: 'vacuous', faultsFired: [] } as const;
  const tally = new Tally([]);
  tally.add(vacuous, undefined, false);
  tally.add(vacuous, RETRY, false);
  expect(() => tally.end()).toThrow('no fault took effect');
  tally.add(vacuous, undefined, false);
  tally.add(sampleResult(), RETRY, false);
  tally.add(sampleResult(), 'branch', false);
  expect(tally.end()).toMatchObject({ passed: 1, vacuous: 1, derived: 3 });
});

it('an exploration gives the reason of a vacuous run whose faults did take effect', () => {
  const pending = 'the run cannot tell whether n3 is a member';
  const tally = new Tally([]);
  tally.add({ ...sampleResult(), verdict: 'inconclusive', reason: 'vacuous', pending }, undefined, false);
  expect(() => tally.end()).toThrow(pending);
});
