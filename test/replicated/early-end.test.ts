import { afterAll, describe, expect, it } from 'vitest';
import { sparedPlan } from '../../src/campaign/settle/spared-runs.ts';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { checkData } from '../../src/engine/histories/workloads/check.ts';
import { historyBefore } from '../../src/engine/histories/workloads/further.ts';
import { register } from '../../src/engine/systems/known.ts';
import { EVERYBODY } from '../../src/faults/script.ts';
import { QUIET } from '../../src/plan/cluster-episodes.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { clusterOf } from '../../src/replicated/run/cluster.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { SILENCE, type Sketch, sketched } from './members-store.ts';
import { LEASE_MS, storeSystem } from './stores.ts';

afterAll(() => register());

const KEYS = { kind: 'key-value', cas: false } as const;
const quietAt = (seconds: number) => ({
  label: `setting-quiet-${seconds * 100}`,
  purpose: 'setting',
  kind: QUIET,
  trigger: { kind: 'at', atUs: seconds * 1e6 },
  target: EVERYBODY,
  durationUs: 0,
  params: {},
});

/** The same plan as the search makes it, and as an earlier version has stored it. It works for twenty seconds. */
async function bothRuns(sketch: Sketch, faults: object[] = []) {
  const system = await systemOf(sketched({ workload: KEYS, ...sketch, more: { durationMs: 20_000 } }));
  const plan = { ...system.draw(1), faults } as RunPlan;
  const { endsEarly: _, ...stored } = plan;
  const resultOf = async (each: RunPlan) => (await runOn(system, each, { recording: false })).result;
  return { early: await resultOf(plan), late: await resultOf(stored), resultOf };
}

/** Reads find nothing for half a second. */
const forgetsAt = (fromMs: number): Sketch => ({
  answer: ({ op }, { upMs }) => (op === 'get' && upMs > fromMs && upMs < fromMs + 500 ? null : undefined),
});

describe('a run ends when its history is wrong', () => {
  it('while the clients work, unless its plan does not say so', async () => {
    const { early, late } = await bothRuns(forgetsAt(2_000));
    expect([early, late].map(({ findings }) => findings[0]?.site)).toEqual(['not linearizable', 'not linearizable']);
    expect(early.virtualUs).toBeLessThan(3.5e6);
    expect(late.virtualUs).toBeGreaterThan(20e6);
  });

  // The history grows by a quarter at no more than one of these moments.
  it.each([15, 16.5])('at the end of a quiet stretch after %d s, however little the history has grown', async (at) => {
    const stretches = [quietAt(at + 0.75), quietAt(19)];
    const { early } = await bothRuns(forgetsAt(at * 1_000), stretches);
    expect([early.property, early.faultsFired]).toEqual(['INV-WORKLOAD', [stretches[0].label]]);
    expect(early.virtualUs).toBeLessThan((at + 1.25) * 1e6);
  });

  it('while it waits for a cluster that has stalled too, unless its plan is older', async () => {
    const answer: Sketch['answer'] = ({ op }, { upMs }) => {
      if (upMs < 19_500) return undefined;
      return op === 'get' ? null : SILENCE;
    };
    const { early, resultOf } = await bothRuns({ answer }, [quietAt(19), quietAt(19.6)]);
    const older = await resultOf({ ...early.plan, endsEarly: true });
    expect([early, older].map(({ findings }) => findings[0]?.site)).toEqual(['not linearizable', 'not linearizable']);
    expect(early.virtualUs).toBeLessThan(older.virtualUs - 5e6);
  });

  it('and is made again to its end if that failure is accepted', async () => {
    const { early, late, resultOf } = await bothRuns(forgetsAt(2_000));
    const behind = (result: typeof early, isAccepted = true) =>
      sparedPlan([], { ...result, isAccepted }, () => result.plan);
    expect((await resultOf(behind(early)!)).traceHash).toBe(late.traceHash);
    expect([behind(late), behind(early, false)]).toEqual([undefined, undefined]);
  });
});

it('a run that passes keeps its hash, also where reads show writes that are not answered yet', async () => {
  for (const faults of [[], [quietAt(3), quietAt(9)]]) {
    const { early, late } = await bothRuns({ isLate: ({ node }) => node === 'n1' }, faults);
    expect(early.verdict).toBe('passed');
    expect({ ...early, plan: null }).toEqual({ ...late, plan: null });
  }
});

it.each([
  { kind: 'key-value' },
  { kind: 'log' },
  { kind: 'set' },
  { kind: 'lock', leaseMs: LEASE_MS },
  { kind: 'transactions', isolation: 'strict-serializable' },
] as const)('the history of a correct store with %j is right at every moment', async (workload) => {
  const system = await systemOf(storeSystem(workload));
  const { result, subject } = await runOn(system, strategyOf('swarm', { system })(1), { recording: false });
  const { history, workload: given } = clusterOf(subject.world).clients!;
  const prefixes = history.slice(0, 120).map(({ callUs }) => historyBefore(history, callUs + 1));
  expect(result.verdict).toBe('passed');
  expect(prefixes.filter((each) => each.filter(({ outcome }) => outcome === 'unknown').length > 1)).not.toEqual([]);
  expect(prefixes.flatMap((each) => checkData(given, each) ?? [])).toEqual([]);
});
