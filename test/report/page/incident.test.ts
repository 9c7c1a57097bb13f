import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { IncidentSums } from '../../../src/commands/report/incidents.ts';
import { ownPages } from '../../../src/report/scenarios/pages.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { HOSTILE } from '../export-model.ts';
import { inChromium, soon } from './browser.ts';

it('a report keeps the unexpected and the slowest runs of a scenario, and the two ends of a long output', () => {
  const sums = new IncidentSums();
  const commands = [{ stdout: `first ${'. '.repeat(9_000)}last`, stderr: '' }];
  for (const [seed, alertToRecoveryUs] of [5, 9, -1, 7, 8].entries())
    sums.add(
      { scenario: 'one', seed, expected: seed !== 2, alertToRecoveryUs } as never,
      {} as never,
      commands as never,
    );
  expect(sums.all.map(({ run }) => run.seed)).toEqual([2, 1, 4]);
  expect(sums.all[0]!.commands[0]!.stdout).toMatch(/^first [. ]+\n\[14010 characters are left out.*\n[. ]+last$/);
});

it("no scenario's script has a wrong ordinal or a range of one value", () => {
  const pages = ownPages();
  const texts = pages.ids.flatMap((id) => pages.page(id)!.breaks.map(({ text }) => text));
  expect(texts.filter((text) => /\b[123]th\b|\b(\d+ m?s) to \1/.test(text))).toEqual([]);
});

it('--html takes only the name of a page, so that it replaces no other file', async () => {
  const { code, err } = await inProcess(scratch(), 'run', 'quorum-loss', '--html', 'plan.json');
  expect([code, err]).toEqual([64, expect.stringContaining('ends in .html')]);
});

describe('the page of an incident', () => {
  const opened = inChromium();

  it('has the alerts, the commands and the recovery, and claims nothing of a run that did not pass', async () => {
    const folder = scratch();
    const words = 'run quorum-loss --seed 1 --jobs 1 --json --html pages/incident.html'.split(' ');
    const { code, out } = await inProcess(folder, ...words);
    expect(code).toBe(0);
    const document = JSON.parse(out);
    const [run] = document.runs;

    const { page, heard } = await opened(join(folder, 'pages/incident.html'));
    const rows = (kind: string) => page.locator(`.course [data-kind="${kind}"]`).allTextContents();
    expect((await rows('alert'))[0]).toMatch(/^1:00\.0alertQuorumLost/);
    expect((await rows('resolve'))[0]).toContain('node2$ systemctl start kimberlite');
    expect((await rows('diagnose')).join()).toContain('Connection refused');
    expect((await rows('recovered'))[0]).toContain(
      `${(run.alertToRecoveryUs / 1e6).toFixed(1)} s after the alert; the target is 2 min 00 s`,
    );
    expect(await page.locator('main').textContent()).toContain('no view has two leaders');
    await page.getByText("The scenario's script").click();
    await soon(() => page.locator('main').textContent()).toMatch(/What happened in each run.*What a pass shows/s);

    run.verdict = 'inconclusive';
    run.commands[0].stdout = HOSTILE;
    writeFileSync(join(folder, 'runs.json'), JSON.stringify(document));
    await inProcess(folder, 'report', 'runs.json', '--out', 'other.html');
    const other = await opened(join(folder, 'other.html'));
    const text = await other.page.locator('main').textContent();
    expect(text).toContain('It did not pass');
    expect(text).not.toContain('no view has two leaders');
    expect([...heard, ...other.heard]).toEqual([]);
    expect(await other.page.locator('main :is(img, script)').count()).toBe(0);

    await inProcess(folder, 'report', 'runs.json', '--format', 'json', '--out', 'kept.json');
    expect(JSON.parse(readFileSync(join(folder, 'kept.json'), 'utf8')).incidents).toHaveLength(1);
    expect((await inProcess(folder, 'report', 'kept.json', '--out', 'kept.html')).code).toBe(0);
  });
});
