/** The search for the point of no return, on runs that a function stands in for. */

import { expect, it } from 'vitest';
import { Runner } from '../../../src/campaign/reduce/runner.ts';
import { findNoReturn } from '../../../src/commands/investigate/why/no-return.ts';
import type { RunPlan, Turn } from '../../../src/plan/plan.ts';
import { withNoReturn } from '../../../src/report/explain/no-return.ts';
import { type RunOptions, runPlan } from '../../../src/scenarios/run.ts';
import { SECOND } from '../../../src/sim/time.ts';
import { failedResult, samplePlan, sampleResult } from '../../support/sample-plan.ts';
import { REMOVE_NODE } from './kit.ts';

const ENDS = {
  passes: sampleResult({}),
  fails: failedResult(['P']),
  other: failedResult(['Q']),
  doubt: sampleResult({ verdict: 'inconclusive', reason: 'undecided' }),
};

type Ending = (turn: Turn, waitsShortly: boolean) => keyof typeof ENDS;

async function searched(endOf: Ending, { jobs = 1, runsMax = 500 } = {}) {
  const run = async ({ turns }: RunPlan, { waitUs }: RunOptions) => {
    const result = ENDS[endOf(turns!.at(-1)!, waitUs !== undefined)];
    return { result, records: [], isHasty: waitUs !== undefined && result !== ENDS.passes };
  };
  const runOne = async (plan: RunPlan, { trial }) => {
    const { result, isHasty } = await run(plan, trial);
    return { result, trial: { isHasty } };
  };
  const runner = new Runner(run, [], { jobs, runOne } as never).within({ runsMax });
  const odds = await findNoReturn(samplePlan(), { ...ENDS.fails.findings[0]!, atUs: 20 * SECOND }, SECOND, runner);
  return { ...odds, runs: runner.runs };
}

const certainFrom7 = ({ atUs }: Turn) => (atUs >= 7 * SECOND ? 'fails' : 'passes');
const AROUND_7 = {
  fromUs: expect.toSatisfy((us: number) => us < 7 * SECOND && us > 6.9 * SECOND),
  toUs: expect.toSatisfy((us: number) => us >= 7 * SECOND && us < 7.1 * SECOND),
};

it('finds the moment in few runs, and the same one with any number of workers', async () => {
  const odds = await searched(certainFrom7);
  expect(odds).toMatchObject({ isClear: true, noReturn: { ...AROUND_7, runs: 5 } });
  expect(odds.runs).toBeLessThan(20);
  expect(await searched(certainFrom7, { jobs: 4 })).toEqual(odds);
});

it.each(['fails', 'other'] as const)(
  'is not misled by a slow recovery that a short wait ends with: %s',
  async (end) => {
    const endOf: Ending = (turn, waitsShortly) => (waitsShortly && turn.atUs > 3 * SECOND ? end : certainFrom7(turn));
    expect((await searched(endOf)).noReturn).toMatchObject(AROUND_7);
  },
);

it.each(['doubt', 'other'] as const)('takes no run for a pass that ends with: %s', async (end) => {
  const odds = await searched(({ atUs }) => (atUs >= 7 * SECOND ? 'fails' : end));
  expect([odds.isClear, odds.noReturn, odds.summary]).toEqual([false, undefined, expect.stringContaining('neither')]);
});

it('names no moment if every run fails, if none does, or if the budget ends', async () => {
  const all = [searched(() => 'fails'), searched(() => 'passes'), searched(certainFrom7, { runsMax: 9 })];
  expect((await Promise.all(all)).map(({ isClear, noReturn }) => [isClear, noReturn])).toEqual([
    [true, undefined],
    [false, undefined],
    [false, undefined],
  ]);
});

it('a plan with a turn is the same run up to it, and then has another seed and no fault', async () => {
  const plan = { ...REMOVE_NODE, limits: { ...REMOVE_NODE.limits, virtualUsMax: 9 * SECOND } };
  const runs = [];
  for (const turns of [[], [{ atUs: 3 * SECOND, seed: 1 }], [{ atUs: 3 * SECOND, seed: 2 }]]) {
    const { records, result } = await runPlan({ ...plan, turns }, { recording: true });
    runs.push({ before: JSON.stringify(records.filter(({ atUs }) => atUs <= 3 * SECOND)), ...result });
  }
  expect(new Set(runs.map(({ before }) => before)).size).toBe(1);
  expect(new Set(runs.map(({ traceHash }) => traceHash)).size).toBe(3);
  expect(runs.map(({ faultsFired }) => faultsFired.length > 0)).toEqual([true, false, false]);
});

it('the steps mark the point, and prefer the links near it', async () => {
  const links = [2, 6.8, 9, 12].map((seconds) => ({ atUs: seconds * SECOND, text: `at ${seconds}`, rank: 3 }));
  const chain = withNoReturn({ links, facts: [], end: { atUs: 20 * SECOND } }, await searched(certainFrom7))!;
  expect(chain.facts).toEqual([expect.stringMatching(/point of no return is at 7\.0\d\d s: 5 of 5 runs/)]);
  expect(chain.links.map(({ mark, text, rank }) => [text, rank, mark])).toEqual([
    ['at 9', 1, 'past the point of no return'],
    ['at 6.8', 1, undefined],
    ['at 2', 3, undefined],
    ['at 12', 3, undefined],
  ]);
});
