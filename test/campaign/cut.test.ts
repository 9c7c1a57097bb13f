/** Which plans a cut tries, on runs that a function stands in for. */

import { afterAll, describe, expect, it } from 'vitest';
import { type CutOptions, cut } from '../../src/campaign/reduce/shrink/cut.ts';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
import { EVERYBODY, endOf, next } from '../../src/faults/script.ts';
import { NEXT_EPISODE, QUIET } from '../../src/plan/cluster-episodes.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../src/plan/plan.ts';
import { ROUND } from '../../src/plan/rounds.ts';
import { failedResult, samplePlan } from '../support/sample-plan.ts';

register({ ...systemOf('kimberlite'), id: 'own', hasWorkload: true });
afterAll(() => register());

const AT_ONCE: Trigger = { kind: 'at', atUs: 0 };

function fault(label: string, kind = 'process.crash', trigger: Trigger = AT_ONCE, params = {}): FaultPlan {
  return { label, kind, trigger, target: EVERYBODY, durationUs: 0, params };
}

const labelsOf = ({ faults }: RunPlan): string => faults.map(({ label }) => label).join(' ');
const ROUNDS = [1, 2, 3, 4, 5, 6].map((nth) => fault(`r${nth}`, ROUND));

function failed(faults: FaultPlan[], fired: string, property = 'INV-RECOVERS', more = {}) {
  const plan = samplePlan({ system: 'own', variant: 'swarm', faults, ...more });
  return failedResult([property], { plan, faultsFired: fired.split(' ') });
}

/** All plans that are tried if none has the failure. */
async function tried(run: ReturnType<typeof failed>, options?: CutOptions): Promise<RunPlan[]> {
  const plans: RunPlan[] = [];
  expect(await cut(run, async (plan) => void plans.push(plan), options)).toBe(run);
  return plans;
}

describe('of rounds', () => {
  const inFourth = failed(ROUNDS, 'r1/1 r1 r2/1 r2 r3/1 r3 r4/1 r4');

  it.each([
    [{}, ['r4', 'r3 r4', 'r1 r2 r3 r4']],
    [{ isOnlyForFailure: true }, ['r4', 'r3 r4']],
    [{ named: ['r3'], isOnlyForFailure: true }, ['r3', 'r2 r3', 'r1 r2 r3']],
    [{ named: ['r2', 'r4'] }, ['r4', 'r2 r3 r4', 'r1 r2 r3 r4']],
    [{ named: ['r6', 'of-another-plan'], isOnlyForFailure: true }, ['r4', 'r3 r4']],
  ])('a cut with %j tries %j', async (options, plans) => {
    expect((await tried(inFourth, options)).map(labelsOf)).toEqual(plans);
  });

  it('the first cut that fails is the result', async () => {
    const trial = async (plan: RunPlan) => (plan.faults.length > 1 ? { ...inFourth, plan } : undefined);
    expect(labelsOf((await cut(inFourth, trial)).plan)).toBe('r3 r4');
  });

  it('each keeps its sleepers and the hits of its time, and the faults of the whole run', async () => {
    const hit = (label: string) => fault(label, 'process.crash-in-call', AT_ONCE, { site: 'x' });
    const faults = [fault('s1'), ROUNDS[0], fault('s2'), ROUNDS[1], hit('h1'), hit('h2'), fault('lossy')];
    expect(labelsOf((await tried(failed(faults, 'lossy r1 s1 h1 r2 s2 h2')))[0])).toBe('s2 r2 h2 lossy');
  });
});

it('a script keeps the quiet stretches around it, and begins at once', async () => {
  const faults = [
    fault('q1', QUIET),
    fault('a', 'net.partition', endOf('q1')),
    fault('q2', QUIET, next('votes', 'a')),
    fault('b', 'net.partition', endOf('q2', 7)),
    fault('q3', QUIET, endOf('b')),
  ];
  const plans = await tried(failed(faults, 'q1 a q2 b q3'));
  expect(plans.map((plan) => plan.faults)).toEqual([[fault('q2', QUIET), faults[3], faults[4]]]);
});

it('the last cut of a script keeps its beginning as it was, and so has the same run', async () => {
  const faults = [fault('q0', QUIET, next('write', 'none'))];
  for (const nth of [1, 2, 3, 4])
    faults.push(fault(`f${nth}`, 'net.partition', endOf(`q${nth - 1}`)), fault(`q${nth}`, QUIET, endOf(`f${nth}`)));
  const plans = await tried(failed(faults, 'q0 f1 q1 f2 q2 f3'));
  expect(plans.at(-1)!.faults).toEqual(faults.slice(0, 7));
});

it('an episode no longer waits for its beginning', async () => {
  const write = { kind: 'on', mark: 'write', nth: 1, host: -1, delayUs: 0 } as const;
  const episode = (nth: number) => [
    fault(`e${nth}`, NEXT_EPISODE),
    fault(`f${nth}`, 'process.crash', { ...write, after: `e${nth}` }),
  ];
  const faults = [fault('f1'), ...episode(2), ...episode(3), fault('lossy')];
  const last = await tried(failed(faults, 'f1 e2 f2 e3 f3'));
  expect(last.map(labelsOf)).toEqual(['f3 lossy', 'f2 e3 f3 lossy']);
  expect(last[1].faults.slice(0, 3).map(({ trigger }) => trigger)).toEqual([write, AT_ONCE, faults[4].trigger]);
  expect((await tried(failed(faults, 'f1 e2 f2'))).map(labelsOf)).toEqual(['f2 lossy', 'f1 e2 f2 lossy']);
});

it('a stored plan that checks its history late is first made to end early, which shows the round', async () => {
  const late = failed(ROUNDS, 'r1 r2 r3 r4 r5 r6', 'INV-WORKLOAD');
  const short = await cut(late, async (plan) => ({ ...late, plan, faultsFired: ['r1', 'r2'] }));
  expect([labelsOf(short.plan), short.plan.endsEarly]).toEqual(['r2', true]);
});

it('a plan of one part, and a scenario, get no run', async () => {
  expect(await tried(failed([fault('a'), fault('b')], 'a b'))).toEqual([]);
  expect(await tried(failed(ROUNDS, 'r1 r2', 'INV-WORKLOAD', { variant: 'safe' }))).toEqual([]);
});
