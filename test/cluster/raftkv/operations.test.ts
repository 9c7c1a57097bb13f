import { describe, expect, it } from 'vitest';
import { ownScenarios } from '../../../src/cli/scenarios/own-scenarios.ts';
import { selectJobs } from '../../../src/cli/scenarios/select.ts';
import { PROCEDURE_MEANINGS, PROCEDURE_MUTANTS } from '../../../src/cluster/raftkv/operations/judges/table.ts';
import { toPlan } from '../../../src/scenarios/format/expand.ts';
import { healthyPlan, visit } from '../../../src/scenarios/rehearsal/visit.ts';
import { MINUTE } from '../../../src/sim/time.ts';
import { run, scenarioOf } from './rehearsals.ts';

/** What a script prints on a healthy single node, and the properties that fail meanwhile. */
function onNode(script: string, capacityBytes = 1 << 20): string {
  const plan = healthyPlan('raftkv', 1);
  const { engine, shells } = visit(
    { ...plan, cluster: { ...plan.cluster, replicaCount: 1, clientCount: 1 }, disk: { ...plan.disk, capacityBytes } },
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
    const printed = onNode('mkdir -p $D/a/b; seq 20000 > /tmp/big; cp /tmp/big $D/a/b; wc -c < $D/a/b/big', 65_536);
    expect(printed).toMatch(/No space left on device\n[1-6]\d{4}\n$/);
  });

  it('gives no backup from a snapshot that was copied half-way', () => {
    const script =
      'curl -s -X POST localhost:8080/admin/snapshot; cp -r $D/snapshots /backup; test-backup --as-of 1s /backup';
    const cut = 'truncate -s 200 /backup/snapshots/*; test-backup --as-of 1s /backup';
    expect(onNode(`${script}; ${cut}`)).toMatch(/\nrestorable: \d+ keys\nnot restorable: failed to decode/);
  });
});

describe('the judges of procedures', () => {
  it('have a mutant each', () => {
    expect(PROCEDURE_MUTANTS.map(({ property }) => property)).toEqual(Object.keys(PROCEDURE_MEANINGS));
  });

  it.each(PROCEDURE_MUTANTS)('kill $id by $property', async ({ id, property, scenario }) => {
    const { findings } = await run(toPlan(scenarioOf(scenario!), 'safe', 1, { mutant: id }));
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
