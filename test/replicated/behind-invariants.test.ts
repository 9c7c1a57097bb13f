import { afterAll, expect, it } from 'vitest';
import {
  type AcceptedFailure,
  narrowSignatureOf,
  withSignatureRead,
} from '../../src/campaign/known-failures/failure-key.ts';
import { endedRun, settle } from '../../src/campaign/settle/settle.ts';
import type { PoolRun } from '../../src/campaign/workers/pool.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { Lesson } from '../../src/engine/deriver.ts';
import { register } from '../../src/engine/systems/known.ts';
import { outcomeOf } from '../../src/plan/outcome.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { stream } from '../../src/sim/random.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Moment, sketched } from './members-store.ts';

afterAll(() => register());

const TERM = 'term never falls';
const COMMIT = 'commit_number never falls';

/** A term falls after 10 s, and a commit number after 11 s. With `isHarmful`, reads invent a value from 12 s on. */
async function fallingStore(isHarmful: boolean) {
  const dip = ({ node, upMs }: Moment, atMs: number) => (node === 'n3' && upMs > atMs && upMs < atMs + 500 ? 1 : 2);
  const system = await systemOf(
    sketched({
      state: (now) => ({ term: dip(now, 10_000), commit_number: dip(now, 11_000) }),
      answer: ({ op, from }, { upMs }) =>
        isHarmful && op === 'read' && upMs > 12_000 ? [{ offset: from + 1_000, value: 'junk' }] : undefined,
      more: { faults: ['net.partition'], finalRestart: false, properties: { 'positions move': false } },
    }),
  );
  register(system);
  const trigger = { kind: 'at', atUs: 13e6 } as const;
  const cut = { label: 'cut', kind: 'net.partition', trigger, target: { kind: 'hosts', hosts: [1] }, durationUs: 1e5 };
  const plan = {
    ...system.draw(1),
    faults: [{ ...cut, params: {} }],
    faultPhaseUs: 25e6,
    settings: { calmUs: 14e6 },
  } as RunPlan;
  return { system, plan, run: async (each: RunPlan) => (await runOn(system, each, { recording: false })).result };
}

/** For each run that is made for the plan: its failed checks, and whether it is listed as a failure. */
async function settledWith(accepted: readonly string[], isHarmful: boolean) {
  const { plan, run } = await fallingStore(isHarmful);
  const acceptedFailures = accepted.map(
    (site): AcceptedFailure =>
      withSignatureRead({ scenario: plan.scenario, signature: `INV-ALWAYS @ ${site}`, reason: 'known' }),
  );
  const settled = await settle(plan, {
    acceptedFailures,
    sparedName: 'spared-1',
    run: async (each) => ({ result: await run(each) }) as PoolRun,
    confirm: async () => null,
  });
  for (const { result } of settled) expect(readPlan(result.plan).kind).toBe('plan');
  return settled.map((each) => [each.result.findings.map(({ site }) => site), outcomeOf(endedRun(each)) === 'failed']);
}

it('a run ends at a broken invariant that is not accepted', async () => {
  expect(await settledWith([], true)).toEqual([[[TERM], true]]);
  expect((await settledWith([TERM], true)).at(-1)).toEqual([[COMMIT, TERM], true]);
});

it('the harm behind accepted invariants is a failure of its own', async () => {
  expect(await settledWith([TERM, COMMIT], true)).toEqual([
    [[TERM], false],
    [[COMMIT, TERM], false],
    [['invented', TERM, COMMIT], true],
  ]);
});

it('without harm, the run behind them still fails in the accepted ways', async () => {
  expect((await settledWith([TERM, COMMIT], false)).at(-1)).toEqual([[TERM, COMMIT], false]);
});

it('derived runs go on behind an invariant that has been broken twice, and leave nothing out for it', async () => {
  const { system, plan, run } = await fallingStore(false);
  const around = system.derivers!().find(({ amend }) => amend !== undefined)!;
  const result = await run(plan);
  const lesson: Lesson = {
    ...result,
    signature: narrowSignatureOf(result),
    site: result.findings[0]!.site,
    derived: undefined,
    cost: 1,
    plan: () => plan,
  };
  around.learn!(lesson);
  expect(around.amend!(plan, stream(1, 'test'))).toEqual(plan);
  around.learn!(lesson);
  const amended = around.amend!(plan, stream(1, 'test'));
  expect(amended.avoids).toBeUndefined();
  expect(narrowSignatureOf(await run(amended))).toBe(`INV-ALWAYS @ ${COMMIT}`);
});
