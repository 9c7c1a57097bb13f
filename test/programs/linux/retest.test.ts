import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { measure } from '../../../src/campaign/reduce/retest/measure.ts';
import { retest, retestText } from '../../../src/campaign/reduce/retest/retest.ts';
import { rewritesOf, variationOf } from '../../../src/campaign/reduce/retest/variations.ts';
import { costLine } from '../../../src/cli/corpus/corpus.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { register } from '../../../src/engine/systems/known.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { isAtSite, pointsOf } from '../../../src/plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../src/plan/plan.ts';
import type { RunResult } from '../../../src/plan/result.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { oneByOne } from '../../support/one-by-one.ts';
import { REPETITION } from '../../support/sweep.ts';
import { projectOf } from './code/kit.ts';
import { compiled } from './kit.ts';
import { kvStore } from './kv-store.ts';

const root = compiled({
  adapter: ['kv-adapter.c'],
  faulty: ['-DSKIPS=4', 'kv.c'],
  edited: ['-DSKIPS=4', '-DLOG', 'kv.c'],
  fixed: ['-DSKIPS=0', 'kv.c'],
  stripped: ['-DSKIPS=8', '-s', 'kv.c'],
  strippedFix: ['-DSKIPS=0', '-s', 'kv.c'],
  renamed: ['-DSKIPS=0', '-DNAME="1.table"', 'kv.c'],
});
const sought = { property: 'INV-WORKLOAD' };

afterAll(() => register());

async function buildOf(binary: string) {
  const system = await systemOf(defineSystem(kvStore(root, binary)));
  register();
  register(system);
  const firstRun = async (isWanted: (result: RunResult) => boolean): Promise<RunResult> => {
    for (let seed = 1; seed < 60; seed++) {
      const { result } = await runSeed(system, seed, false);
      if (isWanted(result)) return result;
    }
    throw new Error('no seed gives such a run');
  };
  return { ...oneByOne((plan, how) => runOn(system, plan, how)), firstRun };
}

it('a measured failure outlasts an edit, and is gone after its fix', { timeout: 300_000 }, async () => {
  const faulty = await buildOf('faulty');
  // Twelve runs can rule out only a failure that comes often, so the plan cuts the power right after an answer.
  const first = await faulty.firstRun(() => true);
  const cut: FaultPlan = {
    label: 'cut',
    kind: 'host.power-loss',
    trigger: { kind: 'on', mark: 'write-acknowledged', nth: 3, host: -1, delayUs: 0 },
    target: { kind: 'hosts', hosts: [0] },
    durationUs: 0,
    params: {},
  };
  const plans = Array.from({ length: 8 }, (_, at) => ({ ...first.plan, seed: at + 1, faults: [cut] }));
  const failed = (await faulty.execute(plans)).find(({ verdict }) => verdict === 'failed')!;
  const { measurement: measured } = await measure(failed, sought, { ...faulty, runs: 4 });
  const stored = { plan: failed.plan, sought, measured };
  expect((await retest(stored, await buildOf('edited'))).answer).toBe('fails');
  const fixed = await buildOf('fixed');
  expect(retestText(await retest(stored, { ...fixed, runs: 12 }))).toMatch(
    /^the failure's faults took effect in \d+ runs, and none failed, where \d of 4 failed before(;.* passed too)?(; \d+ more missed the faults)?(; corpus run --nearby .*)?$/,
  );
  const tooRare = { ...stored, measured: { ...measured, runs: 20, failing: [1] } };
  expect((await retest(tooRare, { ...fixed, runs: 2 })).answer).toBe('unsure');
});

it('a build that lacks the site of a crash is not called fixed', async () => {
  const fixed = await buildOf('fixed');
  const { plan } = await fixed.firstRun((result) => result.plan.faults.some(isAtSite));
  expect((await retest({ plan, sought }, { ...fixed, runs: 1 })).passed).toBe(1);
  expect((await retest({ plan, sought }, { ...(await buildOf('renamed')), runs: 3 })).answer).toBe('not-reached');
});

