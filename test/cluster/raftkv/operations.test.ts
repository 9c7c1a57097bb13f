import { describe, expect, it } from 'vitest';
import { PROCEDURE_MEANINGS, PROCEDURE_MUTANTS } from '../../../src/cluster/raftkv/operations/judges/table.ts';
import { scenarioPlans } from '../../../src/commands/gate/runs.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { scenarioPageText } from '../../../src/report/scenario-page.ts';
import { ownPages } from '../../../src/report/scenarios/pages.ts';
import { toPlan } from '../../../src/scenarios/format/expand.ts';
import { healthyPlan, visit } from '../../../src/scenarios/running/visit.ts';
import { ownScenarios } from '../../../src/scenarios/selection/own-scenarios.ts';
import { selectJobs } from '../../../src/scenarios/selection/select.ts';
import { MINUTE, SECOND } from '../../../src/sim/time.ts';
import { run, scenarioOf, unpaged } from './scenario-runs.ts';

/** What a script prints on a healthy single node, and the properties that fail meanwhile. */
function onNode(script: string, disk: Partial<RunPlan['disk']> = {}, more: Partial<RunPlan> = {}): string {
  const plan = healthyPlan('raftkv', 1);
  const { engine, shells } = visit(
    {
      ...plan,
      ...more,
      cluster: { ...plan.cluster, replicaCount: 1, clientCount: 1 },
      disk: { ...plan.disk, ...disk },
    },
    null,
  );
  const { stdout } = shells.run(`exec 2>&1; D=/var/lib/raftkv\n${script}`, 'node1', MINUTE)!;
  return stdout + engine.findings.map(({ property }) => property).join(' ');
}

const START = 'systemctl start raftkv; sleep 1; systemctl is-active raftkv';

describe('the data directory', () => {
  it('takes its files along when it is moved, and brings them back', () => {
    expect(onNode(`systemctl stop raftkv; mv $D $D.old; ls $D.old; ${START}; mv $D.old $D; ${START}`)).toBe(
      '000000001.wal\nfailed\nactive\n',
    );
  });

  it("is root's after a copy, until chown", () => {
    const script = `systemctl stop raftkv; mv $D/*.wal /tmp; cp /tmp/*.wal $D; ${START}; chown -R raftkv $D; ${START}`;
    expect(onNode(script)).toBe('failed\nactive\n');
  });

  it('is what the server reads: a shortened WAL loses writes', () => {
    expect(onNode(`systemctl stop raftkv; truncate -s 100 $D/*.wal; ${START}`)).toContain('INV-DUR');
  });

  it('keeps folders that are empty, and what fits of a file', () => {
    const printed = onNode('mkdir -p $D/a/b; seq 20000 > /tmp/big; cp /tmp/big $D/a/b; wc -c < $D/a/b/big', {
      capacityBytes: 65_536,
    });
    expect(printed).toMatch(/No space left on device\n[1-6]\d{4}\n$/);
  });

  it('gives no backup from a snapshot that was copied half-way', () => {
    const script =
      'curl -s -X POST localhost:8080/admin/snapshot; cp -r $D/snapshots /backup; test-backup --as-of 1s /backup';
    const cut = 'truncate -s 200 /backup/snapshots/*; test-backup --as-of 1s /backup';
    expect(onNode(`${script}; ${cut}`)).toMatch(/\nrestorable: \d+ keys\nnot restorable: failed to decode/);
  });
});

describe('a hot copy', () => {
  it.each([
    [[], ''],
    [['torn-tail-cut'], 'INV-DUR'],
  ])('ends within the record that is being written; restored without %j', (guardsOff, failed) => {
    const script = `curl -s -X PUT localhost:8080/keys/big -d "$(seq 3000)" & sleep 0.5
      cp $D/*.wal /backup; wait; echo $(cat /backup/*.wal | wc -c) $(grep -c 'big' /backup/*.wal) $(grep -c n3000 /backup/*.wal)
      systemctl stop raftkv; declare-restore --as-of 5s > /dev/null; cat /backup/*.wal > $D/000000001.wal
      systemctl start raftkv; sleep 3; curl -s -X PUT localhost:8080/keys/later -d x
      journalctl -u raftkv | grep -o 'corrupted WAL entry'; systemctl restart raftkv; sleep 3`;
    const disk = { writeLatencyUsMin: SECOND, writeLatencyUsMean: SECOND };
    const workload = { ...healthyPlan('raftkv', 1).workload, operationsMax: 1 };
    expect(onNode(script, disk, { guardsOff, workload })).toBe(`16384 1 0\ncorrupted WAL entry\n${failed}`);
  });

  it('has a gap where a compaction comes between snapshots and WAL (AMB-04)', () => {
    const script =
      'cp -r $D/snapshots /backup; kv-load -n 20 localhost; cp $D/*.wal /backup; test-backup --as-of 1s /backup';
    const settings = { snapshotEvery: 5, segmentBytes: 1, compactionMargin: 1 };
    expect(onNode(script, {}, { settings })).toMatch(/not restorable: corrupt WAL: record \d+ is missing/);
  });
});

