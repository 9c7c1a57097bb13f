/** What a new user sees on the pages of a failure, a search, a gate and an incident. Only the last test simulates a cluster. */
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { closingOf } from '../../../src/commands/gate/closing.ts';
import type { ReportModel } from '../../../src/report/model.ts';
import { needs } from '../../programs/linux/kit.ts';
import { raftProject } from '../../programs/linux/raft-store.ts';
import { firedrill } from '../../support/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { documentRun, modelOf } from '../export-model.ts';
import { enterRecords, readJson, storedGate } from '../screens/records.ts';
import { inChromium, soon } from './browser.ts';

const FIXTURES = join(import.meta.dirname, '../../fixtures');
const S = 1_000_000;

async function reportOf(path: string): Promise<ReportModel> {
  return JSON.parse((await firedrill('report', path, '--format', 'json', '--no-config')).out);
}

const storedFailure = (name: string): Promise<ReportModel> => reportOf(join(FIXTURES, `failures/${name}.json`));
const textOf = (page: Page, selector = '#page'): Promise<string> => page.locator(selector).innerText();

describe('a failure', { timeout: 120_000 }, () => {
  const opened = inChromium();

  it.each(['gate', 'two-leaders'])('of %s opens its diagram forwards in time, on some messages', async (name) => {
    enterRecords();
    const model: ReportModel = name === 'gate' ? readJson('gate-failed/report.json') : await storedFailure(name);
    // The check fires long after the last step.
    const { explanation } = model.signatures[0]!.detail!;
    Object.assign(explanation!, { steps: explanation!.steps.slice(0, 2) });
    const { page } = await opened(model, '#/failure/1');
    await page.getByLabel('show packets').check();
    const [from, to] = (await page.locator('.spacetime > text').allTextContents()).slice(-2).map(Number.parseFloat);
    expect(from).toBeLessThan(explanation!.steps[1]!.atUs / S);
    expect(to).toBeGreaterThan(explanation!.steps[1]!.atUs / S);
    expect(await textOf(page)).not.toContain('Nothing was sent');
  });

  it('has its node down at a power loss and after an exit, and names no number of an event in a step', async () => {
    enterRecords();
    const model: ReportModel = readJson('gate-failed/report.json');
    const exit = { kind: 'violation', states: [{ host: 0, name: 'n1', isUp: false }] };
    Object.assign(model.signatures[0]!.detail!.explanation!.steps.at(-1)!, exit);
    const { page } = await opened(model, '#/failure/1');
    expect(await textOf(page, 'p.states')).toBe('n1 is down');
    await page.locator('.steps').getByRole('button', { name: 'acknowledges v192' }).click();
    await soon(() => textOf(page, 'p.states')).toBe('n1 is up');
    await page.locator('.steps').getByRole('button', { name: 'power loss and restart' }).click();
    await soon(() => textOf(page, 'p.states')).toBe('n1 is down');
    expect(await textOf(page, '.steps')).not.toMatch(/event \d/);
  });

  it('of several nodes shows at each step which of them lead and which are down', async () => {
    const { page, heard } = await opened(await storedFailure('two-leaders'));
    const rows = async (): Promise<string> => (await page.locator('.states tbody tr').allTextContents()).join('\n');
    expect(await rows()).toMatch(/^n1leader.*\nn2leader/);
    await page.locator('.steps').getByRole('button', { name: 'killed; back' }).click();
    await soon(rows).toMatch(/n3down$/);
    expect(await textOf(page, '.steps [aria-current]')).toMatch(/nodes: n1 .*; n3 down/);
    expect(heard).toEqual([]);
  });

  it("of a broken rule has the nodes' logs side by side, and the callers of the hook", async () => {
    const { page } = await opened(await storedFailure('broken-rule'));
    expect(await textOf(page)).toContain('n1 reported that state from flush_peers (store/main.c:110) < lead');
    const logs = page.locator('section', { hasText: 'around entry 1' });
    expect(await logs.locator('tbody tr').allTextContents()).toEqual(
      ['n1', 'n2', 'n3'].map((node) => expect.stringMatching(`^${node}.*in term 1`)),
    );
  });
});

