import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StoredFailure } from '../../../../src/campaign/reduce/retest/experiments.ts';
import { MEASUREMENT, measure } from '../../../../src/campaign/reduce/retest/measure.ts';
import { retest, retestText } from '../../../../src/campaign/reduce/retest/retest.ts';
import type { Setting } from '../../../../src/campaign/reduce/retest/setting.ts';
import { storedSought } from '../../../../src/campaign/reduce/retest/sought.ts';
import { systemOf } from '../../../../src/commands/explore/seeds.ts';
import { register } from '../../../../src/engine/systems/known.ts';
import { defineSystem } from '../../../../src/library/node.ts';
import type { FaultPlan, RunPlan } from '../../../../src/plan/plan.ts';
import type { RunResult } from '../../../../src/plan/result.ts';
import { runOn } from '../../../../src/system/prepare/system.ts';
import { oneByOne } from '../../../support/one-by-one.ts';
import { compiled, needs } from '../kit.ts';

const FLAGS = {
  faulty: [],
  counts: ['-DCOUNTS'],
  split: ['-DSPLIT'],
  shared: ['-DSHARED'],
  renamed: ['-Dadd=increase'],
  inlined: ['-DSPLIT', '-O2'],
  fixed: ['-DFIXED'],
  byCaller: ['-DBY_CALLER'],
  large: ['-DMANY'],
  largeByCaller: ['-DMANY', '-DBY_CALLER'],
};
const root = compiled(
  Object.fromEntries(Object.entries(FLAGS).map(([name, own]) => [name, ['-g', ...own, 'counter.c']])),
);
const sought = { property: 'INV-NO-EXCEPTION' };

afterAll(() => register());

async function buildOf(binary: string) {
  const services = { db: { command: [`./${binary}`] } };
  const definition = { root, services, durationMs: 600, finalRestart: false, requireWork: false };
  const system = await systemOf(defineSystem({ ...definition, faults: ['process.pause', 'thread.sleep'] }));
  register();
  register(system);
  return { ...oneByOne((plan, how) => runOn(system, plan, how)), blank: { ...system.draw(1), faults: [] } };
}

const sleeper = (name: string, place: string, more: Partial<FaultPlan> = {}): FaultPlan => ({
  label: `${name} ${place}`,
  kind: 'thread.sleep',
  trigger: { kind: 'at', atUs: 50_000 },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 150_000,
  params: { function: name, place, nth: 1 },
  ...more,
});

async function stored(runner: Setting, plan: RunPlan): Promise<StoredFailure> {
  const [failed] = await runner.execute([plan]);
  const { measurement } = await measure(failed!, sought, runner);
  const text = JSON.stringify({ ...measurement, sought: storedSought(measurement.sought) });
  expect(MEASUREMENT.parse(JSON.parse(text)).sought).toEqual(measurement.sought);
  return { plan, sought, measured: measurement };
}

const ofEarlierRelease = (failure: StoredFailure): StoredFailure => ({
  ...failure,
  measured: { ...failure.measured!, code: undefined },
});

describe('a failure with a sleep before the second lock', () => {
  let failure: StoredFailure;
  if (needs())
    beforeAll(async () => {
      const faulty = await buildOf('faulty');
      failure = await stored(faulty, { ...faulty.blank, faults: [sleeper('add', 'lock 2')] });
    });

  it.each(['counts', 'split', 'shared', 'renamed', 'inlined', 'byCaller'])(
    'is found again in the build %s',
    async (name) => {
      const build = await buildOf(name);
      for (const each of [failure, ofEarlierRelease(failure)]) {
        const tested = await retest(each, build);
        expect(tested.answer, retestText(tested)).toBe('fails');
      }
    },
  );

  it('is gone after a fix that removes this lock', async () => {
    const fixed = await buildOf('fixed');
    for (const each of [failure, ofEarlierRelease(failure)])
      expect(await retest(each, fixed)).toMatchObject({ answer: 'passes', movedTo: ['lock 1 of add'] });
  });

  it('is not called fixed if a limit leaves out a place, unless the limit is a default', async () => {
    const build = { ...(await buildOf('counts')), runs: 1 };
    expect(retestText(await retest(failure, build))).toMatch(
      /^inconclusive.* too few runs passed at the lock . of add/,
    );
    expect((await retest(failure, { ...build, mayExceedRuns: true })).answer).toBe('fails');
  });
});

it('a lock that the caller now takes through an old function is found again in a large program', async () => {
  const faulty = await buildOf('large');
  const failure = await stored(faulty, { ...faulty.blank, faults: [sleeper('add', 'lock 2')] });
  const tested = await retest(failure, await buildOf('largeByCaller'));
  expect(tested.answer, retestText(tested)).toBe('fails');
});

describe('with made-up results', () => {
  /** Every fault takes effect, and the run fails if its plan has all these texts. */
  async function pretending(binary: string, texts: readonly string[], reached: RunResult['reached'] = []) {
    const build = await buildOf(binary);
    const [sample] = await build.execute([build.blank]);
    const run = (plan: RunPlan): RunResult => {
      const words = plan.faults.map(({ trigger, params }) => `${Object.values(trigger)} ${Object.values(params)}`);
      const fails = texts.every((text) => words.some((each) => each.includes(text)));
      const failed = fails && {
        verdict: 'failed' as const,
        ...sought,
        findings: [{ ...sought, site: 'x', atUs: 0, args: {} }],
      };
      return { ...sample!, plan, reached, faultsFired: plan.faults.map(({ label }) => label), ...failed } as RunResult;
    };
    return { ...build, execute: async (plans: readonly RunPlan[]) => plans.map(run) };
  }

  const crashAt = (mark: string): FaultPlan =>
    sleeper('', '', { kind: 'process.crash', params: {}, trigger: { kind: 'on', mark, nth: 1, host: 0, delayUs: 0 } });
  const lines = (...numbers: number[]): RunResult['reached'] => numbers.map((line) => [`code:db a.js:${line}`, 1]);

  it.each<[string, FaultPlan[], string, string[], RunResult['reached']?]>([
    [
      'two sleeps that move together',
      [sleeper('add', 'lock 1'), sleeper('add', 'lock 2')],
      'counts',
      ['add,lock 2', 'add,lock 3'],
    ],
    ['a failpoint in a new function', [crashAt('call:add')], 'split', ['call:finish,']],
    ['a failpoint at a later call', [crashAt('call:set')], 'shared', ['call:set,2']],
    ['a line that has moved', [crashAt('code:db a.js:5')], 'faulty', ['a.js:7,'], lines(3, 5, 7)],
  ])('a retest finds %s, and passes without the bug', async (_, faults, binary, texts, reached) => {
    const faulty = await pretending('faulty', [], lines(3, 5));
    const failure = await stored(faulty, { ...faulty.blank, faults });
    expect((await retest(failure, await pretending(binary, texts, reached))).answer).toBe('fails');
    expect((await retest(failure, await pretending(binary, ['nowhere'], reached))).answer).toBe('passes');
  });

  it('a retest is unsure if there are too many places to try', async () => {
    const faulty = await pretending('faulty', [], lines(5));
    const failure = ofEarlierRelease(await stored(faulty, { ...faulty.blank, faults: [crashAt('code:db a.js:5')] }));
    const tested = await retest(failure, await pretending('faulty', ['nowhere'], lines(...Array(200).keys())));
    expect([tested.answer, retestText(tested)]).toEqual(['unsure', expect.stringContaining('more than 100 places')]);
  });
});