describe('the limits of the unit', () => {
  const SNAPSHOT = 'curl -s -m 1 -X POST localhost:8080/admin/snapshot';
  it.each([
    ['LimitNPROC=4', '', /failed to create new OS thread/],
    ['LimitNOFILE=8', '', /create store: too many open files/],
    ['LimitNOFILE=8:16', 'curl -s -m 1 localhost:8080/health', /^28\n[\s\S]*accept4: too many open files/],
    ['MemoryMax=512M', '', /out of memory/],
    ['MemoryMax=1500M', 'systemctl is-active raftkv; kv-load -n 1 localhost; sleep 1', /^active[\s\S]*out of memory/],
    ['MemoryMax=1500M', `systemctl is-active raftkv; ${SNAPSHOT}`, /^active[\s\S]*out of memory/],
    ['MemoryHigh=1500M', `${SNAPSHOT} || { echo slow; sleep 2; }`, /^slow[\s\S]*snapshot created/],
    ['MemoryHigh=3G LimitNOFILE=65536 LimitNPROC=4096', SNAPSHOT, /^{"snapshot"/],
  ])('%s with a key of 1 GiB: %s', (lines, act, shown) => {
    const script = `printf '%s\\n' ${lines} >> /etc/systemd/system/raftkv.service; systemctl daemon-reload
      systemctl restart raftkv; sleep 1; ${act}
      echo $?; journalctl -n 8`;
    expect(onNode(script, {}, { settings: { keyCount: 1, keyBytes: 1 << 30 } })).toMatch(shown);
  });

  it("the runbook's 65,536 files do not hold 70,000 idle connections", async () => {
    const result = await run(toPlan(scenarioOf('raftkv-tune-resource-limits', { 131072: '65536' }), 'safe', 1));
    expect(result.findings).toMatchObject([{ args: { pending: 'no write is acknowledged' } }]);
  });
});

describe('what a scenario declares of other profiles', () => {
  const shelf = { scenarios: [{ scenario: scenarioOf('raftkv-ts-write-latency-failing-disk') }], broken: [] };
  const { id } = shelf.scenarios[0]!.scenario;

  it('stands on its page', () => {
    const text = scenarioPageText(ownPages(shelf).page(id)!);
    expect(text).toContain('as_built, literal: fails INV-DUR or INV-SM (AMB-57)');
    expect(text).toContain('as_built, as_built_seekfix: the alerts do not work');
  });

  it('counts in a gate for the literal variant; the safe one has to pass, on its pinned seed too', () => {
    const groups = ['safe', 'literal'].map((variant) => ({ scenario: id, variant, profile: 'as_built_seekfix' }));
    const plans = scenarioPlans(groups, 70, 1, ownScenarios(shelf));
    expect(plans.map(({ seed, expectedFailure }) => [seed, expectedFailure?.property])).toEqual([
      [70, undefined],
      [1, undefined],
      [70, 'INV-DUR'],
    ]);
  });

  it('must name profiles that there are', () => {
    expect(() => scenarioOf(id, { 'blind_in: [as_built,': 'blind_in: [built,' })).toThrow(/profile built/);
  });
});

describe('the judges of procedures', () => {
  it('have a mutant each', () => {
    expect([...new Set(PROCEDURE_MUTANTS.map(({ property }) => property))]).toEqual(Object.keys(PROCEDURE_MEANINGS));
  });

  it.each(PROCEDURE_MUTANTS)('kill $id by $property', async ({ id, property, scenario }) => {
    const { findings } = await run(unpaged(toPlan(scenarioOf(scenario!), 'safe', 1, { mutant: id })), property);
    expect(findings.map((finding) => finding.property)).toContain(property);
  });
});

it("fails a run whose scene somebody's script could not set", async () => {
  const plan = toPlan(scenarioOf('raftkv-ts-service-wont-start'), 'safe', 1);
  const { findings } = await run({
    ...plan,
    faults: [{ ...plan.faults[0]!, params: { script: 'cat /missing; true' } }],
  });
  expect(findings).toMatchObject([{ property: 'INV-STEP-AS-EXPECTED', site: 'mistake' }]);
});

it('judges each profile by what the scenario declares of it', () => {
  const scenario = scenarioOf('raftkv-ts-wal');
  const seeds = { kind: 'range', from: 1, to: 1 } as const;
  const selection = {
    scenarios: [scenario.id],
    system: null,
    variant: null,
    seeds,
    without: null,
    profiles: 'all',
  } as const;
  const jobs = selectJobs(selection, seeds, ownScenarios({ scenarios: [{ scenario }], broken: [] }));
  expect(jobs.map(({ plan, expectation }) => [expectation.kind, plan.expectedFailure?.property])).toEqual([
    ['declared', undefined],
    ['declared', 'INV-BOUND'],
    ['declared', 'INV-BOUND'],
  ]);
});
