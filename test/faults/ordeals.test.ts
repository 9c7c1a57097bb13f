import { describe, expect, it } from 'vitest';
import { firstVoterCount } from '../../src/cluster/kimberlite/hosts.ts';
import { ordealPlan } from '../../src/cluster/kimberlite/random/ordeals.ts';
import type { Script } from '../../src/cluster/kimberlite/random/script.ts';
import { validateFault } from '../../src/faults/kinds.ts';
import { following, inLine, next, REACHER } from '../../src/faults/script.ts';
import { unrestrictedPlan } from '../../src/faults/unrestricted.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { MS, SECOND } from '../../src/sim/time.ts';
import { at, HEALTHY, run } from './scripted.ts';

describe('ordeals', () => {
  const plans = Array.from({ length: 400 }, (_none, seed) => ordealPlan(seed));

  it('have one to seven voters and up to three standbys', () => {
    expect(new Set(plans.map(({ cluster }) => firstVoterCount(cluster)))).toEqual(new Set([1, 2, 3, 4, 5, 6, 7]));
    expect(new Set(plans.map(({ cluster }) => cluster.standbys?.count ?? 0))).toEqual(new Set([0, 1, 2, 3]));
  });

  it('may begin with a rush, in which clients are evicted, and which is over when the episodes begin', async () => {
    const crowded = plans.filter(({ cluster }) => cluster.clientCount === 4 && cluster.sessionsMax === 3);
    expect(crowded.length).toBeGreaterThan(20);
    const plan = crowded[0]!;
    const faults = plan.faults.filter(({ kind }) => kind === 'load.write' || kind === 'net.degrade');
    const marksOf = async (moreUs: number) => {
      const { result } = await runPlan({ ...plan, faults, faultPhaseUs: 10 * SECOND + moreUs }, { recording: false });
      return new Map(result.reached);
    };
    const [short, long] = [await marksOf(0), await marksOf(20 * SECOND)];
    expect(short.get('client-evicted')).toBeGreaterThan(0);
    // The one client that stays awake pauses for 40 ms at least, and nobody takes its session.
    expect(long.get('ack')! - short.get('ack')!).toBeLessThanOrEqual(500);
    expect(long.get('client-evicted')! - short.get('client-evicted')!).toBeLessThan(10);
  });

  it('prove nothing when only their setting has come about', async () => {
    const plan = plans.find(({ faults }) => faults.some(({ kind }) => kind === 'net.degrade'))!;
    const setting = plan.faults.filter(({ purpose }) => purpose === 'setting');
    const late = { ...plan.faults[0]!, trigger: at(500) };
    const { result } = await runPlan({ ...plan, faults: [late, ...setting] }, { recording: false });
    expect([result.verdict, result.faultsFired.length]).toEqual(['inconclusive', setting.length]);
    expect(setting.length).toBeGreaterThan(2);
  });

  it('hold valid faults, also outside the budget', () => {
    expect(
      plans.flatMap((plan) => unrestrictedPlan(plan).faults.flatMap((fault) => validateFault(fault) ?? [])),
    ).toEqual([]);
  });
});

describe('triggers and roles', () => {
  it('say "after X, the next Y", and strike whoever reached it', async () => {
    const { struck } = await run((script) => {
      const crash = script.add('process.crash', at(4), inLine(2), {});
      script.add('process.crash', next('disk-read', crash), REACHER, {});
    });
    expect(struck[1].hosts.join()).toBe(struck[0].hosts.join());
    expect(struck[1]?.atUs).toBeGreaterThan(4 * SECOND + HEALTHY.cluster.restartDelayUs);
  });

  it('find the next in line while nobody leads', async () => {
    const { struck } = await run((script) => {
      script.add('process.crash', following(script.add('process.crash', at(4), inLine(0), {}), MS), inLine(1), {});
    });
    expect(struck[1]).toMatchObject({ atUs: 4 * SECOND + MS, hosts: [1] });
  });
});

