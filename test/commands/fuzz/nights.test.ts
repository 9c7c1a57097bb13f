import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withAcceptance } from '../../../src/campaign/known-failures/accepted-runs.ts';
import { Triage } from '../../../src/campaign/known-failures/triage.ts';
import { CampaignStore } from '../../../src/campaign/storage/database/campaign-store.ts';
import type { CampaignSpec, RunRow } from '../../../src/campaign/storage/database/rows.ts';
import { Tally } from '../../../src/commands/explore/tally.ts';
import { pruneEarlierAttempts, pruneToFit } from '../../../src/commands/fuzz/pruning.ts';
import { failedRow, passedRow, SPEC } from '../../campaign/store/rows.ts';
import { firedrill } from '../../support/firedrill.ts';
import { failedResult, samplePlan, sampleResult } from '../../support/sample-plan.ts';
import { scratch } from '../../support/scratch.ts';

function crash(index: number, error: string): RunRow {
  const finding = { property: 'INV-NO-EXCEPTION', site: 'crash at kv', atUs: 1, args: { on: 'n1', error } };
  return {
    ...failedRow(index, finding.property, finding.site),
    planJson: JSON.stringify(samplePlan({ system: 'kv' })),
    detail: JSON.stringify({ findings: [finding] }),
  };
}

function nights() {
  const store = CampaignStore.open(join(scratch(), 'campaigns.db'));
  onTestFinished(() => store.close());
  const add = (rows: RunRow[], spec: Partial<CampaignSpec> = {}): number => {
    const id = store.create({ ...SPEC, system: 'kv', ...spec });
    store.putRuns(id, rows);
    store.setState(id, 'finished');
    return id;
  };
  const triage = (id: number) => new Triage(store, id, []).signatures()[0]!.triage;
  const report = async (id: number, format = 'markdown'): Promise<string> =>
    (await firedrill('report', store.path, '--no-config', '--campaign', `${id}`, '--format', format)).out;
  return { store, add, triage, report };
}

it('a night is no pass unless a run has reached its last checks', async () => {
  const { add, report } = nights();
  const cutShort = withAcceptance(crash(0, 'torn tail'), true);
  const id = add([cutShort]);
  expect(await report(id)).toMatch(/^# Nothing was tested/);
  expect(await report(id, 'junit')).toMatch(/<error message=".*no run reached its last checks/);
  expect(await report(id, 'github')).toContain('no run reached its last checks');
  expect(await report(add([cutShort, passedRow(1)]))).toMatch(/^# As expected/);
  expect(await report(add([{ ...cutShort, facts: { hasFinishedAtEnd: true } }]))).toMatch(/^# As expected/);
});

it('nor is one with a failure that was accepted by its symptom', async () => {
  const { add, report } = nights();
  expect(await report(add([withAcceptance(crash(0, 'x')), passedRow(1)]))).toMatch(/^# Not passed.*unjudged/s);
});

it('nor is one whose runs have all gone beyond the fault budget', async () => {
  const { add, report } = nights();
  const beyond = passedRow(0, { verdict: 'inconclusive', reason: 'out-of-model' });
  expect(await report(add([beyond], { unrestricted: true }))).toContain('every run was inconclusive');
  expect(await report(add([beyond, passedRow(1)], { unrestricted: true }))).not.toContain('Nothing was tested');
});

it('nor is an exploration', () => {
  const tally = new Tally([]);
  tally.add(failedResult(['INV-NO-EXCEPTION']), undefined, { isAccepted: true, isIdentified: true });
  expect(() => tally.end()).toThrow('no run reached its last checks');
  tally.add(sampleResult(), undefined, { isAccepted: false });
  expect(tally.end().passed).toBe(1);
});

it('a failure stays new in the second attempt of its night, and is known in the next night', () => {
  const { add, triage } = nights();
  const merge = (seedFrom: number, mergedFrom: string) =>
    triage(add([crash(0, 'torn tail')], { seedFrom, shards: 2, mergedFrom })).seen;
  expect([merge(1, 'a'), merge(1, 'b'), merge(2, 'c')]).toEqual(['new', 'new', 'earlier']);
});

it('a merge after one shard has run again stores no run twice, and loses no failure', () => {
  const { store, add } = nights();
  const merge = (mergedFrom: string, ofSecond: RunRow): number[] => {
    const id = add([crash(0, 'torn tail'), ofSecond, passedRow(2)], { shards: 2, mergedFrom });
    pruneEarlierAttempts(store, store.campaign(id)!);
    return store.campaigns().map((each) => store.totals(each.id).runs);
  };
  expect(merge('a b', crash(1, 'bad checksum'))).toEqual([3]);
  expect(merge('a c', passedRow(1))).toEqual([1, 3]);
  expect(merge('a d', crash(1, 'bad checksum'))).toEqual([3]);
  expect(merge('e f', passedRow(1))).toEqual([3, 3]);
});

it('a database stays within its limit, and still knows each failure from its first night', async () => {
  const { store, add, triage, report } = nights();
  const other = add([passedRow(0)], { system: 'other' });
  const running = store.create({ ...SPEC, system: 'kv' });
  const ids = Array.from({ length: 12 }, (_, night) => {
    const rows = Array.from({ length: 60 }, (_, at) =>
      at % 2 === 0 ? crash(at, 'torn tail') : passedRow(at, { reached: [[`${night} ${at}`.padEnd(900), 1]] }),
    );
    const id = add(night === 1 ? [...rows, crash(60, 'bad checksum')] : rows);
    pruneToFit(store, id, 500_000);
    expect(statSync(store.path).size).toBeLessThanOrEqual(500_000);
    return id;
  });
  expect([other, ids[0], ids[1], ids[11]].map((id) => store.totals(id).runs)).toEqual([1, 1, 1, 60]);
  expect([store.campaign(ids[2]), store.campaign(running)?.state]).toEqual([null, 'running']);
  expect(triage(ids[11])).toEqual({ seen: 'earlier', campaign: ids[0] });
  expect(triage(add([crash(0, 'bad checksum')]))).toEqual({ seen: 'earlier', campaign: ids[1] });
  expect(triage(add([crash(0, 'no such segment')]))).toEqual({ seen: 'new' });
  expect(await report(ids[0])).toContain('of its 60 runs');
});

it('a stall that an earlier release has stored "without a printed error" is not new', () => {
  const { add, triage } = nights();
  const finding = { property: 'INV-RECOVERS', site: 'nodes converge', atUs: 1, args: { on: 'n1' } };
  const stall = (circumstance: string): RunRow => ({
    ...failedRow(0, finding.property, finding.site),
    signature: `INV-RECOVERS @ nodes converge: ${circumstance}`,
    planJson: JSON.stringify(samplePlan({ system: 'kv' })),
    detail: JSON.stringify({ findings: [finding] }),
  });
  const campaign = add([stall('without a printed error')]);
  expect(triage(add([stall('without an identifying error')]))).toEqual({ seen: 'earlier', campaign });
});
