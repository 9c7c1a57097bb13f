import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { ReportModel, ReportStatement } from '../../../src/report/model.ts';
import { foldedScale } from '../../../src/report/page/timeline-layout.ts';
import { firedrill } from '../../support/firedrill.ts';
import { scratch } from '../../support/scratch.ts';
import { REPETITION } from '../../support/sweep.ts';
import { bundleFile, REMOVE_NODE } from '../explain/kit.ts';
import { inChromium, soon } from './browser.ts';

async function modelOf(...argv: string[]): Promise<ReportModel> {
  return JSON.parse((await firedrill('report', ...argv, '--format', 'json')).out);
}

function withDetail(model: ReportModel, change: object): ReportModel {
  const [first] = model.signatures;
  return { ...model, signatures: [{ ...first!, detail: { ...first!.detail!, ...change } }] };
}

/** A failure whose last two steps, an acknowledgement and a power loss, have the same time. */
async function withOneInstant(): Promise<ReportModel> {
  const model = await modelOf(await bundleFile(REMOVE_NODE));
  const { trace, explanation } = model.signatures[0]!.detail!;
  const [atUs, host] = [5e6, 0];
  const state = { host, isPrimary: true, view: 7, op: 777, commit: 777 };
  const step = { atUs, host, actor: 'node1', details: [] };
  const filler = Array.from({ length: 8 }, () => ({
    ...step,
    atUs: 1,
    event: 1,
    kind: 'event',
    text: 'waits '.repeat(40),
  }));
  return withDetail(model, {
    trace: {
      ...trace,
      records: ['deliver', 'crash', 'fault'].map((kind, at) => ({
        index: 10 + at,
        atUs,
        host,
        kind,
        detail: '',
        message: -1,
      })),
      messages: [],
      states: [
        { ...state, atUs: 1, status: 'normal' },
        { ...state, atUs, status: 'down' },
      ],
    },
    output: [
      { atUs: 2, node: 'node1', kind: 'output', text: 'stores it' },
      { atUs, node: '', kind: 'fault', text: 'power loss on node1' },
    ],
    explanation: {
      ...explanation,
      steps: [
        ...filler,
        { ...step, event: 10, kind: 'event', text: 'acknowledges' },
        { ...step, event: 12, kind: 'fault', text: 'power loss' },
      ],
    },
  });
}

it('the timeline folds a long idle stretch, and keeps the order of time', () => {
  const moments = [1, 2, 3, 4, 5, 6, 1_000_000_000, 1_000_000_001].map((ms) => ms * 1_000);
  const { shareOf, folds } = foldedScale(moments, moments.at(-1)! + 1_000);
  expect(folds).toEqual([{ fromUs: moments[5], toUs: moments[6] }]);
  expect(shareOf(moments[6]!) - shareOf(moments[5]!)).toBeLessThan(0.3);
  expect(moments.map(shareOf)).toEqual([...new Set(moments.map(shareOf))].sort());
});

