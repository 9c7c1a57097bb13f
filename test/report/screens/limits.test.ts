// @module-tag always

import { execFileSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { failureScreen } from '../../../src/cli/failure-screen.ts';
import { fuzzText } from '../../../src/cli/fuzz/text.ts';
import { gateText } from '../../../src/cli/gate/text.ts';
/** The sizes of screens hold whatever the texts are. */
import { declareSecret, forgetSecrets } from '../../../src/plan/secrets/masking.ts';
import { shellWord } from '../../../src/plan/shell-word.ts';
import { paramWords } from '../../../src/report/explain/param-words.ts';
import type { Explanation, Step } from '../../../src/report/explanation.ts';
import { widthOf } from '../../../src/report/fitted-table.ts';
import { command, fitted, row } from '../../../src/report/screen/parts.ts';
import { screenText } from '../../../src/report/screen/screen.ts';
import { samplePlan } from '../../support/sample-plan.ts';
import { changedGate, enterRecords, readJson, storedGate } from './records.ts';

const PLAIN = { colour: false };
const LONG = [
  ['words', 'the store cannot go on '.repeat(40)],
  ['a path', '/var/lib/store'.repeat(60)],
  ['wide signs', '書き込みが失われた'.repeat(60)],
  ['controls', 'a\n::error::b\t\u001b[2J##[c] '.repeat(30)],
];
const many = <Item>(count: number, item: Item): Item[] => Array.from({ length: count }, () => structuredClone(item));

function expectWithin(text: string, linesMax: number): void {
  expect(text.trimEnd().split('\n').length, text).toBeLessThanOrEqual(linesMax);
  expect(widthOf(text), text).toBeLessThanOrEqual(100);
  expect(text).not.toMatch(/[^\P{Cc}\n]/u);
}

it.each(LONG)('a failure with %s takes 20 lines, and keeps its lines of code', (_, text) => {
  const source = `${text}/raft.c:322`;
  const step: Step = { atUs: 9e9, event: 0, host: 0, actor: text, kind: 'event', text, details: [text], source };
  const older: Explanation = { headline: text, steps: many(14, step), notes: [text] };
  const steps = many(10, { ...step, mark: text });
  const brief = { symptom: text, facts: many(3, text), steps, otherFaults: 9, faults: many(5, text) };
  for (const explanation of [older, { ...older, brief }]) {
    const plan = samplePlan({ scenario: text });
    const failure = { path: 'folder/'.repeat(30), plan, traceHash: 'ab'.repeat(8), explanation, isExpected: false };
    const screen = screenText(failureScreen(failure, [text, text], { tone: 'bad', text: 'FAILED' }), PLAIN);
    expectWithin(screen, 20);
    expect(screen.match(/raft\.c:322/g)).toHaveLength(10);
  }
});

it("a node's own line stays whole on a full screen", () => {
  const text = `${'the store cannot go on '.repeat(12)}after entry 14`;
  const step = { atUs: 0, actor: 'n1', kind: 'event', text } as const;
  const brief = {
    symptom: text,
    facts: many(3, text),
    steps: [...many(9, step), { ...step, isWhole: true }],
    otherFaults: 0,
  };
  const explanation = { headline: text, steps: [], notes: [], brief };
  const failure = { path: 'a.json', plan: samplePlan(), traceHash: 'ab'.repeat(8), explanation, isExpected: false };
  const screen = screenText(failureScreen(failure, [], { tone: 'bad', text: 'FAILED' }), PLAIN);
  expectWithin(screen, 20);
  expect(screen.replace(/\s+/g, ' ')).toContain(`n1 ${text}`);
});

it.each(LONG)('a passed gate with %s takes 12 lines, and shows each kind of limit', (_, text) => {
  enterRecords();
  const list = many(9, text);
  const changes = {
    ...{ subject: text, runsBySystem: { kimberlite: 1 }, dirty: true, restsOn: list, notSimulated: list, corpus: list },
    waived: many(3, { scenario: text, signature: text, owner: text, runs: 1 }),
    policy: { file: text, name: text, sha256: '' },
  };
  const screen = gateText({ ...changedGate('gate-passed', changes), written: [text] }, PLAIN);
  expectWithin(screen, 12);
  expect(screen).toMatch(/Left out.*; and \d+ more.*3 accepted failures.*uncommitted changes.*\ngate PASSED[^\n]*\n$/s);
});

it.each(LONG)('a night with one failure and %s takes 24 lines below its first', (_, text) => {
  enterRecords();
  const report = readJson('night-failed/fuzz.json');
  const lost = many(6, { scenario: text, variant: 'safe', seed: 1, reason: 'hung', detail: text, again: null });
  report.signatures[0].triage = { seen: 'noted', note: text };
  const screen = fuzzText({ ...report, lost, owed: 3, problems: [text], firstRunErrors: [text] }, PLAIN);
  expectWithin(screen, 24);
  expect(screen).toMatch(/\nfuzz FAILED: 1 known failure, and a run crashed or hung its process\n$/);
});

it('a canary that could not be judged is no second reason', () => {
  enterRecords();
  const canaries = [{ id: 'old-disks', system: 'kv', killed: false, isUndecided: true, status: '', seed: -1 }] as const;
  const screen = gateText(changedGate('gate-failed', { canaries }), PLAIN);
  expect(screen).toMatch(/old-disks cannot be judged.*\ngate FAILED: 1 failure, /s);
  expect(screen.match(/npx firedrill/g)).toHaveLength(1);
});

it.each(['/a/b'.repeat(70), "it's $HOME \\ ".repeat(30)])('a shell reads a long command as it was: %#', (word) => {
  const lines = fitted(command('', `printf %s ${shellWord(word)}`), 1).join('\n');
  expectWithin(lines, 8);
  expect(execFileSync('sh', ['-c', lines], { encoding: 'utf8' })).toBe(word);
});

it('a secret is masked before its line is broken or cut', () => {
  declareSecret('KEY', 'Zq81xKp02LmWv77Zq81');
  onTestFinished(forgetSecrets);
  const parts = row('Note', [`${'x'.repeat(80)}=Zq81xKp02LmWv77Zq81 and so on`]);
  for (const count of [1, 2]) expect(fitted(parts, count).join('')).not.toContain('Zq81');
});

it('a night says what it has shrunk and put off, and lists each symptom of a signature', () => {
  enterRecords();
  const report = readJson('night-failed/fuzz.json');
  const shrunk = { before: { faults: 12 }, after: { faults: 2 } };
  const first = { ...report.signatures[0], otherSymptoms: [], count: 2, shrunk, putOff: { work: ['shrinking'] } };
  const screenOf = (failure: object): string =>
    fuzzText({ ...report, signatures: [failure] }, PLAIN).replace(/\s+/g, ' ');
  expect(screenOf(first)).toMatch(
    /from 12 planned faults to 2, and it still fails; `shrink` can try smaller plans.* Next npx firedrill shrink /,
  );
  expect(screenOf({ ...first, putOff: { work: ['checks'], minutes: 9 } })).toMatch(
    /`shrink` can test its causes, in at most 9 min To test npx firedrill shrink \S+ --depth faults --for 9m .*Next npx firedrill replay/,
  );
  const large = screenOf({ ...first, putOff: { work: ['shrinking', 'checks'], minutes: 9 } });
  expect(large.match(/(To test|Next) npx firedrill \w+ \S+ --depth faults --for 9m/g)).toEqual([
    expect.stringMatching(/^Next/),
  ]);
  const otherSymptoms = [{ ...first, count: 1, bundle: null, headline: 'n2 crashed' }];
  expect(screenOf({ ...first, otherSymptoms })).toMatch(/NEW n2 crashed.*fuzz FAILED: 2 new failures/);
});

it('a gate lists each symptom of a signature', () => {
  enterRecords();
  const gate = storedGate('gate-failed');
  const [first] = gate.model.signatures;
  const other = {
    ...first!,
    detail: { ...first!.detail!, explanation: { headline: 'n2 crashed', steps: [], notes: [] } },
  };
  const model = { ...gate.model, signatures: [...gate.model.signatures, other] };
  expect(gateText({ ...gate, model }, PLAIN)).toMatch(/^FAILED .*\nFAILED +n2 crashed\n/s);
});

it('a night that is not the newest of its database names its number', () => {
  enterRecords();
  expect(fuzzText(readJson('night-passed/fuzz.json'), PLAIN, false)).toContain('--campaign 1 --open');
});

it.each([
  ['factorPermille', 30_000, 'factor 30'],
  ['bytesPerMs', 8, 'bytes 8 per millisecond'],
  ['stepUsMax', -2_000_000, 'stepMax -2 s'],
  ['count', 3, 'count 3'],
])('a step gives %s in its unit', (name, value, words) => {
  expect(paramWords(name, value)).toBe(words);
});

it('a gate does not blame the build for a crash of firedrill', () => {
  enterRecords();
  const gate = storedGate('gate-failed');
  const screen = gateText({ ...gate, attestation: { ...gate.attestation, exitCode: 70 } }, PLAIN);
  expect(screen).toMatch(/\ngate INCONCLUSIVE: a run crashed or hung its process\n$/);
});

it.each([
  [2, '2 failed only in accepted ways'],
  [1, '2 failed, 1 of them only in accepted ways'],
])('a gate says that %i of its failed runs are accepted, and why it has a further run', (accepted, words) => {
  enterRecords();
  const gate = storedGate('gate-passed');
  const totals = { ...gate.attestation.totals, runs: 13, passed: 11, failed: 2 };
  const waived = [{ scenario: 'a', signature: 'b', owner: '', reason: 'c', runs: accepted }];
  const screen = gateText(changedGate('gate-passed', { totals, waived, waivedRuns: { accepted, behind: 1 } }), PLAIN);
  expect(screen).toContain(`13 runs: 11 passed, ${words}`);
  expect(screen).toContain('1 accepted failure (the gate added 1 run to see what that hides)');
});

it('a night gives the time of the whole command beside that of its search', () => {
  enterRecords();
  const report = readJson('night-failed/fuzz.json');
  const session = { ...report.session, wallMs: 190_000, commandMs: 380_000 };
  expect(fuzzText({ ...report, session }, PLAIN)).toContain('took 6 min 20 s, of which 3 min 10 s for the search');
});