it('a site without functions is found again after a fix that adds a sync', REPETITION, async () => {
  const faulty = await buildOf('stripped');
  const first = await faulty.firstRun(() => true);
  const [site] = [...pointsOf(first).sites].find(([, words]) => words === 'write of *.log, after the write of *.log')!;
  const hit: FaultPlan = {
    label: 'hit',
    kind: 'host.power-loss-in-call',
    trigger: { kind: 'at', atUs: 0 },
    target: { kind: 'hosts', hosts: [0] },
    durationUs: 0,
    params: { site, when: 'after', state: 'all-lost' },
  };
  const plan = { ...first.plan, faults: [hit] };
  const [failed] = await faulty.execute([plan]);
  const { measurement: measured } = await measure(failed!, sought, { ...faulty, runs: 3 });
  const tested = await retest(
    { plan, sought, measured },
    { ...(await buildOf('strippedFix')), runs: 24, mayExceedRuns: true },
  );
  expect([tested.answer, tested.movedTo], retestText(tested)).toEqual([
    'passes',
    ['write of *.log, after the fsync of *.log'],
  ]);
});

it('each rewrite gives a plan that a correct store passes, and the added faults take effect', REPETITION, async () => {
  const fixed = await buildOf('fixed');
  const found = await fixed.firstRun(({ plan }) => plan.faults.filter(isAtSite).length > 1);
  let plan: RunPlan = { ...found.plan, faults: found.plan.faults.filter(isAtSite).slice(0, 1) };
  for (const { apply, words } of rewritesOf(plan, true).slice(0, -1)) {
    const rewritten = apply(plan, { ...sought, circumstance: 'across a power loss' });
    if (rewritten === undefined) continue;
    plan = rewritten;
    const [result] = await fixed.execute([variationOf(plan, 1)]);
    expect([result!.verdict, result!.faultsFired.length], words).toEqual(['passed', plan.faults.length]);
  }
  expect(plan.faults).toHaveLength(8);
});

it('replay, corpus run and the gate give the same answers', { ...REPETITION, timeout: 900_000 }, async () => {
  const { plan } = await (await buildOf('faulty')).firstRun(({ verdict }) => verdict === 'failed');
  const folder = projectOf(kvStore(root, 'kv'), { 'firedrill.gate.yaml': 'version: 1\nname: x\nrandom: {seeds: 1}\n' });
  const install = (binary: string) => copyFileSync(join(root, binary), join(root, 'kv'));
  const run = (line: string) => firedrillIn(folder, ...line.split(' '));
  install('faulty');
  expect(run(`run kv-swarm --seed ${plan.seed} --bundle --jobs 1`).code).toBe(1);
  const bundle = `reports/runs/${readdirSync(join(folder, 'reports/runs'))[0]}`;
  install('fixed');
  const advice = (step: number) => expect.stringContaining(`${step}. npx firedrill corpus add ${bundle} --note`);
  expect(run(`replay ${bundle} --runs 2`)).toMatchObject({ code: 2, out: advice(1) });
  // Without the old programs, the user must first go back to the build with the bug.
  rmSync(join(folder, 'reports/runs/pack'), { recursive: true });
  expect(run(`replay ${bundle} --runs 2`)).toMatchObject({ code: 2, out: advice(2) });
  expect(run(`corpus add ${bundle} --note early --runs 1 --jobs 1`).code).toBe(0);
  install('faulty');
  expect(run(`corpus add ${bundle} --note unsynced --runs 4 --jobs 1`).out).toMatch(/\d of 4 variations fail/);
  expect(readdirSync(join(folder, 'corpus'))).toHaveLength(1);
  const commands = [`replay ${bundle}`, 'corpus run --jobs 1', 'gate --commit a --jobs 1 --verbose'];
  install('edited');
  for (const command of commands)
    expect(run(command), command).toMatchObject({ code: 1, out: expect.stringMatching(/FAILED|it failed with/) });
  install('fixed');
  for (const command of commands)
    expect(run(command), command).toMatchObject({ code: 0, out: expect.stringContaining('of 4 failed before') });
  expect(run(`corpus add ${bundle} --note late --corpus other --runs 2 --jobs 1`).out).toContain(
    'does not fail in this build',
  );
  const file = join(folder, 'corpus', readdirSync(join(folder, 'corpus'))[0]!);
  writeFileSync(file, readFileSync(file, 'utf8').replace('"runs": 4', '"runs": 0'));
  expect(run('corpus run')).toMatchObject({ code: 64, err: expect.stringContaining('measured.runs') });
});

it('corpus add says how long the retest is', async () => {
  await buildOf('faulty');
  const file = '../../fixtures/released/e9df38d/corpus/inv-workload-not-linearizable-3531eacb.json';
  const frequent = JSON.parse(readFileSync(join(import.meta.dirname, file), 'utf8'));
  const rare = { ...frequent, measured: { ...frequent.measured, runs: 20, failing: [1] } };
  expect(costLine(frequent)).toMatch(/needs about [1-5]?\d runs/);
  expect(costLine(rare)).toMatch(/needs about 1\d\d runs/);
});
