import { expect, it } from 'vitest';
import { groupedByFailure } from '../../src/campaign/known-failures/symptoms.ts';
import { runEnding } from '../../src/cli/run/ending.ts';
import type { JudgedRun } from '../../src/report/run-report.ts';
import { samplePlan } from '../support/sample-plan.ts';

function crash(crashStack: string, error = 'SIGSEGV'): JudgedRun {
  const property = 'INV-NO-EXCEPTION';
  const findings = [{ property, site: 'crash at db', atUs: 0, args: { crashStack, error } }];
  const result = { plan: { ...samplePlan(), system: 'app' }, verdict: 'failed', property, findings, traceHash: '' };
  return { result, expected: false, bundle: null, again: 'again' } as never;
}

const sizes = (runs: JudgedRun[]): number[] => groupedByFailure(runs).map(({ length }) => length);
const WORDS = ['one', 'two', 'three', 'four', 'five', 'six', 'seven'];

it('different stacks are never one entry, however many there are', () => {
  expect(sizes([...WORDS, 'one'].map((name) => crash(`copy\n${name}`)))).toEqual([2, 1, 1, 1, 1, 1, 1]);
});

it('random words in the message of one stack give only a few entries', () => {
  expect(sizes([crash('save'), ...WORDS.map((word) => crash('load', `panic: ${word}`))])).toEqual([1, 3, 1, 1, 1, 1]);
});

it('run has a block for each stack', () => {
  const runs = ['load', 'save', 'load'].map((name) => crash(name));
  const explanations = new Map(runs.map((run) => [run, { headline: 'n1 crashed', steps: [], notes: [] }]));
  const text = runEnding(runs, explanations, { exitCode: 1, isOnlyBlock: false }, { colour: false });
  expect(text.match(/seen in \d of 3/g)).toEqual(['seen in 2 of 3', 'seen in 1 of 3']);
});