it.each(['net.echo', 'net.replay'] as const)('%s brings an old StartView to a restarted process', async (kind) => {
  const refused = async (isSent: boolean): Promise<number> => {
    const { marks } = await run((script) => {
      const crash = script.add('process.crash', at(4), inLine(2), {});
      if (isSent) script.add(kind, next('disk-read', crash), REACHER, { withinUs: 100 });
    });
    return marks.get('unasked-start-view-refused') ?? 0;
  };
  expect(await refused(true)).toBeGreaterThan(await refused(false));
});

it('the others must recover without hosts that died for good, and the site says where they stopped', async () => {
  const { findings } = await run(
    (script) => script.add('host.dead', at(7), { kind: 'hosts', hosts: [0, 1] }, {}),
    { replicaCount: 5 },
    { mutant: 'no-next-view' },
  );
  expect(findings.map(({ site }) => site)).toContain('not-converged:no-view');
});

describe('an operator', () => {
  it('replaces voters and switches the old ones off', async () => {
    const { marks, faultsFired } = await run(
      (script) => {
        script.add('operator.change-members', at(3), inLine(0), { remove: 2, add: 2 });
        script.add('operator.switch-off', at(7), inLine(0), {});
      },
      { replicaCount: 5, spares: 2 },
    );
    expect([marks.get('replica-retired'), faultsFired.length]).toEqual([2, 2]);
  });

  it('shrinks a cluster, and the budget with it', async () => {
    const { faultsSuppressed } = await run((script) => {
      script.add('operator.change-members', at(3), inLine(1), { remove: 2 });
      script.add('disk.lost', at(6), inLine(0), {});
    });
    expect(faultsSuppressed).toEqual(['2-disk.lost']);
  });

  it('promotes a standby to the only voter', async () => {
    const standbys = { count: 2, spare: 0, latencyUsMin: MS, latencyUsMean: MS, dnsTtlUs: SECOND };
    const params = { remove: 3, add: 1, from: 'standbys' };
    const { marks } = await run((script) => script.add('operator.change-members', at(4), inLine(0), params), {
      standbys,
    });
    expect(marks.get('replica-retired')).toBe(3);
  });

  it.each([
    [[0, 1], false],
    [[0, 1, 2], true],
  ])('upgrades hosts %j: the new release is in force: %s', async (hosts, isActive) => {
    const deployment = { platform: 'systemd', releases: [], volume: 'claim', joining: -1 } as const;
    const upgrade = (script: Script) =>
      hosts.map((host) => script.add('operator.upgrade', at(3 + host), { kind: 'hosts', hosts: [host] }, {}));
    expect((await run(upgrade, {}, { deployment })).marks.has('release-activated')).toBe(isActive);
  });

  it('restores a backup, with which the replica has to earn its vote again', async () => {
    const { marks } = await run((script) => {
      script.add('operator.backup', at(4), inLine(1), {});
      script.add('operator.restore', at(6), inLine(2), {});
    });
    expect([marks.get('vote-regained'), marks.has('superblock-lost')]).toEqual([1, false]);
  });
});

it.each([true, false])('a full disk refuses a journal only if that grows: %s', async (sparseJournal) => {
  const workload = { ...HEALTHY.workload, bodyBytesMax: 6_000 };
  const full = (script: Script) => script.add('disk.full', at(3), inLine(1), { greedy: 1 }, SECOND);
  const { marks } = await run(full, { sparseJournal, slotBytes: 8192 }, { workload });
  expect(marks.has('journal-no-space')).toBe(sparseJournal);
});

it('legal rarities change runs', async () => {
  const events = (rarities: boolean) =>
    Promise.all([1, 2, 3, 4].map(async (seed) => (await run(() => {}, {}, { seed, rarities })).events));
  expect(await events(true)).not.toEqual(await events(false));
});
