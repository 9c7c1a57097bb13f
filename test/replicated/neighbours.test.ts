import { afterEach, describe, expect, it, vi } from 'vitest';
import { withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import type { TestedCommit } from '../../src/campaign/reduce/bisect/users-step.ts';
import type { StoredFailure } from '../../src/campaign/reduce/retest/experiments.ts';
import type { Sites } from '../../src/campaign/reduce/retest/moved-sites.ts';
import type { Progress } from '../../src/campaign/reduce/retest/progress.ts';
import { retest, retestText } from '../../src/campaign/reduce/retest/retest.ts';
import type { Setting } from '../../src/campaign/reduce/retest/setting.ts';
import { isSameSymptom, soughtFinding, withCircumstance } from '../../src/campaign/reduce/retest/sought.ts';
import { certaintyLines, certaintyOf } from '../../src/cli/bisect/users.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { register } from '../../src/engine/systems/known.ts';
import { readCircumstance } from '../../src/plan/circumstance.ts';
import { isAtSite, type PointFault, pointKey } from '../../src/plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { storeSystem } from './stores.ts';

const CRASH = 'INV-NO-EXCEPTION';
const PUT = 'write of data in put < serve';
const FORMER = { old: PUT, caller: 'write of data in serve', other: 'write of data in compact < timer' };

const WIDE = { nearby: true };

afterEach(() => {
  vi.restoreAllMocks();
  register();
});

/** The property that fails after a kill at this pass of this site, if any. */
type Failure = (site: string, nth: number, plan: RunPlan) => string | false;

/** A crash at the second pass of the site `old`, and a later build that has these sites and passes each 20 times. */
async function retested(
  sites: Sites,
  failure: Failure,
  more: Partial<Setting> = {},
  ofHit: Partial<FaultPlan> = {},
  ofRecovery: Sites = {},
  passesBefore?: number,
) {
  const system = await systemOf(storeSystem({ kind: 'key-value' }, ''));
  register(system);
  const { result: sample } = await runOn(system, { ...system.draw(1), faults: [] }, { recording: false });
  const hit: FaultPlan = {
    label: 'hit',
    kind: 'process.crash-in-call',
    trigger: { kind: 'at', atUs: 0 },
    target: { kind: 'hosts', hosts: [0] },
    durationUs: 0,
    params: { site: 'old', nth: 2, when: 'before' },
    ...ofHit,
  };
  const plan = { ...sample.plan, faults: [hit] };
  const sought = { property: CRASH };
  const rate = { runs: 7, failing: [1, 2, 3, 4, 5, 6, 7] };
  const usage = passesBefore && {
    acknowledged: sample.acknowledged,
    sites: { old: { passes: passesBefore, changes: 1 } },
  };
  const measured = { ...rate, sought, plan, sites: FORMER, trigger: [`${hit.kind} at old`], ...(usage && { usage }) };
  const factsOf = (passed: Sites) => ({
    comparisons: sample.facts!.comparisons,
    sites: Object.entries(passed).map(([id, words]) => ({ id, words, count: 20 })),
    passedPoints: Object.keys(passed).flatMap((id) =>
      (['kill', 'power-lost-1'] as const).map((fault) => ({ point: pointKey(id, fault), count: 20 })),
    ),
  });
  const run = (each: RunPlan): RunResult => {
    const { site, nth } = each.faults.find(isAtSite)?.params ?? {};
    const isHit = `${site}` in sites;
    const property = isHit && failure(`${site}`, Number(nth), each);
    const findings = [{ property, site: 'x', atUs: 0, args: { hookStack: 'commit' } }];
    const failed = property && { verdict: 'failed', property, findings };
    // The sites of the recovery come first, so their misses precede the first run at any other new site.
    const facts = factsOf({ ...(isHit && ofRecovery), ...sites });
    return { ...sample, plan: each, reached: [], facts, faultsFired: isHit ? ['hit'] : [], ...failed } as RunResult;
  };
  const stored: StoredFailure = { plan, sought, measured };
  return retest(stored, { execute: async (plans) => plans.map(run), width: 1, ...more });
}

const crashAt =
  (wanted: string, period: number, pass: number): Failure =>
  (site, nth) =>
    site === wanted && nth % period === pass % period && CRASH;

describe('a retest finds a bug that an edit has kept', () => {
  const split = { a: 'write of data in save_key < put < serve', b: 'write of data in save_count < put < serve' };

  it.each<[string, Sites, Failure]>([
    ['after an added write', FORMER, crashAt('old', 3, 3)],
    ['after five added writes', FORMER, crashAt('old', 7, 7)],
    ['after a removed write', FORMER, crashAt('old', 20, 1)],
    ['in the second of two new functions', split, crashAt('b', 1, 1)],
    ['in a helper, although the old site is still there', { ...FORMER, b: split.b }, crashAt('b', 2, 1)],
    ['in a caller that had a site before', { caller: FORMER.caller }, crashAt('caller', 3, 3)],
    ['after all functions were renamed', { a: 'write of data in store < handle' }, crashAt('a', 2, 2)],
    [
      'in a new site that has no function of the old one',
      { ...FORMER, b: 'write of data in flush < loop' },
      crashAt('b', 1, 1),
    ],
  ])('%s', async (_, sites, failure) => {
    const tested = await retested(sites, failure);
    expect(tested.answer).toBe('fails');
    expect(await retested(sites, failure, { width: 5 })).toMatchObject({ runs: tested.runs, answer: 'fails' });
  });

  it('only in the wider search, if it now needs repeated faults', async () => {
    const failure: Failure = (_site, _nth, { faults }) => faults.length > 3 && CRASH;
    expect((await retested(FORMER, failure)).answer).toBe('passes');
    expect((await retested(FORMER, failure, WIDE)).answer).toBe('fails');
  });

  it('and lets a fix pass, without a hit in unrelated code', async () => {
    const tested = await retested({ ...split, other: FORMER.other }, crashAt('other', 1, 1));
    expect(retestText(tested)).toMatch(
      /^the failure's faults took effect in 3 runs, .* 7 of 7 .* \d+ runs with changed faults passed too/,
    );
  });

  it('and gives up all sites that only the stored hit leads to after six runs, but no other', async () => {
    const ofRecovery = Object.fromEntries([...'wxyz'].map((id) => [id, `write of ${id} in recover`]));
    const sites = { ...FORMER, b: 'write of data in flush < loop' };
    const { runs } = await retested(sites, () => false, WIDE);
    expect(await retested(sites, () => false, WIDE, {}, ofRecovery)).toMatchObject({
      answer: 'passes',
      runs: runs + 6,
    });
    expect((await retested(sites, crashAt('b', 20, 3), WIDE, {}, ofRecovery)).answer).toBe('fails');
  });

  it('or names the site for which its runs were too few', async () => {
    const tested = await retested(split, crashAt('b', 20, 3), { runs: 6 });
    expect([tested.answer, tested.runs]).toEqual(['unsure', 6]);
    expect(retestText(tested)).toContain('too few runs passed at the write of data in save_');
  });
});

describe('after a new release with many new file calls', () => {
  const added = Array.from({ length: 40 }, (_, at) => [`new-${at}`, `write of index in step${at} < loop`]);
  const sites = { old: PUT, ...Object.fromEntries(added) };

  it('a fix is proved in twelve runs, and the answer says what is left', async () => {
    const tested = await retested(sites, () => false);
    expect(tested).toMatchObject({ answer: 'passes', runs: 12 });
    expect(retestText(tested)).toMatch(/corpus run --nearby would add 159 runs at further places$/);
    expect(await retested(sites, () => false, { width: 5 })).toMatchObject({ answer: 'passes', runs: 12 });
  });

  it('a bug that has stayed in its function still fails', async () => {
    expect((await retested(sites, crashAt('old', 8, 8))).answer).toBe('fails');
  });

  it('a run without faults spares the many runs of a crash point, unless its site is passed more often now', async () => {
    const params = { site: 'old', nth: 2, when: 'before', state: 'one-lost', change: 2 };
    const comparedWith = (passesBefore: number, failure: Failure) =>
      retested(sites, failure, {}, { kind: 'host.power-loss-in-call', params }, {}, passesBefore);
    const kept = await comparedWith(20, () => false);
    expect([kept.answer, kept.runs]).toEqual(['passes', 12]);
    expect(retestText(kept)).toContain('1 more compared the file calls without faults;');
    expect((await comparedWith(17, crashAt('old', 8, 8))).answer).toBe('fails');
  });

  it('the wider search finds one that has moved to other code', async () => {
    expect((await retested(sites, crashAt('new-30', 1, 1), WIDE)).answer).toBe('fails');
  });

  it('a limit on the wider search is reported, and one on the first answer leaves no pass', async () => {
    const limited = await retested(sites, () => false, { ...WIDE, runs: 20 });
    expect([limited.answer, retestText(limited)]).toEqual(['passes', expect.stringContaining('has left out')]);
    expect((await retested(sites, () => false, { ...WIDE, runs: 4 })).answer).toBe('unsure');
  });

  it.each([
    [6, 'unsure'],
    [30, 'passes'],
  ])('the end of the time after %i runs of the wider search gives the answer %s', async (runs, answer) => {
    let made = 0;
    vi.spyOn(Date, 'now').mockImplementation(() => made);
    const counting: Failure = () => ++made < 0 && CRASH;
    const tested = await retested(sites, counting, { ...WIDE, forMs: runs });
    expect([tested.answer, tested.runs]).toEqual([answer, runs]);
  });
});

describe('a sync that an edit has added', () => {
  const sites = { old: PUT, sync: 'fsync of data in serve' };
  const afterWrite = { kind: 'host.power-loss-in-call', params: { site: 'old', when: 'after', state: 'all-lost' } };
  const BOTH = ['host.power-loss-in-call before sync', 'process.crash-in-call before sync'];
  const ALLOWED: PointFault[] = ['kill', 'power-before'];

  /** Gives the answer, and the hits that were tried. The bug needs a power loss before the second pass of the sync. */
  async function tried(
    hasBug: boolean,
    allowed: PointFault[],
    stored: Partial<FaultPlan>[] = [],
    more = {},
    isPassed = (_variation: number) => true,
  ) {
    const system = await systemOf(storeSystem({ kind: 'key-value' }, ''));
    register(system);
    const { result: sample } = await runOn(system, { ...system.draw(1), faults: [] }, { recording: false });
    const common = { label: 'hit', trigger: { kind: 'at', atUs: 0 }, target: { kind: 'hosts', hosts: [0] } };
    const plan = { ...sample.plan, faults: stored.map((fault) => ({ ...common, ...fault }) as FaultPlan) };
    const sought = { property: CRASH };
    const measured = { runs: 7, failing: [1, 2, 3, 4, 5, 6, 7], sought, plan, sites: FORMER, trigger: [] };
    const facts = {
      sites: Object.entries(sites).map(([id, words]) => ({ id, words, count: 20 })),
      passedPoints: Object.keys(sites).flatMap((id) => allowed.map((by) => ({ point: pointKey(id, by), count: 20 }))),
    };
    const hits = new Set<string>();
    const run = (each: RunPlan): RunResult => {
      const own = each.faults.filter(isAtSite).map(({ kind, params: at }) => `${kind} ${at.when} ${at.site} ${at.nth}`);
      for (const hit of own) hits.add(hit.replace(/ \d+$/, ''));
      const findings = [{ property: CRASH, site: 'x', atUs: 0, args: {} }];
      const fails = hasBug && own.includes('host.power-loss-in-call before sync 2');
      const failed = fails && { verdict: 'failed', property: CRASH, findings };
      const faultsFired = each.faults.map(({ label }) => label);
      const number = Number(each.derived?.replace('variation-', '') ?? 0);
      const seen = own.length > stored.length || isPassed(number) ? facts : {};
      return {
        ...sample,
        plan: each,
        reached: [],
        facts: { comparisons: sample.facts!.comparisons, ...seen },
        faultsFired,
        ...failed,
      } as RunResult;
    };
    const runner = { execute: async (plans: readonly RunPlan[]) => plans.map(run), width: 1, ...more };
    return [(await retest({ plan, sought, measured }, runner)).answer, ...hits];
  }

  it('gets a power loss before it, whatever faults the plan has', async () => {
    expect(await tried(true, ALLOWED)).toEqual(['fails', BOTH[0]]);
    expect((await tried(true, ALLOWED, [afterWrite]))[0]).toBe('fails');
    expect(await tried(false, ALLOWED)).toEqual(['passes', ...BOTH]);
  });

  it('gets no further ones if far fewer variations pass it than have failed', async () => {
    const runsOf = async (isPassed: (variation: number) => boolean) => {
      const progress: Progress[] = [];
      await tried(false, ALLOWED, [], { ...WIDE, onProgress: progress.push.bind(progress) }, isPassed);
      return progress.at(-1)!.runs;
    };
    expect(await runsOf((variation) => variation === 2)).toBeLessThan(await runsOf(() => true));
    expect((await tried(true, ALLOWED, [], {}, (variation) => variation !== 2))[0]).toBe('fails');
  });

  it('makes the retest correct the number of runs that it has announced', async () => {
    const [said, progress]: [string[], Progress[]] = [[], []];
    await tried(false, ALLOWED, [], { say: said.push.bind(said), onProgress: progress.push.bind(progress) });
    const announced = said.map((text) => Number(/needs about (\d+) runs/.exec(text)![1]));
    expect(announced[0]).toBeLessThan(progress.at(-1)!.runs);
    expect(announced.slice(1)).toEqual([progress.at(-1)!.runs]);
  });

  it('gets only the faults that the config allows', async () => {
    expect(await tried(true, ['kill'])).toEqual(['passes', 'process.crash-in-call before sync']);
    expect(await tried(true, [])).toEqual(['passes']);
  });

  it('prevents a pass if the runs are too few to try it', async () => {
    expect((await tried(false, ALLOWED, [], { runs: 5 }))[0]).toBe('unsure');
  });
});

it.each([
  [['process.pause', 'net.partition'], {}, 'none'],
  [['net.partition', 'process.crash'], {}, undefined],
  [['host.power-loss'], {}, undefined],
  [['unknown.kind'], {}, undefined],
  [[], {}, undefined],
  [['net.partition'], { hasLastRestart: true }, undefined],
])('a crash after the faults %j and %j is known to need the restart %s', async (kinds, facts, restart) => {
  const system = await systemOf(storeSystem({ kind: 'key-value' }, ''));
  register(system);
  const failed = { plan: system.draw(1), facts, reached: kinds.map((kind) => [`fault:${kind}`, 1]) } as RunResult;
  expect(readCircumstance(withCircumstance({ property: CRASH }, [failed]).circumstance)?.restart).toBe(restart);
  expect(withCircumstance({ property: 'INV-WORKLOAD' }, [failed]).circumstance).toBeUndefined();
});

it.each([
  ['lost', 'lost', 'across a power loss', 'the same'],
  ['lost', 'lost', 'without a restart', 'related'],
  ['lost', 'replicas differ', 'across a restart', 'related'],
  ['lost', 'duplicated', 'across a restart', 'another'],
  ['lost', 'reordered', 'across a restart', 'another'],
  ['replicas differ', 'invented in a dump', 'across a restart', 'another'],
  ['duplicated', 'lost', 'across a restart', 'another'],
  ['duplicated', 'duplicated', 'across a restart', 'the same'],
])('beside a stored %s across a restart, %s %s is %s', (stored, site, circumstance, expected) => {
  const property = 'INV-WORKLOAD';
  const sought = { property, site: stored, circumstance: 'across a restart' };
  const result = { verdict: 'failed', findings: [{ property, site, atUs: 0, args: { circumstance } }] } as RunResult;
  const ofFound = isSameSymptom(result, sought) ? 'the same' : 'related';
  expect(soughtFinding(result, sought) ? ofFound : 'another').toBe(expected);
});

describe('another failure', () => {
  const breachAt =
    (pass: number): Failure =>
    (_, nth) =>
      nth === pass && 'INV-ALWAYS';
  const rareBreach: Failure = (_site, _nth, { derived }) => derived === 'variation-3' && 'INV-ALWAYS';

  it('prevents a pass, whatever its property', async () => {
    const tested = await retested(FORMER, rareBreach);
    expect([tested.answer, retestText(tested)]).toEqual(['unsure', expect.stringContaining('which is not accepted')]);
  });

  it('does not if it is accepted, unless it ends every run at some pass', async () => {
    const { id } = await systemOf(storeSystem({ kind: 'key-value' }, ''));
    const acceptedFailures = [
      withSignatureRead({ scenario: `${id}-swarm`, signature: 'INV-ALWAYS @ x', stack: 'commit', reason: 'known' }),
    ];
    expect((await retested(FORMER, rareBreach, { acceptedFailures })).answer).toBe('passes');
    const bySymptom = acceptedFailures.map(({ stack: _, ...rest }) => rest);
    expect((await retested(FORMER, rareBreach, { acceptedFailures: bySymptom })).answer).toBe('unsure');
    expect(await retested(FORMER, breachAt(3), { acceptedFailures })).toMatchObject({
      answer: 'unsure',
      unchecked: PUT,
    });
  });
});

it('bisect is not sure of a good commit whose retest was inconclusive', () => {
  const bad: TestedCommit = {
    commit: 'b',
    outcome: 'fails',
    runs: 7,
    passed: 0,
    failing: [1, 2, 3, 4, 5],
    signature: '',
  };
  const good: TestedCommit = { ...bad, commit: 'g', outcome: 'passes', passed: 20, failing: [] };
  expect(certaintyOf([bad, good]).isSure).toBe(true);
  const doubted = certaintyOf([bad, { ...good, doubt: 'inconclusive: why' }]);
  expect(doubted.isSure).toBe(false);
  expect(certaintyLines(doubted)).toContain('g was taken as good, but its retest is inconclusive: why.');
});

it.each([1, 3, 8])('a retest finds a bug whose lost change has moved from place 2 to place %i', async (place) => {
  const params = { site: 'old', nth: 2, when: 'before', state: 'one-lost', change: 2 };
  const failure: Failure = (_site, nth, { faults }) =>
    nth === 2 && faults.find(isAtSite).params.change === place && CRASH;
  const result = await retested(FORMER, failure, {}, { kind: 'host.power-loss-in-call', params });
  expect(retestText(result)).toContain('it still fails');
});

it('a retest finds such a bug although it passes the first run at its new place', async () => {
  const params = { site: 'old', nth: 2, when: 'before', state: 'one-lost', change: 2 };
  let runs = 0;
  const failure: Failure = (_site, _nth, { faults }) =>
    faults.find(isAtSite).params.change === 8 && ++runs > 1 && CRASH;
  expect((await retested(FORMER, failure, {}, { kind: 'host.power-loss-in-call', params })).answer).toBe('fails');
});
