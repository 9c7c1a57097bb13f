import { expect, it, onTestFinished } from 'vitest';
import { groupedByFailure } from '../../src/campaign/known-failures/symptoms.ts';
import { runEnding } from '../../src/cli/run/ending.ts';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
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

it('a stall is explained with and without disk errors, and a crash only once', () => {
  register({ ...systemOf('kimberlite'), id: 'app', hasWorkload: true });
  onTestFinished(() => register());
  const withMark = (mark: string, { result }: JudgedRun) => ({ result: { ...result, reached: [[mark, 1]] } });
  const stall = crash('');
  Object.assign(stall.result, {
    property: 'INV-RECOVERS',
    findings: [{ property: 'INV-RECOVERS', site: 'no-progress', atUs: 0, args: {} }],
  });
  const marks = ['fault:net.partition', 'fault:disk.fsync-error', 'fault:disk.slow', 'fault:disk.error-in-call'];
  const sizesOf = (run: JudgedRun) => sizes(marks.map((mark) => withMark(mark, run)) as never);
  expect([sizesOf(stall), sizesOf(crash('load'))]).toEqual([[2, 2], [4]]);
});

it('run has a block for each stack', () => {
  const runs = ['load', 'save', 'load'].map((name) => crash(name));
  const explanations = new Map(runs.map((run) => [run, { headline: 'n1 crashed', steps: [], notes: [] }]));
  const text = runEnding(runs, explanations, { exitCode: 1, isOnlyBlock: false }, { colour: false });
  expect(text.match(/seen in \d of 3/g)).toEqual(['seen in 2 of 3', 'seen in 1 of 3']);
});
