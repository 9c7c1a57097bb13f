import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { continuation } from '../../../src/commands/investigate/why/continuation.ts';
import { isJump, luckOf, searchOdds } from '../../../src/commands/investigate/why/odds.ts';
import type { Explanation } from '../../../src/report/explanation.ts';
import { oddsPath } from '../../../src/report/recording/saved-odds.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { stream } from '../../../src/sim/random.ts';
import { firedrill } from '../../support/firedrill.ts';
import { bundleFile, REMOVE_NODE } from './kit.ts';

const TIMES = Array.from({ length: 64 }, (_, index) => index);

async function jumpsOf(oddsAt: (atUs: number) => number, seed: number) {
  const draw = stream(seed, 'odds');
  const { points } = await searchOdds(TIMES, async (atUs, _first, runs) => ({
    runs,
    failures: Array.from({ length: runs }).filter(() => draw.chance(Math.round(oddsAt(atUs) * 1_000), 1_000)).length,
  }));
  return points.slice(1).flatMap((to, index) => (isJump(points[index]!, to) ? [to.atUs] : []));
}

describe('the search', () => {
  it('finds two jumps through noise, and seldom one where the odds only creep up', async () => {
    const seeds = TIMES.slice(0, 20);
    const stairs = await Promise.all(seeds.map((seed) => jumpsOf((us) => (us < 20 ? 0.02 : us < 45 ? 0.5 : 1), seed)));
    expect(stairs.filter((jumps) => jumps.join() === '20,45').length).toBeGreaterThanOrEqual(16);
    const ramps = await Promise.all(seeds.map((seed) => jumpsOf((us) => us / 63, seed)));
    expect(ramps.filter((jumps) => jumps.length > 0).length).toBeLessThanOrEqual(3);
  });

  it("has Fisher's own result for the lady who tastes tea", () => {
    expect(luckOf({ atUs: 0, runs: 4, failures: 1 }, { atUs: 1, runs: 4, failures: 3 })).toBeCloseTo(17 / 70);
  });
});

it('a continuation is the same run up to its time, and each goes on in its own way', async () => {
  const plan = { ...REMOVE_NODE, limits: { ...REMOVE_NODE.limits, virtualUsMax: 9_000_000 } };
  const fired = [{ fault: plan.faults[0]!, atUs: 4_000_000 }];
  const texts = async (variant?: number) => {
    const { plan: used = plan, ...pauses } =
      variant === undefined ? {} : continuation(plan, fired, 3_000_000, variant, () => {});
    const { records } = await runPlan(used, { recording: true, ...pauses });
    const part = (isBefore: boolean) => JSON.stringify(records.filter(({ atUs }) => atUs <= 3_000_000 === isBefore));
    return { before: part(true), after: part(false) };
  };
  const runs = [await texts(), await texts(0), await texts(1), await texts(2)];
  expect(new Set(runs.map(({ before }) => before)).size).toBe(1);
  expect(new Set(runs.map(({ after }) => after)).size).toBe(4);
});

describe('firedrill why', () => {
  it('puts the first jump at the fault that moves the leader, and replay shows it from then on', async () => {
    const bundle = await bundleFile(REMOVE_NODE);
    const { code, out } = await firedrill('why', bundle, '--json', '--for', '10m');
    const { steps, odds }: Explanation = JSON.parse(out).explanation;
    expect(code).toBe(0);
    expect(odds?.jumps[0]?.to.atUs).toBe(steps.find(({ kind }) => kind === 'fault')?.atUs);
    expect((await firedrill('replay', '--verbose', bundle)).out).toMatch(
      /fault net\.partition.*\n +>>> Here the odds of this failure jump/,
    );
    writeFileSync(oddsPath(bundle), '{"version": 1');
    expect((await firedrill('replay', '--verbose', bundle)).out).not.toContain('odds');
  }, 300_000);

  it('says that the result is unclear when the budget ends first', async () => {
    const ended = await firedrill('why', await bundleFile(REMOVE_NODE), '--runs', '10');
    expect(ended).toMatchObject({ code: 2, out: expect.stringContaining('unclear, because the budget ended') });
  });

  it('rejects a run that does not fail', async () => {
    const ended = await firedrill('why', await bundleFile({ ...REMOVE_NODE, faults: [] }));
    expect(ended).toMatchObject({ code: 64, err: expect.stringContaining('no failure to explain') });
  });
});