// skipped: there is no Chromium on this machine (said in browser.ts).
describe('the steps of a failure', () => {
  const opened = inChromium();

  it("the nodes' output comes first and stays text, and packets come on request", async () => {
    const output = [{ atUs: 1, node: 'n1', kind: 'output', text: '<b>hello</b>' }];
    const { page } = await opened(withDetail(await modelOf(await bundleFile(REMOVE_NODE)), { output }));
    expect(await page.locator('.node-output .text').textContent()).toBe('<b>hello</b>');
    expect(await page.locator('.events').count()).toBe(0);
    await page.getByLabel('show packets').check();
    expect(await page.locator('.events tr').first().textContent()).not.toBe('');
  });

  it('steps of one instant each have the panels of their own event, and Back returns to the previous one', async () => {
    const { page, heard } = await opened(await withOneInstant());
    const panels = async () =>
      (await page.locator('.states tbody, .node-output .chosen').allTextContents()).join(' | ');
    await page.getByRole('button', { name: 'acknowledges' }).click();
    await soon(panels).toMatch(/stores it \| node1primarynormal7777777$/);
    await page.getByRole('button', { name: 'power loss' }).click();
    await soon(panels).toMatch(/power loss on node1 \| node1down$/);
    await page.goBack();
    await soon(() => page.locator('.steps [aria-current]').textContent()).toContain('5.000 sacknowledges');

    await page.getByLabel('Search the output').fill('node1 stores');
    await soon(() => page.locator('.filters [role=status]').textContent()).toBe('1 of 2 lines');
    await page.locator('button.theme').click();
    await page.keyboard.press('j');
    await soon(() => page.locator('.events').count()).toBe(1);

    await page.setViewportSize({ width: 390, height: 600 });
    const address = page.url();
    await page.goto('about:blank');
    await page.goto(address);
    await soon(async () => (await page.locator('.steps [aria-current]').boundingBox())!.y).toBeLessThan(600);
    expect(await page.locator('html').getAttribute('data-theme')).toBe('dark');
    expect(await page.locator('.node-output').evaluate((list) => list.scrollWidth - list.clientWidth)).toBe(0);
    expect(heard).toEqual([]);
  });

  it('a bundle opens at its failure, and a step moves one cursor through all panels', async () => {
    const model = await modelOf(await bundleFile(REMOVE_NODE));
    const { steps } = model.signatures[0]!.detail!.explanation!;
    const odds = {
      points: [0, 8].map((failures) => ({ atUs: failures * 1e6, runs: 8, failures })),
      jumps: [],
      summary: '',
      isClear: true,
      untilUs: 1,
    };
    const { page, heard } = await opened(
      withDetail(model, { explanation: { ...model.signatures[0]!.detail!.explanation, odds } }),
    );
    const text = (selector: string) => page.locator(selector).first().textContent();
    expect(await text('.headline')).toContain('node3 is down');
    expect(await text('main .verdict')).toContain('failed, as expected');
    expect(await text('.steps [aria-current]')).toContain('INV-RECOVERS fails');
    expect(await text('.states tr.down')).toContain('node3');
    expect(await page.locator('.timeline .label').allTextContents()).toEqual(
      expect.arrayContaining(['net.partition node1', 'remove', 'down']),
    );
    expect(await page.locator('.timeline .odds circle').count()).toBe(2);
    const cursorX = async () => Number(await page.locator('.timeline line.chosen').getAttribute('x1'));
    const atFailure = await cursorX();

    const fault = steps.findIndex(({ kind }) => kind === 'fault');
    await page.locator('.steps button').nth(fault).click();
    await soon(() => page.url()).toContain(`#/failure/1/step/${fault + 1}`);
    expect(await cursorX()).toBeLessThan(atFailure);
    expect(await page.locator('.events tr.chosen').getAttribute('data-event')).toBe(String(steps[fault]!.event));
    expect(await page.locator('.states tr.down').count()).toBe(0);
    await soon(() => page.locator('.spacetime line.chosen').count()).toBe(1);

    await page.keyboard.press('n');
    await soon(() => text('.steps [aria-current] .ordinal')).toBe(String(fault + 2));
    await page.locator('.timeline .step').first().click();
    await page.reload();
    await soon(() => text('.steps [aria-current] .ordinal')).toBe('1');
    expect(heard).toEqual([]);
  });

  it('a Node service shows its source lines and its transactions, and nothing of replicas', {
    ...REPETITION,
    timeout: 300_000,
  }, async () => {
    const config = ['--config', join(import.meta.dirname, '../../../examples/shop/firedrill.config.ts')];
    const run = await firedrill('run', ...config, '--seeds', '1..30', '--jobs', '1', '--reports', scratch(), '--json');
    const model = await modelOf(
      JSON.parse(run.out).runs.find(({ bundle }: { bundle: unknown }) => bundle).bundle,
      ...config,
    );
    const statement = (atUs: number, session: number, text: string): ReportStatement => ({
      ...{
        event: 0,
        atUs,
        sentUs: atUs,
        host: 0,
        client: 1,
        session,
        transaction: session,
        site: '',
        text,
        outcome: 'ok',
      },
    });
    const statements = [
      statement(1, 3, 'earlier'),
      statement(2, 1, 'read 1'),
      statement(3, 2, 'read 2'),
      statement(4, 1, 'write 1'),
      statement(5, 2, '<b>write 2'),
    ];
    const { page, heard } = await opened(withDetail(model, { statements }));
    await page.locator('.steps button', { hasText: 'bank.ts:12' }).first().click();
    await soon(() => page.locator('.code .here').textContent()).toContain('await appendFile(');
    const column = (number: number) => page.locator(`.transactions td:nth-child(${number}) .sql`).allTextContents();
    expect([await column(2), await column(3), await column(4)]).toEqual([
      ['read 1', 'write 1'],
      ['read 2', '<b>write 2'],
      [],
    ]);
    expect(await page.locator('main').textContent()).not.toMatch(/replica|term of/i);
    expect(heard).toEqual([]);
  });

  it('a passed gate has the rows of its report', async () => {
    const model = await modelOf(await bundleFile(REMOVE_NODE));
    const rows = [{ label: 'Caveats', items: ['one', 'another'] }];
    const gate = { verdict: 'passed', policy: 'gate.yaml', policySha256: 'ab', reasons: [] } as const;
    const { page } = await opened({ ...model, kind: 'gate', gate, rows });
    expect(await page.locator('main section', { hasText: 'What this verdict leaves out' }).textContent()).toMatch(
      /^What this verdict leaves outCaveats: one; another$/,
    );
  });
});
