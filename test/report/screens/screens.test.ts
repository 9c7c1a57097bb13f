// @module-tag always

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { fuzzText } from '../../../src/cli/fuzz/text.ts';
import { gateText } from '../../../src/cli/gate/text.ts';
import { showRecording } from '../../../src/cli/replay/recorded.ts';
import { replayText } from '../../../src/cli/replay/replay.ts';
import { runEnding } from '../../../src/cli/run/ending.ts';
/** Whole screens, from stored records and without a run. After a change of wording, use --update and read the diff. */
import { shrunkText } from '../../../src/cli/shrink/text.ts';
import { sessionOf } from '../../../src/cli/tui/tui.ts';
import { ownEngine } from '../../../src/commands/runner/own-engine.ts';
import { recordingBeside } from '../../../src/report/recording/load.ts';
import { rowsOf } from '../../../src/report/rows.ts';
import { screenLines } from '../../../src/report/tui/screen.ts';
import { firstView } from '../../../src/report/tui/view.ts';
import { listen } from '../../cli/kit.ts';
import { firedrill } from '../../support/firedrill.ts';
import { enterRecords, readJson, STORED, storedGate } from './records.ts';

/** Any change of the source would add a remark on the other build. test/cli/artifact.test.ts checks it. */
const OTHER_BUILD = /^This recording is of another build.*\n/m;

function expectScreen(name: string, text: string): Promise<void> {
  return expect(text.replace(OTHER_BUILD, '')).toMatchFileSnapshot(join(import.meta.dirname, `snapshots/${name}.txt`));
}

describe.each([
  ['', { colour: false }],
  ['-verbose', { colour: false, isVerbose: true, columns: 120 }],
])('screens%s', (suffix, style) => {
  it.each(['gate-passed', 'gate-failed'])('%s', (name) => {
    enterRecords();
    return expectScreen(name + suffix, gateText(storedGate(name), style));
  });

  it.each(['night-passed', 'night-failed'])('%s', (name) => {
    enterRecords();
    return expectScreen(name + suffix, fuzzText(readJson(name, 'fuzz.json'), style));
  });
});

it('night-inconclusive', () => {
  const report = readJson(STORED, 'night-passed/fuzz.json');
  const text = '1 of 2 runs is inconclusive, and the limit is 2.5 %; kv with random faults, seed 2 is excused';
  const verdict = { reasons: [{ rule: 'too-many-inconclusive', text, replay: null }], exitCode: 2 };
  const summary = { ...report.summary, passed: 1, inconclusive: 1 };
  const rows = rowsOf({ totals: summary, exercised: report.exercised });
  return expectScreen('night-inconclusive', fuzzText({ ...report, ...verdict, summary, rows }, listen()));
});

describe('one failure', () => {
  function stored() {
    const { bundle: path } = enterRecords();
    const saved = recordingBeside(path)!;
    const options = { bundle: path, fromUs: null, untilUs: null, node: null, kinds: [], json: false };
    const engine = ownEngine({ firedrill: '0', node: saved.bundle.node });
    return { path, saved, options, engine, result: saved.result, explanation: saved.summary.account.explanation };
  }

  it('run', () => {
    const { path, result, explanation } = stored();
    const run = { result, expected: false, wallMs: 0, bundle: path, again: '' };
    const ending = { exitCode: 1, isOnlyBlock: true };
    return expectScreen('run', runEnding([run], new Map([[run, explanation]]), ending, listen()));
  });

  it('replay', () => {
    const { saved, explanation, ...rest } = stored();
    const same = {
      differs: [],
      window: null,
      part: [],
      calls: [],
      inspected: {},
      tested: undefined,
      onPack: undefined,
    };
    const report = { ...rest, ...same, bundle: saved.bundle, explained: explanation, isUnchecked: false };
    return expectScreen('replay', replayText(report, listen()));
  });

  it('replay-recorded', () => {
    const [{ saved, options, engine }, heard] = [stored(), listen()];
    expect(showRecording(saved, options, heard, engine)).toBe(2);
    return expectScreen('replay-recorded', heard.out);
  });

  it('shrink', () => {
    const { path, result, explanation } = stored();
    const { plan, findings, traceHash, events } = result;
    const minimal = {
      faults: plan.faults.length,
      steps: 0,
      decisions: 0,
      operations: 0,
      clients: 3,
      replicas: 1,
      events,
    };
    const original = { ...minimal, faults: 40, events: 9_000 };
    const search = { original, minimal, runs: 30, ended: 'time', events: [], neighbours: [] } as const;
    const story = { ...search, plan, finding: findings[0]!, explanation };
    return expectScreen(
      'shrink',
      shrunkText(story, { bundle: path, scenario: null, traceHash, isExpected: false }, listen()),
    );
  });
});

it.each([
  ['replay-verbose', 'replay BUNDLE --verbose --no-config'],
  ['replay-logs', 'replay BUNDLE --logs --no-config'],
  ['failure-summary', 'report BUNDLE --format markdown --no-config'],
  ['failure-text', 'report BUNDLE --format text --no-config'],
  ['gate-passed-summary', 'report gate-passed/report.json --format markdown --no-config'],
  ['gate-failed-summary', 'report gate-failed/report.json --format markdown --no-config'],
  ['night-passed-summary', 'report night-passed/campaigns.db --format markdown --no-config'],
  ['night-failed-summary', 'report night-failed/campaigns.db --format markdown --no-config'],
])('%s', async (name, line) => {
  const typed = line.replace('BUNDLE', enterRecords().bundle);
  const { code, out, err } = await firedrill(...typed.split(' '));
  await expectScreen(name, `$ firedrill ${typed}\n${err}${out}[exit code ${code}]\n`);
});

it('terminal-view', async () => {
  const options = { what: enterRecords().bundle, variant: null, seed: { kind: 'unset' }, compare: false, other: null };
  const session = await sessionOf(options, listen(), ownEngine({ firedrill: '0', node: 'v0' }));
  const lines = screenLines(session, firstView(session), { columns: 120, rows: 36 });
  const texts = lines.map((segments) => segments.map(({ text }) => text).join(''));
  await expectScreen('terminal-view', texts.map((text) => `${text.trimEnd()}\n`).join(''));
});
