/** The operations of a workload in the page and in the terminal view, from the recordings of real failures. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { htmlReport } from '../../../src/commands/report/html.ts';
import { recordedModel } from '../../../src/commands/report/recorded.ts';
import type { ClientOperation } from '../../../src/report/clients/history.ts';
import { condensed } from '../../../src/report/recording/client-history.ts';
import { SavedRun } from '../../../src/report/recording/load.ts';
import { operationLines } from '../../../src/report/tui/panes/operations.ts';
import { rowOfStep } from '../../../src/report/tui/panes/steps.ts';
import { screenLines } from '../../../src/report/tui/screen.ts';
import { firstView, type View } from '../../../src/report/tui/view.ts';
import { needs } from '../../programs/linux/kit.ts';
import { raftProject } from '../../programs/linux/raft-store.ts';
import { inProcess } from '../../support/in-process.ts';
import { REPETITION } from '../../support/sweep.ts';
import { HOSTILE } from '../export-model.ts';
import { inChromium, soon } from './browser.ts';

const FIXTURES = join(import.meta.dirname, '../../fixtures');

afterEach(() => void vi.unstubAllEnvs());

function savedIn(folder: string): SavedRun {
  return new SavedRun(globSync(join(folder, 'runs/*.recording'))[0]!.replace(/recording$/, 'json'));
}

async function failureOf(bug: string): Promise<SavedRun> {
  const cwd = raftProject();
  vi.stubEnv('BUG', bug);
  const fails = async (seed: string) =>
    (await inProcess(cwd, 'run', `witnesses/w-${bug}.yaml`, '--seed', seed, '--jobs', '1')).code === 1;
  let hasFailed = false;
  for (const seed of ['1', '2', '3', '4']) hasFailed ||= await fails(seed);
  expect(hasFailed).toBe(true);
  return savedIn(join(cwd, 'reports'));
}

const modelOf = (saved: SavedRun, otherBuild?: string) => recordedModel(saved, 'bundle.json', [], otherBuild);
const textOf = (lines: ReturnType<typeof screenLines>): string =>
  lines.map((line) => line.map(({ text }) => text).join('')).join('\n');

const manyOperations = (): ClientOperation[] =>
  Array.from({ length: 100_000 }, (_, at) => ({
    client: `workload-${at % 5}`,
    callUs: at * 1_000,
    endUs: at * 1_000 + (at === 50_000 ? 9e6 : 300 + ((at * 7_919) % 4_000)),
    ending: at % 2 === 0 ? 'written' : 'answered',
    text: `get k${at} on n1 returns ${HOSTILE}`,
    ...((at === 10 || at === 90_000) && { number: at === 10 ? 1 : 2 }),
  }));

// skipped: there is no Chromium on this machine (said in browser.ts).
describe.skipIf(!needs())('the history of a failure', { timeout: 600_000 }, () => {
  const opened = inChromium();

  it('shows a lost write with its faults and leaders, also in the terminal', async () => {
    const saved = await failureOf('ack-before-sync');
    const { page, heard } = await opened(await modelOf(saved));
    const bars = page.locator('.operation.contradicts');
    expect(await bars.first().textContent()).toMatch(/^#1 append v\d+ on n\dacknowledged with offset \d+$/);
    expect(await page.locator('.answers').textContent()).toMatch(/host\.power-loss.*leader.*latency.*#1/);
    expect(await page.locator('.answers .leads').count()).toBeGreaterThan(1);
    expect(await page.locator('.node-output').textContent()).toContain('#1 append');
    await bars.first().click();
    await soon(() => page.locator('.steps [aria-current]').textContent()).toMatch(/acknowledges v\d+/);
    expect(heard).toEqual([]);

    const run = saved.view();
    const session = { runs: [run], comparison: null } as const;
    const screen = (view: Partial<View>) =>
      textOf(screenLines(session, { ...firstView(session), ...view }, { columns: 80, rows: 23 }));
    expect(screen({})).toMatch(/workload-\d +\[=+\] +#1 append.*workload-\d +\[=+\] +#2 /s);
    const step = run.facts.explained!.steps.at(-1)!;
    expect(screen({ showsSteps: false, row: rowOfStep(run, step) })).toMatch(/^>.* #2 /m);
  });

  it('shows a stale read after the write that it misses', REPETITION, async () => {
    const { page } = await opened(await modelOf(await failureOf('lease-on-wall-clock')));
    const boxOf = (hasText: string) => page.locator('.contradicts', { hasText }).last().locator('rect').boundingBox();
    const [write, read] = [(await boxOf(' put '))!, (await boxOf(' get '))!];
    expect(read.x).toBeGreaterThan(write.x + write.width);
  });

  it('begins a stall with the plots, in which one node stays behind', REPETITION, async () => {
    const { page } = await opened(await modelOf(await failureOf('newer-term-ignored')));
    expect(await page.locator('.history h2').first().textContent()).toBe('Answers and latency');
    expect(await page.locator('.commits path').count()).toBe(3);
    expect(await page.locator('.answers text', { hasText: /^n\d at \d+$/ }).count()).toBe(1);
  });

  it('is left out for a former recording', async () => {
    const { page, heard } = await opened(await modelOf(savedIn(join(FIXTURES, '0.3.0/night')), 'Another build.'));
    expect(await page.locator('.other-build').textContent()).toBe('Another build.');
    expect([await page.locator('.timeline').count(), await page.locator('.history').count(), heard]).toEqual([
      1,
      0,
      [],
    ]);
  });

  it('stays small with 100,000 operations, whose values stay text', async () => {
    const model = await modelOf(savedIn(join(FIXTURES, '0.3.0/night')));
    const detail = model.signatures[0]!.detail!;
    const history = condensed(manyOperations(), detail.trace, []);
    expect(history.latencies).toContainEqual([5e7, 9e6, 'written']);
    Object.assign(detail, { history });
    expect(htmlReport(model).length).toBeLessThan(1e6);
    const { page, heard } = await opened(model);
    expect(await page.locator('.endings').textContent()).toContain('acknowledged writes: 50,000');
    await page.locator('.contradicts').last().hover();
    await soon(() => page.locator('.said').textContent()).toContain('#2 get k90000 on n1 returns </script><img src=x');
    await page.locator('.answers').click();
    await soon(() => page.locator('.paging').textContent()).toMatch(
      /2,000 of 100,000 .*Left out between these bars: 8\d,/,
    );
    await page.getByText('Later').click();
    await soon(() => page.locator('.paging').textContent()).not.toContain('Left out');
    await page.getByText('Show the contradiction').click();
    await soon(() => page.locator('.contradicts').count()).toBe(2);
    expect(await page.locator('.history *').count()).toBeLessThan(6_000);
    expect([await page.locator('img').count(), heard]).toEqual([0, []]);
  });
});

it('the bars of the terminal keep the order of calls and answers, and pass no escape on', () => {
  const operations: ClientOperation[] = [
    { client: 'a', callUs: 1, endUs: 9, ending: 'written', text: 'put', number: 1 },
    { client: 'b', callUs: 5, endUs: 7, ending: 'unknown', text: 'cas', number: 2 },
    { client: 'a', callUs: 5e6, endUs: 5e6, ending: 'answered', text: 'get \u001b[2J', number: 3 },
  ];
  expect(
    textOf(operationLines(operations, 9, 80))
      .split('\n')
      .slice(1, -1),
  ).toEqual([' a [===]       #1 put', ' b   [.......? #2 cas', ' a       [=]   #3 get ?[2J']);
});
