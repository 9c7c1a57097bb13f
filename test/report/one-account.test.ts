/** Every view of a stored failure has the same headline and the same steps. Nothing is simulated. */
import { cpSync, globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readIntact } from '../../src/campaign/storage/bundles/bundle.ts';
import { fuzzText, withEntries } from '../../src/cli/fuzz/text.ts';
import { gateText } from '../../src/cli/gate/text.ts';
import { accountOfRun, runEnding } from '../../src/cli/run/ending.ts';
import type { Account } from '../../src/report/account.ts';
import { type Brief, type Explanation, secondsText } from '../../src/report/explanation.ts';
import type { AccountJson } from '../../src/report/failure.ts';
import { stepsLines } from '../../src/report/tui/panes/steps.ts';
import { inProcess } from '../support/in-process.ts';
import { inChromium, soon } from './page/browser.ts';
import { enterRecords, readJson, storedGate } from './screens/records.ts';

const FAILURES = join(import.meta.dirname, '../fixtures/failures');
/** The last one is a lost write that an earlier release has stored. */
const BUNDLES = [
  ...globSync('*.json', { cwd: FAILURES }).sort(),
  'night-failed/runs/kv-swarm-swarm-1-232d745f-shrunk.json',
];
const PLAIN = { colour: false };
const [SHORT, NUMBERED] = [/^ +(?=\d+\.\d{3} s {2})/m, /^>? *\d+\. +(?=\d+\.\d{3} s )/m];
/** A crowded screen cuts the end off a step. */
const BEGINNING = 30;

interface View {
  /** All that comes before the first step. */
  readonly head: string;
  readonly steps: readonly string[];
  readonly mayCut?: boolean;
}

const ENTITIES: Record<string, string> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" };

/** Without the escapes of Markdown and XML, and without the breaks of lines. */
const wordsOf = (text: string): string =>
  text
    .replaceAll('\\', '')
    .replace(/&(#?\w+);/g, (_, name) => ENTITIES[name] ?? String.fromCodePoint(Number(name.slice(1))))
    .replace(/\s+/g, ' ');

function viewOf(text: string, step: RegExp): View {
  const [head = '', ...steps] = text.split(step);
  return { head, steps, mayCut: step === SHORT };
}

const jsonView = ({ headline, steps }: AccountJson): View => ({
  head: headline,
  steps: steps.map(({ atUs, actor, text, source, mark }) => [secondsText(atUs), actor, text, source, mark].join(' ')),
});

function expectAccount(name: string, { head, steps, mayCut }: View, brief: Brief): void {
  expect(wordsOf(head), name).toContain(wordsOf(brief.symptom));
  expect(steps.length, name).toBe(brief.steps.length);
  for (const [index, { atUs, actor, text, source = '', mark = '' }] of brief.steps.entries()) {
    const parts = mayCut ? [text.slice(0, BEGINNING)] : [text, source, mark];
    for (const part of [secondsText(atUs), actor, ...parts])
      expect(wordsOf(steps[index]!), name).toContain(wordsOf(part));
  }
}

function stored(path: string): Explanation {
  enterRecords();
  cpSync(FAILURES, '.', { recursive: true });
  // With a config that cannot be used, the commands show what is stored.
  writeFileSync('firedrill.config.mjs', 'export default 0;');
  return (readIntact(path).content['account'] as Account).explanation;
}

const printed = async (...words: string[]): Promise<string> => (await inProcess(process.cwd(), ...words)).out;

/** The ends of the three commands that find failures, as if they had found this one. */
function foundViews(path: string, explanation: Explanation): Record<string, View> {
  const { plan, expected } = readJson(path);
  const result = { ...expected, plan, traceHash: expected.hash, findings: [], reached: [] };
  const run = { result, expected: false, wallMs: 0, bundle: path, again: '' };
  const ending = runEnding([run], new Map([[run, explanation]]), { exitCode: 1, isOnlyBlock: true }, PLAIN);
  const night = readJson('night-failed/fuzz.json');
  night.signatures = [{ ...night.signatures[0], bundle: path, otherSymptoms: [] }];
  const gate = storedGate('gate-failed');
  Object.assign(gate.model.signatures[0]!.detail!, { explanation });
  return {
    run: viewOf(ending, SHORT),
    'run --json': jsonView(accountOfRun(run, explanation)),
    fuzz: viewOf(fuzzText(night, PLAIN), SHORT),
    'fuzz --json': jsonView(withEntries(night)[0]!.account!),
    gate: viewOf(gateText(gate, PLAIN), SHORT),
  };
}

async function savedViews(path: string, explanation: Explanation): Promise<Record<string, View>> {
  const report = (format: string): Promise<string> => printed('report', path, '--format', format);
  const terminalView = stepsLines(explanation, 0, 99, 240).map((line) => line.map(({ text }) => text).join(''));
  return {
    replay: viewOf(await printed('replay', path), SHORT),
    'replay --verbose': viewOf(await printed('replay', path, '--verbose'), NUMBERED),
    'replay --json': jsonView(JSON.parse(await printed('replay', path, '--json')).account),
    tui: viewOf(terminalView.join('\n'), NUMBERED),
    markdown: viewOf((await report('markdown')).split('<details>')[0]!, NUMBERED),
    junit: viewOf(await report('junit'), NUMBERED),
    github: viewOf(decodeURIComponent(await report('github')), NUMBERED),
    json: jsonView(JSON.parse(await report('json')).signatures[0].account),
  };
}

it('the stored failures are twelve, and no two have one headline', () => {
  const headlines = BUNDLES.map((path) => stored(path).brief!.symptom.replace(/\d+/g, '#'));
  expect(new Set(headlines).size).toBe(12);
});

it.each(BUNDLES)('%s has one account in all texts', async (path) => {
  const explanation = stored(path);
  const views = { ...(await savedViews(path, explanation)), ...foundViews(path, explanation) };
  for (const [name, view] of Object.entries(views)) expectAccount(name, view, explanation.brief!);
});

describe('in a browser', { timeout: 120_000 }, () => {
  const opened = inChromium();

  it.each(BUNDLES)('%s has that account on its page and in the list of failures', async (path) => {
    const { brief } = stored(path);
    writeFileSync('page.html', await printed('report', path, '--format', 'html', '--out', '-'));
    const { page, heard } = await opened(join(process.cwd(), 'page.html'), '#/failure/1');
    const shown = async (headline: string, steps: string): Promise<View> => ({
      head: await page.locator(headline).innerText(),
      steps: await page.locator(steps).allTextContents(),
    });
    expectAccount('page', await shown('.headline', '.steps li'), brief!);
    expect(await page.locator('.round-faults li').allTextContents()).toEqual(brief!.faults ?? []);
    await page.getByRole('link', { name: 'Overview' }).click();
    await soon(() => page.locator('.brief').count()).toBe(1);
    expectAccount('overview', await shown('.card h3', '.brief tr'), brief!);
    expect(heard).toEqual([]);
  });
});
