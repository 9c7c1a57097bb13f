// @module-tag always
import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { FaultScript } from '../../src/faults/script.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { defaultsAfter } from '../../src/replicated/checks/promises.ts';
import { stream } from '../../src/sim/random.ts';
import { onHost } from '../../src/system/planner/moves.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Moment, type Sketch, sketched } from './members-store.ts';
import { REFUSED } from './stores.ts';

const endingOf = ({ findings, verdict }: RunResult): string => findings[0]?.site ?? verdict;
const isWithin = ({ upMs }: Moment, forMs: number): boolean => upMs > 10_000 && upMs < 10_000 + forMs;

/** The last node is cut off from the ninth second on. The run without faults ends before the sketches misbehave. */
async function resultOf(sketch: Sketch, cutUs: number, change = (plan: RunPlan): RunPlan => plan): Promise<RunResult> {
  const more = { faults: ['net.partition'], finalRestart: false, timeoutMs: 30_000, ...sketch.more };
  const system = await systemOf(sketched({ state: counting, ...sketch, more }));
  const script = new FaultScript<string>(stream(1, 'test'));
  script.cut({ kind: 'at', atUs: 9e6 }, onHost((sketch.size ?? 3) - 1), cutUs);
  const plan = { ...system.draw(1), faults: script.faults, faultPhaseUs: 20e6, settings: { calmUs: 12e6 } };
  return (await runOn(system, change(plan), { recording: false })).result;
}

const counting = ({ store }: Moment) => ({ commit_number: store.log.length });
const stalling = (forMs: number): Sketch => ({ answer: (_, now) => (isWithin(now, forMs) ? REFUSED : undefined) });
const slow: Sketch = { isLate: (now) => isWithin(now, Infinity) };

/** n3 commits nothing for so long. */
function lagging(forMs: number): Sketch {
  const state = (now: Moment) => {
    if (now.node !== 'n3') return counting(now);
    if (!isWithin(now, forMs)) before = counting(now);
    return before;
  };
  let before = { commit_number: 0 };
  return { state };
}

describe('the default promises', () => {
  it.each<[string, Sketch, Sketch, number, string, number]>([
    ['outageMs', stalling(5_500), stalling(3_000), 8e6, 'quorum-makes-no-progress', 7_000],
    ['catchUpMs', lagging(20_000), lagging(14_000), 2e6, 'member-catches-up-late', 25_000],
    ['slowdownMax', slow, {}, 2e6, 'writes-stay-slow', 10_000],
  ])(
    '%s fails a run, unless the config or an older plan says otherwise',
    async (key, bad, good, cutUs, site, raised) => {
      const hint = expect.stringContaining(`promises: { ${key}: false }`);
      expect((await resultOf(bad, cutUs)).findings[0]).toMatchObject({ site, args: { hint } });
      const passed = await resultOf(good, cutUs);
      expect(endingOf(passed)).toBe('passed');
      expect(passed.facts?.comparisons).toContainEqual(expect.objectContaining({ kind: 'promise', name: key }));
      for (const bound of [false, raised])
        expect(endingOf(await resultOf({ ...bad, more: { promises: { [key]: bound } } }, cutUs))).toBe('passed');
      expect(endingOf(await resultOf(bad, cutUs, ({ promises: _, ...older }) => older))).toBe('passed');
    },
  );

  it('leave a member that never catches up to the check of convergence', async () => {
    expect(endingOf(await resultOf(lagging(Infinity), 2e6))).toBe('nodes converge');
  });

  it('take their bounds from the plan, which has them from the run without faults', async () => {
    const lateStart: Sketch = { answer: (_, { upMs }) => (upMs < 3_000 ? REFUSED : undefined), state: counting };
    const plan = (await systemOf(sketched(lateStart))).draw(1);
    expect(readPlan(plan).kind).toBe('plan');
    expect(plan.promises?.outageMs).toBeGreaterThanOrEqual(6_000);
    expect(plan.promises?.outageMs).toBeLessThan(7_000);
    const patient = (each: RunPlan): RunPlan => ({ ...each, promises: defaultsAfter(3.5e6) });
    expect(endingOf(await resultOf(stalling(5_500), 8e6, patient))).toBe('passed');
  });

  it.each<[string, Sketch]>([
    ['it needs `state`, or a time of your own', { state: undefined }],
    ['it needs at least three nodes', { size: 2 }],
    ['it needs a time of your own without a quorum', { more: { writesNeedQuorum: false } }],
    ['it must be below faultMsMax, which is 4000', { more: { faultMsMax: 4_000 } }],
    ['the config has false under "promises"', { more: { promises: { outageMs: false } } }],
  ])('are left out because %s', async (why, sketch) => {
    const result = await resultOf({ ...stalling(5_500), ...sketch }, 8e6);
    expect(endingOf(result)).toBe('passed');
    expect(result.facts?.idleChecks).toContainEqual(expect.objectContaining({ name: 'outageMs', why }));
  });
});