describe('a search and a gate', { timeout: 120_000 }, () => {
  const opened = inChromium();

  it('offers to copy only commands that exist, and links a failed run to its failure', async () => {
    enterRecords();
    const model = await reportOf('night-failed/campaigns.db');
    const runs = model.runs.map((run, place) => (place === 0 ? run : { ...run, replay: '' }));
    const { page } = await opened({ ...model, runs }, '#/runs');
    expect([await page.locator('tbody tr').count(), await page.locator('button.copy').count()]).toEqual([2, 1]);
    expect(await textOf(page, 'main')).not.toMatch(/swarm ·|intended/);
    await page.locator('tbody tr').last().getByRole('link').click();
    await soon(() => textOf(page, '.headline')).toMatch(/^get k2 returned null/);
  });

  it('lists as coverage only what is about this system', async () => {
    enterRecords();
    const model: ReportModel = readJson('gate-failed/report.json');
    const marks = model.marks.map((mark) => ({ ...mark, scenarios: ['of-another-system'] }));
    const { page } = await opened({ ...model, marks }, '#/coverage');
    const text = await textOf(page, 'main');
    expect(text).toContain('n1 syncs a file');
    expect(text).not.toMatch(/of-another-system|seen:|0 features/);
    expect(await page.getByRole('img', { name: /features after/ }).count()).toBe(0);
  });

  it.each([
    [
      'gate-failed',
      '✗ Gate FAILED: 1 failure, so commit abc1234 does not meet the requirements in firedrill.gate.yaml',
    ],
    ['gate-passed', '✓ Gate PASSED: commit abc1234 meets the requirements in firedrill.gate.yaml'],
  ])("%s begins with the terminal's last sentence, and has one count of crash points", async (name, heading) => {
    enterRecords();
    const { attestation, model } = storedGate(name);
    const closing = closingOf(attestation, model).verdict.plain!;
    const { page } = await opened({ ...model, gate: { ...model.gate!, closing } });
    expect(await textOf(page, 'h1')).toBe(heading);
    const text = (await page.locator('main').textContent())!;
    expect(text).toContain('The runs tried 3 of 8 crash points');
    expect(text).not.toMatch(/of 6 pairs|intended/);
    if (name === 'gate-passed') expect(text).toMatch(/^What this verdict leaves outLeft out: 17 of the 19 fault types/);
  });

  it('shows an accepted failure as such, with its steps folded away', async () => {
    enterRecords();
    const model = await reportOf('night-failed/campaigns.db');
    const signatures = model.signatures.map((each) => ({ ...each, unexpected: false, known: true, note: 'ticket 7' }));
    const { page } = await opened({ ...model, signatures, conclusion: { exitCode: 0, reasons: [] } });
    expect(await textOf(page, 'h1')).toBe('✓ Fuzz passed: 1 accepted failure');
    expect(await textOf(page, '.card.tolerated')).toMatch(/^ACCEPTED get k2 returned null.*ticket 7/s);
    expect(await page.locator('.brief').isVisible()).toBe(false);
  });
});

describe('an incident', { timeout: 300_000 }, () => {
  const opened = inChromium();

  it('has a chart with a distant target, each repair and the outage, which fits a phone and links to the events', async () => {
    const repairs = Array.from({ length: 9 }, (_, at) => `bring-back-node-${at}`);
    const events = [
      { atUs: S, kind: 'fault', text: 'process.crash on n1' },
      ...repairs.map((text) => ({ atUs: 2 * S, untilUs: 2 * S, kind: 'resolve', text })),
      { atUs: 131 * S, kind: 'recovered', text: 'healthy' },
    ] as const;
    const model = modelOf([documentRun()]);
    const times = { beganUs: S, targetUs: 3_600 * S, outageFromUs: S, outageUs: 125 * S };
    const words = { recovery: '2 min 10 s after the first fault', shown: [], notes: [] };
    const incidents = [{ ...times, ...words, events, run: model.runs[0]!, commands: [] }] as ReportModel['incidents'];
    const { page, heard } = await opened({ ...model, incidents: incidents! }, '#/incident/1');
    await page.setViewportSize({ width: 390, height: 600 });
    await soon(() => page.locator('svg.timeline').getAttribute('viewBox')).toMatch(/^0 0 3\d\d /);
    const labels = await page.locator('svg.timeline .label').allTextContents();
    expect(labels).toEqual(['process.crash on n1', ...repairs, '2 min 05 s', '2 min 10 s', '1 h 00 min →']);
    expect(await page.locator('html').evaluate((all) => all.scrollWidth - all.clientWidth)).toBe(0);
    await page.locator('svg.timeline').getByText('bring-back-node-8').last().click();
    await soon(() => textOf(page, '.course [aria-current]')).toContain('bring-back-node-8');
    expect(heard).toEqual([]);
  });

  it("that has failed has the terminal's account on the page of run --html, and its name as the title", async () => {
    needs();
    const cwd = raftProject();
    vi.stubEnv('BUG', 'ack-before-sync').stubEnv('STATE', 'hook');
    onTestFinished(() => void vi.unstubAllEnvs());
    const words = 'run witnesses/w-ack-before-sync.yaml --seed 1 --jobs 1 --html page.html'.split(' ');
    const { out } = await inProcess(cwd, ...words);
    const { page, heard } = await opened(join(cwd, 'page.html'));
    expect(await page.title()).toBe('scenario w-ack-before-sync, seed 1 · firedrill');
    const headline = page.locator('.card h3 a');
    expect(out.replace(/\s+/g, ' ')).toContain(`FAILED ${await headline.innerText()}`);
    const times = await page.locator('.brief td.number').allTextContents();
    expect(times).toEqual(out.match(/(?<=^ +)\d+\.\d{3} s(?= {2})/gm));
    expect(await page.locator('.figures').count()).toBe(0);
    await headline.click();
    await soon(() => page.locator('.steps li').count()).toBe(times.length);
    expect(await textOf(page, 'main')).toMatch(/Output of the nodes.*Replicas at/s);
    expect(heard).toEqual([]);
  });
});
