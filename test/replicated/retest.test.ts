import { afterEach, describe, expect, it, vi } from 'vitest';
import { Accepted } from '../../src/campaign/known-failures/accepted.ts';
import { withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { AddedHits } from '../../src/campaign/reduce/retest/added-hits.ts';
import { Experiments } from '../../src/campaign/reduce/retest/experiments.ts';
import { measure } from '../../src/campaign/reduce/retest/measure.ts';
import { movedSites } from '../../src/campaign/reduce/retest/moved-sites.ts';
import { repeated } from '../../src/campaign/reduce/retest/repetition.ts';
import { retest, retestText } from '../../src/campaign/reduce/retest/retest.ts';
import { isVariationOf, rewritesOf, variationOf } from '../../src/campaign/reduce/retest/variations.ts';
import { Runner } from '../../src/campaign/reduce/runner.ts';
import { shrink } from '../../src/campaign/reduce/shrink/shrink.ts';
import type { RunPlanFunction } from '../../src/campaign/workers/worker-protocol.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { register } from '../../src/engine/systems/known.ts';
import { EVERYBODY, following } from '../../src/faults/script.ts';
import { defineProtocol, type Host } from '../../src/library/firedrill.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { isUnderFunctionsOf } from '../../src/plan/site-words.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { fakeClock } from '../support/fake-clock.ts';
import { oneByOne } from '../support/one-by-one.ts';
import { samplePlan } from '../support/sample-plan.ts';
import { adapter, keyValue, REFUSED, serverOf, storeSystem } from './stores.ts';

/** Whether the store forgets its data after these restarts. */
type Bug = (restarted: readonly number[], firstLeader: number) => boolean;

const sought = { property: 'INV-WORKLOAD' };

afterEach(() => {
  vi.restoreAllMocks();
  register();
});

/** Three nodes in front of one store. The seed chooses the first leader, and the next node takes over when that restarts. */
async function clusterWith(bug: Bug) {
  let store = keyValue();
  let restarted: number[] = [];
  let firstLeader = 0;
  const node = (host: Host) => {
    if (host.incarnation > 1) restarted.push(host.id);
    else if (host.id === 0) {
      restarted = [];
      firstLeader = Math.floor(Math.random() * 3);
    }
    if (restarted.length === 0 || bug(restarted, firstLeader)) store = keyValue();
    const leads = () => host.id === (firstLeader + Number(restarted.includes(firstLeader))) % 3;
    // A node's state is read only after one of its events.
    const onTimer = () => host.setTimer(0, 200_000, 200_000, 0);
    onTimer();
    return { ...serverOf(host, (input) => store(input)), onTimer, leads };
  };
  const system = await systemOf(
    defineProtocol({
      services: { n1: node, n2: node, n3: node },
      workload: { kind: 'key-value', cas: false, adapter, timeoutMs: 300 },
      state: (machine) => ({ role: (machine as ReturnType<typeof node>).leads() ? 'leader' : 'follower' }),
      faults: ['host.power-loss'],
      durationMs: 3_000,
      finalRestart: false,
    }),
  );
  register();
  register(system);
  const runPlan: RunPlanFunction = (plan, how) => runOn(system, plan, how);
  const planWith = (...faults: FaultPlan[]): RunPlan => ({ ...system.draw(1), settings: {}, faults });
  return { system, runPlan, planWith, ...oneByOne(runPlan) };
}

const restart = (atUs: number, target: FaultPlan['target'] = { kind: 'hosts', hosts: [1] }): FaultPlan => ({
  label: `restart-${atUs}`,
  kind: 'host.power-loss',
  trigger: { kind: 'at', atUs },
  target,
  durationUs: 0,
  params: { outageUs: 1_000, bootUs: 1_000 },
});

const variations = (plan: RunPlan): RunPlan[] => [1, 2, 3, 4, 5, 6].map((number) => variationOf(plan, number));
const failedOf = (results: readonly RunResult[]) => results.filter(({ verdict }) => verdict === 'failed');
const LEADER_TWICE: Bug = ([first, second], leader) => first === leader && second === leader;
const BUDGET = { runsMax: 20 };

describe('a plan is tied to roles', () => {
  it.each<[string, Bug]>([
    ['aimed at the leader', LEADER_TWICE],
    ['aimed at a follower', ([first, second], leader) => first !== leader && second === first],
    ['with its faults repeated on each node', (restarted) => new Set(restarted).size === 3],
  ])('so that all variations fail %s', async (words, bug) => {
    const { execute, planWith } = await clusterWith(bug);
    const plan = planWith(restart(1_100_000), restart(2_100_000));
    const rewrite = rewritesOf(plan, true).find((each) => each.words === words)!;
    expect(failedOf(await execute(variations(plan))).length).toBeLessThan(6);
    expect(failedOf(await execute(variations(rewrite.apply(plan, sought)!)))).toHaveLength(6);
  });

  it('by its measurement, which then shows a fix', async () => {
    const faulty = await clusterWith(LEADER_TWICE);
    const [failed] = failedOf(
      await faulty.execute(variations(faulty.planWith(restart(1_100_000), restart(2_100_000)))),
    );
    const { measurement: measured } = await measure(failed!, sought, faulty);
    expect(measured.plan.faults[0]!.target).toMatchObject({ role: 'primary' });
    const plans = [variationOf(measured.plan, 3), failed!.plan];
    expect(plans.map((plan) => isVariationOf(plan, measured.plan))).toEqual([true, false]);
    const tested = await retest({ plan: failed!.plan, sought, measured }, await clusterWith(() => false));
    expect(retestText(tested)).toMatch(
      /^the failure's faults took effect in 5 runs, and none failed, where 7 of 8 failed before; 1 run with changed faults passed too$/,
    );
  });
});

it('a measurement counts the trial of a plan that fails often enough, and runs no variation twice', async () => {
  const { execute, planWith } = await clusterWith(() => true);
  const [failed] = await execute([planWith(restart(2_100_000))]);
  const made: RunPlan[] = [];
  const counting = (plans: readonly RunPlan[]) => execute(plans).finally(() => made.push(...plans));
  const { measurement } = await measure(failed!, sought, { execute: counting, width: 1 });
  expect([measurement.runs, measurement.failing.length]).toEqual([7, 7]);
  expect(measurement.failing.map((number) => variationOf(measurement.plan, number))).toEqual(made);
});

describe('a measurement ends the work when the faults have long been over', () => {
  async function measuredWith(hasFailed: (result: RunResult) => boolean) {
    const { execute, planWith } = await clusterWith(() => true);
    const [failed] = await execute([{ ...planWith(restart(500_000)), settings: { calmUs: 300_000 } }]);
    const judged = async (plans: readonly RunPlan[]) =>
      (await execute(plans)).map((each) => (hasFailed(each) ? each : { ...each, verdict: 'passed', findings: [] }));
    return { failed: failed!, ...(await measure(failed!, sought, { execute: judged, width: 1 })) };
  }

  it('and its retest also has a variation with all of the work', async () => {
    const { failed, measurement: measured } = await measuredWith(() => true);
    const { execute } = await clusterWith(() => false);
    const made: RunResult[] = [];
    const keeping = async (plans: readonly RunPlan[]) =>
      made.slice(-plans.length, made.push(...(await execute(plans))));
    const tested = await retest({ plan: failed.plan, sought, measured }, { execute: keeping, width: 1 });
    expect(tested.answer).toBe('passes');
    const [own, first, ...later] = made.map(({ virtualUs }) => virtualUs);
    expect(first).toBeLessThan(own! - 1_500_000);
    expect(Math.max(...later)).toBeGreaterThan(own! - 500_000);
  });

  it('unless the failure needs that work', async () => {
    const { failed, measurement } = await measuredWith(({ plan }) => !plan.settings?.['leastWorkMs']);
    expect([measurement.plan, measurement.failing.length]).toEqual([failed.plan, 7]);
  });
});

it('the trial of a plan begins with the variations that the best one has passed, and ends when it cannot win', async () => {
  const { execute, planWith } = await clusterWith(() => true);
  const [failed] = await execute([planWith(restart(2_100_000))]);
  const judged = ({ derived }: RunPlan) =>
    /10000[0-2]/.test(derived!) ? failed! : { ...failed!, verdict: 'passed', findings: [] };
  const said: string[] = [];
  await measure(failed!, sought, { execute: async (plans) => plans.map(judged), width: 1, say: said.push.bind(said) });
  expect(said.slice(0, 2)).toEqual([
    'trying the plan as it is: 3 of 8 variations fail',
    'trying the plan aimed at the leader: 0 of 4 variations fail',
  ]);
});

describe('the fates that shrinking has listed', () => {
  const fate = { kind: 'sector', cause: 'power-loss', host: 1, file: 'log', sector: 0, version: 7, fate: 'written' };
  const listedRun = async ({ planWith, execute }) =>
    (await execute([{ ...planWith(restart(2_100_000)), decisions: [{ ...fate, label: 'restart-2100000' }] }]))[0];

  it('are not in the measured plan, although all its variations fail', async () => {
    const cluster = await clusterWith(() => true);
    const { measurement } = await measure(await listedRun(cluster), sought, cluster);
    expect([measurement.failing.length, measurement.plan.decisions]).toEqual([7, undefined]);
  });

  it('are in no run of the neighbourhood, if a corpus file has them', async () => {
    const cluster = await clusterWith(() => false);
    const { plan } = await listedRun(cluster);
    const hit = { ...restart(0), kind: 'host.power-loss-in-call', params: { site: 'a', state: 'one-lost' } };
    const listed = { ...plan, faults: [...plan.faults, hit] };
    const measured = { sought, plan: listed, trigger: [], runs: 7, failing: [1, 2, 3, 4, 5, 6, 7], sites: {} };
    const experiments = new Experiments({ plan, sought, measured }, { ...cluster, nearby: true });
    const sites = [{ id: 'a', words: 'fsync of log in put', count: 3 }];
    const result = { ...(await listedRun(cluster)), facts: { sites } };
    const made = [];
    for (let [next] = experiments.next(1); next !== undefined; [next] = experiments.next(1)) {
      made.push(next);
      experiments.add(next, result, false);
    }
    const nearby = made.filter((each) => each.nearby !== undefined);
    expect(nearby.filter((each) => each.plan.decisions !== undefined)).toEqual([]);
    expect(new Set(nearby.map((each) => each.nearby.neighbour === undefined))).toEqual(new Set([true, false]));
  });
});

it('the sites of the run without faults are not new, although no failing run has come to them', async () => {
  const { system, planWith, ...runner } = await clusterWith(() => true);
  const sites = [{ id: 'late', words: 'fsync of data in recover', count: 1 }];
  register();
  register({ ...system, firstRun: { ...system.firstRun!, facts: { sites } } });
  const [failed] = await runner.execute([planWith(restart(2_100_000))]);
  expect((await measure(failed!, sought, runner)).measurement.sites).toEqual({ late: sites[0]!.words });
});

it('a correct cluster passes after all rewrites, and each added fault takes effect', async () => {
  const { execute, planWith } = await clusterWith(() => false);
  const given = planWith(restart(1_100_000));
  const plan = rewritesOf(given, true).reduce((last, { apply }) => apply(last, sought) ?? last, given);
  const [result] = await execute([plan]);
  expect([result!.verdict, plan.faults.length, result!.faultsFired.length]).toEqual(['passed', 16, 16]);
});

it('a refused client goes on sooner with the setting retryMs', async () => {
  // The store refuses all operations in the second second.
  const store = (host: Host) => {
    const data = keyValue();
    return serverOf(host, (input) => (Math.floor(performance.now() / 1_000) === 1 ? REFUSED : data(input)));
  };
  const system = await systemOf(storeSystem({ kind: 'key-value' }, '', { services: { store } }));
  const invokedWith = async (retryMs: number) =>
    (await runOn(system, { ...system.draw(1), faults: [], settings: { retryMs } }, { recording: false })).invoked!;
  expect(await invokedWith(5)).toBeGreaterThan(2 * (await invokedWith(0)));
});

it('clients that read back see a refused write before they overwrite it', async () => {
  const store = (host: Host) => {
    const data = keyValue();
    let puts = 0;
    // The tenth put after a restart takes effect, and is reported as not done.
    return serverOf(host, (input) => {
      const output = data(input);
      return host.incarnation > 1 && input.op === 'put' && ++puts === 10 ? REFUSED : output;
    });
  };
  const more = { services: { store }, faults: ['host.power-loss'] };
  const system = await systemOf(storeSystem({ kind: 'key-value', cas: false }, '', more));
  const { execute } = oneByOne((plan, how) => runOn(system, plan, how));
  const plan = { ...system.draw(1), settings: { clients: 1 }, faults: [restart(1_000, EVERYBODY)] };
  const rewritten = rewritesOf(plan, true)
    .find(({ words }) => words.endsWith('read back'))!
    .apply(plan, sought)!;
  const shownBy = async (stem: RunPlan) =>
    (await execute(variations(stem))).filter(({ findings }) => findings[0]?.site === 'rejected write').length;
  expect(await shownBy(plan)).toBeLessThan(6);
  expect(await shownBy(rewritten)).toBe(6);
});

it('a fault is repeated although the one that it follows is not', async () => {
  const { execute, planWith } = await clusterWith(() => false);
  const lasting = { ...restart(1_100_000), purpose: 'lasting' as const };
  const plan = repeated(planWith(lasting, { ...restart(0), trigger: following(lasting.label, 500_000) }), 3, false)!;
  expect((await execute([plan]))[0]!.faultsFired).toHaveLength(4);
});

it.each([[[1]], [[0, 2]], [[0, 1, 2]]])('shrinking leaves the nodes %j, if the failure needs them', async (hosts) => {
  const { runPlan, planWith } = await clusterWith((restarted) => hosts.every((host) => restarted.includes(host)));
  const shrunk = await shrink(planWith(restart(2_100_000, EVERYBODY)), new Runner(runPlan), {
    ...BUDGET,
    hasSlowRuns: true,
  });
  expect(shrunk!.minimal.plan.faults[0]!.target).toEqual(hosts.length === 3 ? EVERYBODY : { kind: 'hosts', hosts });
});

describe('a time limit', () => {
  /** Here each run takes a second, which passes in its middle. */
  async function timed(bug: Bug) {
    const cluster = await clusterWith(bug);
    const endings: string[] = [];
    let nowMs = 0;
    vi.spyOn(Date, 'now').mockImplementation(() => nowMs);
    const runPlan: RunPlanFunction = async (plan, how) => {
      const outcome = await cluster.runPlan(plan, { ...how, pauses: { atUs: [500_000], act: () => (nowMs += 1_000) } });
      endings.push(outcome.result.reason || outcome.result.verdict);
      return outcome;
    };
    return { runPlan, endings, nowMs: () => nowMs, plan: cluster.planWith(restart(2_100_000)) };
  }

  it('ends a retest in the middle of a run, which is then no pass', async () => {
    const { runPlan, endings, plan } = await timed(() => false);
    const tested = await retest({ plan, sought }, { ...oneByOne(runPlan), forMs: 2_500 });
    expect(endings).toEqual(['passed', 'passed', 'out-of-budget']);
    expect([tested.answer, retestText(tested)]).toEqual([
      'unsure',
      expect.stringMatching(/time limit .* 2 of about 30 runs/),
    ]);
  });

  it('leaves a measurement the runs that have ended', async () => {
    const { runPlan, endings, plan } = await timed(() => true);
    const { result } = await runPlan(plan, { recording: false });
    const { measurement } = await measure(result, sought, { ...oneByOne(runPlan), forMs: 6_500 });
    // The first run, three of the trial and two further ones have ended. Each limit has cut off one more.
    expect([measurement.runs, measurement.failing.length, endings.length]).toEqual([5, 5, 8]);
    await expect(measure(result, sought, { ...oneByOne(runPlan), forMs: 500 })).rejects.toThrow('raise --for');
  });

  it('ends shrinking and the checks of an explanation in the middle of a run', async () => {
    const { runPlan, endings, nowMs, plan } = await timed(() => true);
    fakeClock(nowMs);
    const shrunk = await shrink(plan, new Runner(runPlan), { ...BUDGET, untilMs: 2_000, hasSlowRuns: true });
    expect([shrunk!.ended, shrunk!.minimal.plan]).toEqual(['time', plan]);
    await expect(new Runner(runPlan).within({ untilMs: 2_500 }).run(plan, { recording: false })).rejects.toThrow(
      'no time',
    );
    expect(endings).toEqual(['failed', 'out-of-budget', 'out-of-budget']);
  });
});

it.each([
  ['write of log in db.append < put', 'write of log in db.append < trace.Timed < db.put', 'new', true],
  ['write of log in db.append < put', 'write of log.tmp in db.append < put', 'new', true],
  ['write of log in db.append < put', 'write of log in db.append < compact', 'known', false],
  ['write of log in db.append < put', 'write of log in db.rewrite < compact', 'new', false],
  ['write of log in db.append < put', 'fsync of log in db.append < put', 'new', false],
  ['send of under 64 B in flush < main', 'send of under 64 B in flush < turn < main', 'new', true],
  ['send of under 64 B in flush < main', 'send of under 4 KiB in flush < main', 'new', false],
  ['rename of tmp, after the write of tmp', 'rename of tmp, after the fsync of tmp', 'known', true],
  ['rename of tmp, after the write of tmp', 'rename of log, after the write of tmp', 'new', false],
])('whether the %s has become the %s, which is %s: %s', (stored, present, id, hasMoved) => {
  const plan = { faults: [{ ...restart(0), params: { site: 'stored' } }] };
  expect(movedSites(plan, { stored, known: present }, { [id]: present }).has('stored')).toBe(hasMoved);
  expect(movedSites(plan, { stored }, { stored, [id]: present }).size).toBe(0);
});

it.each([
  ['crash at store.go:12', 'unsure'],
  ['crash at replay.go:12', 'unsure'],
  ['crash at accepted.go:12', 'passes'],
])('a rare %s in another function gives the answer %s', async (site, answer) => {
  const { execute, planWith } = await clusterWith(() => false);
  const plan = planWith(restart(1_100_000));
  const [passed] = await execute([plan]);
  const property = 'INV-NO-EXCEPTION';
  const signature = `${property} @ crash at accepted.go`;
  const waiver = { scenario: plan.scenario, signature, function: 'replayLog', reason: 'known' };
  vi.spyOn(Accepted, 'read').mockResolvedValue(new Accepted('', [withSignatureRead(waiver)], '2026-01-01'));
  const findings = [{ property, site, atUs: 0, args: { function: 'replayLog' } }];
  const results = [passed!, { ...passed!, verdict: 'failed', findings } as RunResult, passed!];
  const stored = { plan, sought: { property, site: 'crash at store.go:9', function: 'replay' } };
  const tested = await retest(stored, { execute: async () => results.splice(0, 1), width: 1, runs: 3 });
  expect(tested.answer).toBe(answer);
});

it('an accepted crash point without functions is known by the call before it', () => {
  const crash = 'a crash at the write of log';
  const accepted = `${crash}, after the ftruncate of log`;
  expect(isUnderFunctionsOf(accepted, accepted)).toBe(true);
  expect(isUnderFunctionsOf(crash, accepted)).toBe(true);
  expect(isUnderFunctionsOf(accepted, `${crash}, after the fsync of log`)).toBe(false);
});

it('a retest adds crashes at the new sites of its variations, and not at those that only other faults reach', () => {
  const plan = { ...samplePlan(), variant: 'swarm', faults: [] };
  const passing = (id: string) => ({
    facts: {
      sites: [{ id, words: `fsync of log in ${id}`, count: 1 }],
      passedPoints: [{ point: `${id} power-before`, count: 1 }],
    },
  });
  const added = new AddedHits(plan, sought, { known: 'fsync of log in known' }, 1, () => false);
  for (const id of ['known', 'fix']) added.observe(passing(id) as never, false);
  added.observe(passing('recovery') as never, true);
  expect(added.candidates.map(({ words }) => words)).toEqual(['fsync of log in fix']);
});
