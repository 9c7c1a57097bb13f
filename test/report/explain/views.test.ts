/** All views of a cluster's failure have the same steps, with more or less detail. */
import { describe, expect, it } from 'vitest';
import { recordedModel } from '../../../src/commands/report/recorded.ts';
import { type Explanation, secondsText } from '../../../src/report/explanation.ts';
import { markdownReport } from '../../../src/report/export/markdown.ts';
import { textReport } from '../../../src/report/export/text.ts';
import { failureOf } from '../../../src/report/failure.ts';
import type { ReportModel } from '../../../src/report/model.ts';
import { recordingBeside } from '../../../src/report/recording/load.ts';
import { screenText } from '../../../src/report/screen/screen.ts';
import { stepsLines } from '../../../src/report/tui/panes/steps.ts';
import { inChromium, soon } from '../page/browser.ts';
import { enterRecords } from '../screens/records.ts';
import { at, contradiction, explanationOf, leads, N1, N2, N3, prints, restarts, sends, writes } from './traces.ts';

const OWN_WORDS = `the flusher has ended, because ${'one more record was out of order, and '.repeat(9)}nothing is saved`;

/** It has more links than steps, and a line of a node that is longer than any limit for a step. */
const made = (): Explanation =>
  explanationOf('INV-WORKLOAD', 'lost', { problem: 'v101 is gone' }, [
    ...leads(700, N1, 1),
    ...restarts(800, N3),
    prints(900, N3, `WARN ${OWN_WORDS}`),
    writes(1_002, N2, 'v101', [at('write_all', 9), at('turn', 21)]),
    sends(1_003, N2, N1, 40, [at('flush', 5), at('turn', 22)]),
    [1_004, N2, { type: 'sync-begin', path: '/data/wal', stack: [at('turn', 23)] }],
    ...restarts(1_100, N2),
    ...restarts(1_200, N1),
    prints(1_290, N3, 'WARN voted for n2 in term 2'),
    ...leads(1_300, N2, 2),
    ...contradiction(N1),
  ]);

/** The report of a stored failure, whose own explanation has the two lists of 0.4.0. */
async function modelWith(explanation?: Explanation): Promise<ReportModel> {
  const { bundle } = enterRecords();
  const model = await recordedModel(recordingBeside(bundle)!, bundle, [], undefined);
  Object.assign(model.signatures[0]!.detail!, explanation && { explanation });
  return model;
}

const explanationIn = ({ signatures }: ReportModel): Explanation => signatures[0]!.detail!.explanation!;

/** Each text has a step at each match of its pattern. */
function textViews(model: ReportModel): Record<string, readonly [string, RegExp]> {
  const explanation = explanationIn(model);
  const failures = [{ label: 'FAILED', document: failureOf(model.signatures[0]!.detail!.run, explanation) }] as const;
  const screen = { failures, rows: [], details: [], verdict: { tone: 'bad', text: '' }, linesMax: 20 } as const;
  const [markdown = '', folded = ''] = markdownReport(model).split('<details>');
  const terminalView = stepsLines(explanation, 0, 20, 100).map((line) => line.map(({ text }) => text).join(''));
  const [plain, numbered] = [/^ +(?=\d+\.\d+ s {2})/m, /^>? *\d+\. +(?=\d+\.\d+ s )/m];
  return {
    terminal: [screenText(screen, { colour: false }), plain],
    verbose: [screenText(screen, { colour: false, isVerbose: true }), numbered],
    markdown: [markdown, numbered],
    'folded Markdown': [folded.split('</details>')[0]!, numbered],
    text: [/^Steps\n.*?\n\n/ms.exec(textReport(model))![0], plain],
    'terminal view': [terminalView.join('\n'), numbered],
  };
}

function expectSteps(view: string, shown: readonly string[], { brief }: Explanation): void {
  expect(shown.length, view).toBe(brief!.steps.length);
  for (const [index, { atUs, actor, text, source, mark }] of brief!.steps.entries()) {
    const words = shown[index]!.replaceAll('\\', '').replace(/\s+/g, ' ');
    for (const part of [secondsText(atUs), actor, text, source ?? '', mark ?? '']) expect(words, view).toContain(part);
  }
}

it('a failure has one list of steps, and what has no room in it is among their details', () => {
  const { steps, brief } = made();
  expect(brief!.steps.map(({ stack, plannedAs, ...step }) => step)).toEqual(
    steps.map(({ details, event, host, operation, states, ...step }) => step),
  );
  expect(steps.map(({ text }) => text)).toContain(`"${OWN_WORDS}"`);
  expect(steps).toHaveLength(10);
  expect(steps[0]!.text).toMatch(/^leads in term 1/);
  expect(steps.flatMap(({ details }) => details).join('\n')).toMatch(/^at 1\.290 s, n3: "voted for n2 in term 2"/m);
});

describe.each([
  ['a new failure', made],
  ['a failure that 0.4.0 has stored', () => undefined],
])('%s', { timeout: 120_000 }, (_name, make) => {
  it('has the same steps in the terminal, with --verbose, in Markdown, in text and in the terminal view', async () => {
    const model = await modelWith(make());
    for (const [view, [text, pattern]] of Object.entries(textViews(model)))
      expectSteps(view, text.split(pattern).slice(1), explanationIn(model));
  });

  describe('in a browser', () => {
    const opened = inChromium();

    it("has those steps in the list of failures and on the failure's page", async () => {
      const model = await modelWith(make());
      const { page, heard } = await opened(model, '#failure/1');
      expectSteps('page', await page.locator('.steps li').allTextContents(), explanationIn(model));
      await page.evaluate("location.hash = '#failures'");
      await soon(() => page.locator('.brief tr').count()).toBeGreaterThan(0);
      expectSteps('overview', await page.locator('.brief tr').allTextContents(), explanationIn(model));
      expect(heard).toEqual([]);
    });
  });
});

describe('the plots of a page', { timeout: 120_000 }, () => {
  const opened = inChromium();

  it('open on the time of the steps, and can show the whole run', async () => {
    const model = await modelWith();
    const { history } = model.signatures[0]!.detail!;
    Object.assign(history!, { answers: [...history!.answers, ...Array(160).fill([1, 0, 0, 0])] });
    const { page } = await opened(model, '#failure/1');
    const ticks = async (): Promise<number[]> =>
      (await page.locator('.answers [aria-label="x-axis tick label"] text').allTextContents()).map(Number.parseFloat);
    expect(Math.min(...(await ticks()))).toBeGreaterThan(0.4);
    expect(Math.max(...(await ticks()))).toBeLessThan(2.7);
    await page.getByLabel('show the whole run').check();
    await soon(async () => Math.max(...(await ticks()))).toBeGreaterThanOrEqual(40);
  });
});
