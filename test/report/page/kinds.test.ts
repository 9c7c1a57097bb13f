import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { bundleOf, writeBundle } from '../../../src/campaign/storage/bundles/bundle.ts';
import { CampaignStore } from '../../../src/campaign/storage/database/campaign-store.ts';
import { rowOf } from '../../../src/campaign/storage/run-row.ts';
import { gate } from '../../../src/cli/gate/gate.ts';
import { report } from '../../../src/cli/report/report.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import type { ReportModel } from '../../../src/report/model.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import type { ScenarioSource } from '../../../src/scenarios/selection/scenario-source.ts';
import { fakeEngine, fakeSource, listen } from '../../cli/kit.ts';
import { goldenPlan, killingPlan } from '../../support/pinned-plans.ts';
import { REPETITION } from '../../support/sweep.ts';
import { documentRun, failedRun } from '../export-model.ts';
import { inChromium, soon } from './browser.ts';

const PAGES = { ids: [], page: () => null };
const EXECUTED_AGAIN = join(import.meta.dirname, '../../../corpus/inv-exactly-once-executed-again-e4aa0ae2.json');
const VERSIONS = { firedrill: '9.9.9', node: 'v99.0.0' };
const SPEC = {
  system: 'kimberlite',
  scenarios: ['swarm'],
  variants: ['swarm'],
  strategy: 'swarm',
  seedFrom: 3,
  seedTo: 3,
  unrestricted: false,
  campaignSeed: 3,
  profile: 'intended',
  ...VERSIONS,
};

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'firedrill-kinds-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

/** What the command writes. */
async function written(what: string, format: 'html' | 'json' = 'html'): Promise<string> {
  const out = `${what}.${format}`;
  const options = { what, format, out, campaign: null, mutants: null, reports: join(what, '..', 'reports') };
  expect(await report(options, listen(), fakeEngine({ runPlan }), PAGES)).toBe(0);
  return out;
}

