// @module-tag always

/** Whole screens, from stored records and without a run. After a change of wording, use --update and read the diff. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { fuzzText } from '../../src/cli/fuzz/text.ts';
import { sessionOf } from '../../src/cli/tui/tui.ts';
import { painter } from '../../src/report/paint.ts';
import { screenLines } from '../../src/report/tui/screen.ts';
import { firstView } from '../../src/report/tui/view.ts';
import { ownEngine } from '../../src/results/own-engine.ts';
import { listen } from '../cli/kit.ts';
import { firedrill } from '../support/firedrill.ts';
import { enterRecords, gateScreen, readJson, STORED } from './records.ts';

/** Any change of the source would add this remark. test/cli/artifact.test.ts checks it. */
const OTHER_BUILD = /^This recording is of another build.*\n/m;

function expectScreen(name: string, text: string): Promise<void> {
  return expect(text.replace(OTHER_BUILD, '')).toMatchFileSnapshot(join(import.meta.dirname, `snapshots/${name}.txt`));
}

it.each(['gate-passed', 'gate-failed'])('%s', (name) => expectScreen(name, gateScreen(STORED, name)));

it.each(['night-passed', 'night-failed'])('%s', (name) => {
  enterRecords();
  return expectScreen(name, fuzzText(readJson(name, 'fuzz.json'), painter(false), 120));
});

it.each([
  ['replay', 'replay BUNDLE --no-config'],
  ['replay-logs', 'replay BUNDLE --logs --no-config'],
  ['failure-summary', 'report BUNDLE --format markdown --no-config'],
  ['gate-passed-summary', 'report gate-passed/report.json --format markdown --no-config'],
  ['gate-failed-summary', 'report gate-failed/report.json --format markdown --no-config'],
  ['night-passed-summary', 'report night-passed/campaigns.db --format markdown --no-config'],
  ['night-failed-summary', 'report night-failed/campaigns.db --format markdown --no-config'],
])('%s', async (name, line) => {
  const typed = line.replace('BUNDLE', enterRecords().bundle);
  const { code, out, err } = await firedrill(...typed.split(' '));
  await expectScreen(name, `$ firedrill ${typed}\n${out}${err}[exit code ${code}]\n`);
});

it('terminal-view', async () => {
  const options = { what: enterRecords().bundle, variant: null, seed: { kind: 'unset' }, compare: false, other: null };
  const session = await sessionOf(options, listen(), ownEngine({ firedrill: '0', node: 'v0' }));
  const lines = screenLines(session, firstView(session), { columns: 120, rows: 36 });
  const texts = lines.map((segments) => segments.map(({ text }) => text).join(''));
  await expectScreen('terminal-view', texts.map((text) => `${text.trimEnd()}\n`).join(''));
});
