/** The first page of nights and gates, from stored records and without a run. */
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { CampaignStore } from '../../../src/campaign/storage/database/campaign-store.ts';
import type { CampaignSpec, CampaignState, RunRow } from '../../../src/campaign/storage/database/rows.ts';
import { withTrend } from '../../../src/commands/gate/report.ts';
import { pageModel } from '../../../src/commands/report/page-model.ts';
import { RoundSum } from '../../../src/plan/round-sum.ts';
import { keysOf } from '../../../src/plan/rounds.ts';
import type { ReportModel } from '../../../src/report/model.ts';
import { firedrill } from '../../support/firedrill.ts';
import { enterRecords, readJson, STORED } from '../screens/records.ts';
import { inChromium } from './browser.ts';

async function night(name: string, ...more: string[]): Promise<ReportModel> {
  const { out } = await firedrill('report', `${name}/campaigns.db`, '--format', 'json', '--no-config', ...more);
  return JSON.parse(out);
}

/** Stores the runs of the first night again, with these changes. */
function addNight(
  name: string,
  changes: { row?: Partial<RunRow>; spec?: Partial<CampaignSpec>; state?: CampaignState },
) {
  const store = CampaignStore.open(`${name}/campaigns.db`);
  const id = store.create({ ...store.campaign(1)!.spec, ...changes.spec });
  store.putRuns(
    id,
    store.runs(1, 0, 9).map((row) => ({ ...row, ...changes.row })),
  );
  store.setState(id, changes.state ?? 'finished');
  store.close();
}

const inconclusive = (reason: string) => ({ row: { verdict: 'inconclusive', reason, expected: false } });

it.each([
  ['night-passed', 'fuzz passed'],
  ['night-failed', 'fuzz failed: 1 new failure'],
])('%s has the verdict with which fuzz ended', async (name, heading) => {
  enterRecords();
  const model = await night(name);
  expect(model.conclusion?.exitCode).toBe(readJson(name, 'fuzz.json').exitCode);
  expect(pageModel(model).verdict).toMatchObject({ heading, reasons: [] });
});

it.each([
  [inconclusive('excused'), 'inconclusive', 'more injected damage'],
  [inconclusive('crashed'), 'inconclusive', 'crashed: it says nothing'],
  [inconclusive('nondeterminism'), 'failed', 'ended differently'],
  [{ state: 'interrupted' }, 'inconclusive', 'interrupted'],
  [{ spec: { prunedFrom: 9 } }, 'inconclusive', 'kept only'],
] as const)('a night with %j and no failure does not pass', async (changes, outcome, words) => {
  enterRecords();
  addNight('night-passed', changes);
  const { verdict } = pageModel(await night('night-passed'));
  expect(verdict?.outcome).toBe(outcome);
  expect(JSON.stringify(verdict?.reasons)).toContain(words);
});

it('a pass without a client says so in its heading', () => {
  const conclusion = { exitCode: 0, reasons: [], caveat: ', but kv has no client' };
  const model = { ...readJson(STORED, 'gate-passed/report.json'), gate: null, conclusion };
  expect(pageModel(model).verdict?.heading).toBe('fuzz passed, but kv has no client');
});

it('the trend has the whole nights of one system, and a gate beside them has it too', async () => {
  enterRecords();
  for (const spec of [{ system: 'other' }, { shard: '1/2' }, { prunedFrom: 50 }, {}])
    addNight('night-failed', { spec });
  const model = await night('night-failed');
  expect(model.trend).toMatchObject([
    { campaign: 1, runs: 2, signatures: 1, firstSeen: 1 },
    { campaign: 4, runs: 50, state: 'pruned' },
    { campaign: 5, signatures: 1, firstSeen: 0 },
  ]);
  expect(pageModel(model).verdict?.heading).toBe('fuzz failed: 1 known failure');
  expect((await night('night-failed', '--campaign', '1')).trend).toHaveLength(1);
  const gate = readJson('gate-passed/report.json');
  expect((await withTrend(gate, 'night-failed/gate')).trend).toEqual(model.trend);
  writeFileSync('campaigns.db', 'damaged');
  expect((await withTrend(gate, 'gate')).trend).toEqual([]);
});

it('a gate names a failure once, and is inconclusive where it exits with 2', () => {
  const failed: ReportModel = readJson(STORED, 'gate-failed/report.json');
  expect(pageModel(failed).verdict).toMatchObject({ outcome: 'failed', reasons: [] });
  const reasons = [{ rule: 'no-fault', text: 'no fault took effect', replay: null }];
  const { verdict } = pageModel({ ...failed, gate: { ...failed.gate!, reasons } });
  expect(verdict).toMatchObject({ outcome: 'inconclusive', reasons });
});

it('a known failure of a gate counts as accepted only if the gate has not failed for it', () => {
  const failed: ReportModel = readJson(STORED, 'gate-failed/report.json');
  const first = { ...failed.signatures[0]!, known: true };
  const { failures } = pageModel({ ...failed, signatures: [first, { ...first, signature: 'other', detail: null }] });
  expect(failures.map(({ status }) => status)).toEqual(['known', 'accepted']);
});

describe('in Chromium', () => {
  const opened = inChromium();

  it('a night opens with its verdict and its failure, and folds away what was not tried', async () => {
    enterRecords();
    const model = await night('night-failed');
    const sum = new RoundSum();
    const thrice = (levels) => ({ levels: keysOf(levels), count: 3 });
    const possibleLevels = [thrice({ who: 'leader', away: 'cut' }), thrice({ who: 'follower', away: 'kill' })];
    sum.add({ verdict: 'passed', facts: { possibleLevels, rounds: [thrice({ who: 'leader', away: 'kill' })] } });
    const { page, heard } = await opened({ ...model, exercised: { ...model.exercised!, rounds: sum.result()! } });
    expect(await page.locator('.level').allTextContents()).toEqual([
      'a follower 0',
      'the leader 3',
      'is cut off 0',
      'is killed 3',
    ]);
    const text = await page.locator('#page').textContent();
    expect(text).toMatch(
      /^✗ Fuzz failed: 1 new failure.*Failuresnew .*kv\.c:\d+.*firedrill replay.*3 rounds tested 25 %.*Trend.*Not tried: 3 pairs/s,
    );
    expect(await page.getByText('not tried there').isVisible()).toBe(false);
    await page.getByText(/^Not tried: faults/).click();
    expect(await page.getByText('not tried there').isVisible()).toBe(true);
    expect(heard).toEqual([]);
  });

  it('markup and escape sequences in names, paths and log lines stay text', async () => {
    enterRecords();
    const odd = '</script><img src=x><u>\u001b[2J\u202e';
    const shown = '</script><img src=x><u>\\u001b[2J\\u202e';
    const named = JSON.stringify(await night('night-failed'), (_, value) =>
      typeof value === 'string' ? value.replaceAll(/\b(n1|kv|append)\b/g, `$1${odd}`) : value,
    );
    const model = JSON.parse(named);
    model.exercised.loggedErrors = [{ kind: 'error line', line: `logged${odd}`, runs: 1, bundle: null }];
    for (const line of model.signatures[0].detail.output) line.text = `logged${odd}`;
    for (const hash of ['#/', '#/failure/1']) {
      const { page, heard } = await opened(model, hash);
      const text = await page.locator('#page').textContent();
      for (const word of ['n1', 'kv', 'logged']) expect(text).toContain(word + shown);
      for (const sign of '\u001b\u202e') expect(text).not.toContain(sign);
      expect(await page.locator('img, u').count()).toBe(0);
      expect(heard).toEqual([]);
    }
  });
});
