/** What gates and nights on a small store in C have written, and the screens that follow from those files alone. */

import { cpSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { setActiveConfig } from '../../../src/campaign/active-config.ts';
import type { EndedGate } from '../../../src/cli/gate/text.ts';
import { gateRows } from '../../../src/commands/gate/rows.ts';
import { scratch } from '../../support/scratch.ts';

export const STORED = join(import.meta.dirname, '../../fixtures/records');

/** By the folder of the records: the build of fixtures/linux/c/kv.c, the command and its exit code. */
export const RECORDS = {
  'gate-failed': { build: 'unsynced', line: 'gate --commit abc1234 --reports gate-failed', code: 1 },
  'gate-passed': { build: 'sound', line: 'gate --commit abc1234 --reports gate-passed', code: 0 },
  'night-passed': { build: 'sound', line: 'fuzz --runs 2 --seed 1 --json --reports night-passed', code: 0 },
  'night-failed': { build: 'unsynced', line: 'fuzz --runs 2 --seed 1 --json --reports night-failed', code: 1 },
};

export const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));

export function enter(folder: string): void {
  const before = process.cwd();
  process.chdir(folder);
  onTestFinished(() => process.chdir(before));
}

/** Works in a copy of the records until the test ends, so that screens have short paths and nothing stored changes. */
export function enterRecords(): { bundle: string } {
  enter(scratch());
  cpSync(STORED, '.', { recursive: true });
  return {
    bundle: globSync('night-failed/runs/*.recording')
      .sort()[0]!
      .replace(/recording$/, 'json'),
  };
}

export function storedGate(name: string): EndedGate {
  const written = [
    'lcov.info',
    'report.json',
    'junit.xml',
    'summary.md',
    'annotations.txt',
    'report.html',
    'attestation.json',
  ];
  const model = readJson(name, 'report.json');
  setActiveConfig({ file: 'firedrill.config.js', isFound: true });
  onTestFinished(() => setActiveConfig(undefined));
  const attestation = readJson(name, 'attestation.json');
  const paths = written.map((file) => join(name, file));
  return { attestation, model, written: paths };
}

/** The stored gate with these changes to what it has attested, and the rows that follow from them. */
export function changedGate(name: string, changes: object): EndedGate {
  const gate = storedGate(name);
  const attestation = { ...gate.attestation, ...changes };
  const work = { policy: {}, leftOut: [], systems: new Set() };
  return { ...gate, attestation: { ...attestation, rows: gateRows(attestation, { work, runs: [] }) } };
}
