import Database from 'better-sqlite3';
import { expect, it } from 'vitest';
import { fuzzText } from '../../../src/cli/fuzz/text.ts';
import { gateText } from '../../../src/cli/gate/text.ts';
import { withPlanted } from '../../../src/plan/planted.ts';
import { progressTitle } from '../../../src/plan/run-name.ts';
import { runWords } from '../../../src/report/failure.ts';
import { rowsOf } from '../../../src/report/rows.ts';
import { firedrill } from '../../support/firedrill.ts';
import { samplePlan } from '../../support/sample-plan.ts';
import { changedGate, enterRecords, readJson } from './records.ts';

const UNCHECKED = 'the check "commit_number <= op_number", because no node reports op_number';

it('a gate points to the attestation for the assumptions of its scenarios', () => {
  enterRecords();
  const screen = (restsOn: string[]): string => gateText(changedGate('gate-passed', { restsOn }), { colour: false });
  expect(screen([])).not.toContain('attestation.json');
  expect(screen(['kv: The command aws is a stand-in.'])).toContain('attestation.json');
});

it('a night that passes lists the harm that it has noticed, with a bundle', () => {
  enterRecords();
  const report = readJson('night-passed/fuzz.json');
  const loggedErrors = [
    { kind: 'error line', line: 'peer is gone', runs: 1, bundle: 'logged/peer.json' },
    { kind: 'observation', line: 'slow writes', runs: 2, bundle: 'logged/slow.json' },
  ];
  const exercised = { ...report.exercised, loggedErrors };
  const rows = rowsOf({ totals: report.summary, exercised });
  expect(fuzzText({ ...report, exercised, rows }, { colour: false })).toContain(
    '\nNoticed in runs that passed:\n  2 runs had slow writes\n    logged/slow.json\nNext',
  );
});

it('a gate that passes has that harm among its rows', () => {
  enterRecords();
  const gate = changedGate('gate-passed', { noticed: ['2 runs had slow writes'] });
  expect(gateText(gate, { colour: false })).toContain('Noticed   2 runs had slow writes');
});

it('the summary of a campaign names it without the config', async () => {
  enterRecords();
  const database = new Database('night-passed/campaigns.db');
  database.prepare("UPDATE campaign SET spec = json_set(spec, '$.unchecked', ?)").run(UNCHECKED);
  database.close();
  const { out } = await firedrill('report', database.name, '--format', 'markdown', '--no-config');
  expect(out).toMatch(/\n- Left out: .*the check .*because no node reports op/);
});

it('the run of a canary is named so, in the progress and at the end alike', () => {
  const calm = withPlanted(samplePlan({ scenario: 'kv-swarm', variant: 'swarm', seed: 7, faults: [] }), 'old-disks');
  expect(progressTitle(calm)).toBe('kv with the canary old-disks, seed 7');
  expect(runWords(calm)).toBe(progressTitle(calm));
  const scripted = withPlanted({ ...calm, scenario: 'torn-writes', variant: 'safe' }, 'no-sync');
  expect(progressTitle(scripted)).toBe('scenario torn-writes with the canary no-sync, seed 7');
});