// skipped: there is no Chromium on this machine (said in browser.ts).
describe('what the commands write opens in Chromium', () => {
  const opened = inChromium();

  it('the document of a run', async () => {
    const path = join(folder(), 'runs.json');
    writeFileSync(path, JSON.stringify({ runs: [documentRun(), failedRun(2, 'INV-A')], totals: {} }));
    const { page, heard } = await opened(await written(path), '#/failures');
    await soon(() => page.locator('.card').first().textContent()).toContain('INV-A @ a-site');
    expect(heard).toEqual([]);
  });

  it('a campaign', async () => {
    const path = join(folder(), 'c.db');
    const { result } = await runPlan({ ...goldenPlan(3), guardsOff: ['fsync'] }, { recording: false });
    const store = CampaignStore.open(path);
    const id = store.create(SPEC);
    const slot = { index: 0, seed: 3, scenario: 'swarm', variant: 'swarm' } as const;
    store.putRuns(id, [rowOf(slot, 'swarm', { result, wallMs: 5 }, null)]);
    store.setState(id, 'finished');
    store.close();
    const { page, heard } = await opened(await written(path));
    await page.locator('.card', { hasText: 'INV-SUPERBLOCK' }).locator('a').click();
    await soon(() => page.locator('.spacetime .message.chain').count()).toBeGreaterThan(0);
    expect(heard).toEqual([]);
  });

  it('a bundle whose replicas applied different entries: the first op on which they differ is marked', {
    ...REPETITION,
    timeout: 180_000,
  }, async () => {
    const path = join(folder(), 'b.json');
    // A planted bug: a replica passes over a hole in its log and applies what follows.
    const { result } = await runPlan(killingPlan('hole-skipped'), { recording: false });
    expect(result.findings.map(({ property }) => property)).toContain('INV-PREFIX');
    writeBundle(path, bundleOf(result, VERSIONS));
    const model = JSON.parse(readFileSync(await written(path, 'json'), 'utf8')) as ReportModel;
    const { logs } = model.signatures[0]!.detail!;
    // The checker saw it by itself: the first op after which a state differs from what others had there.
    const seen = result.findings.find(({ site }) => site === 'state-differs')!.args['op'];
    expect(logs.firstDisagreement).toBe(seen);
    const differing = logs.rows.filter(({ entries }) => new Set(entries.flatMap((each) => each?.hash ?? [])).size > 1);
    expect(differing[0]!.op).toBe(seen);
    const { page, heard } = await opened(await written(path), '#/failure/1');
    await soon(() => page.locator('tr.disagree td').first().textContent()).toBe(`${seen} ✗ first disagreement`);
    expect(await page.locator('tr.disagree').count()).toBe(1);
    // Beside each other whatever the width: who holds which of the entries that differ.
    expect(await page.locator('.differing li').count()).toBeGreaterThan(1);
    expect((await page.locator('.differing li').allTextContents()).join(' ')).toMatch(/replica-\d.*: view \d+, /);
    const inView = "(row) => row.offsetTop - row.closest('.logs').scrollTop";
    await soon(() => page.evaluate(`(${inView})(document.querySelector('tr.disagree'))`)).toBeLessThan(460);
    expect(await page.evaluate("document.querySelector('.logs').scrollTop")).toBeGreaterThan(0);
    expect(heard).toEqual([]);
  });

  it('a bundle that fails long before its end: its logs show the op that the finding names', {
    ...REPETITION,
    timeout: 180_000,
  }, async () => {
    const path = join(folder(), 'b.json');
    const plan = (JSON.parse(readFileSync(EXECUTED_AGAIN, 'utf8')) as { plan: RunPlan }).plan;
    const { result } = await runPlan(plan, { recording: false });
    writeBundle(path, bundleOf(result, VERSIONS));
    const named = result.findings[0]!.args['op'];
    const { page, heard } = await opened(await written(path), '#/failure/1');
    const row = page.locator('.logs tr.named');
    await soon(() => row.locator('td').first().textContent()).toBe(`${named} ✗ named by the finding`);
    const { bottom, rows } = await page.evaluate<{ bottom: number; rows: number }>(`(() => {
      const list = document.querySelector('.logs');
      return { bottom: document.querySelector('tr.named').offsetTop - list.scrollTop, rows: list.querySelectorAll('tr').length };
    })()`);
    expect(bottom).toBeGreaterThan(0);
    expect(bottom).toBeLessThan(460);
    expect(rows).toBe(61);
    expect(await page.locator('main').textContent()).toContain(`Around op ${named}, which the finding names.`);
    expect(await row.textContent()).toMatch(/client-\d+ request/);
    expect(heard).toEqual([]);
  });

  it('the report that a gate leaves in its folder', async () => {
    const at = folder();
    const policy = join(at, 'gate.yaml');
    writeFileSync(policy, 'version: 1\nname: a test\nscenarios:\n  seeds: 2\n  names: [fake-broken, fake-loses]\n');
    const source: ScenarioSource = {
      list: () => [...fakeSource.list(), { ...fakeSource.list()[2]!, id: 'fake-broken' }],
      plan: fakeSource.plan,
    };
    const options = { baseline: null, commit: null, configFrom: null, configSchema: false, jobs: 1, json: false };
    const code = await gate({ ...options, policy, out: join(at, 'out') }, listen(), fakeEngine({ source }), PAGES, {
      today: '2026-11-21',
      startedAt: '2026-11-21T00:00:00.000Z',
      commit: { commit: 'c0ffee', dirty: false },
    });
    expect(code).toBe(1);
    const { page, heard } = await opened(join(at, 'out', 'report.html'));
    expect(await page.locator('h1').textContent()).toMatch(/^✗ Gate FAILED: 1 failure, so commit c0ffee does not meet/);
    expect(await page.locator('.card').first().textContent()).toMatch(/^new .*npx firedrill replay/);
    for (const part of await page.locator('nav a').allTextContents()) {
      await page.locator('nav a', { hasText: new RegExp(`^${part}$`) }).click();
      await page.locator(`nav a[aria-current]:text-is("${part}")`).waitFor();
    }
    await page.locator('nav a', { hasText: 'Failures' }).click();
    await page.locator('.card', { hasText: 'INV-DURABLE-ACK' }).locator('a').first().click();
    await soon(() => page.locator('.events tr').count()).toBeGreaterThan(0);
    expect(heard).toEqual([]);
  });
});
