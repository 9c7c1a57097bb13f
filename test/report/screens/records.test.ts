/** Makes the stored records again. With FIREDRILL_RECORDS=write they replace those in test/fixtures/records. */

import { copyFileSync, cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { gateText } from '../../../src/cli/gate/text.ts';
import { projectOf } from '../../programs/linux/code/kit.ts';
import { compiled } from '../../programs/linux/kit.ts';
import { kvStore } from '../../programs/linux/kv-store.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { everyNth } from '../../support/sweep.ts';
import { enter, RECORDS, readJson, STORED, storedGate } from './records.ts';

// The records must not have the path of this checkout.
const DEBUG = ['-g', `-fdebug-prefix-map=${join(import.meta.dirname, '../../fixtures/linux/c')}=.`];
const builds = compiled({
  adapter: ['kv-adapter.c'],
  sound: [...DEBUG, '-DSKIPS=0', 'kv.c'],
  unsynced: [...DEBUG, '-DSKIPS=8', 'kv.c'],
});
const POLICY = 'version: 1\nname: release\ndrawn: {runs: 2}\n';
const KEPT = [
  'gate-*/{attestation,report}.json',
  'gate-failed/runs/*.json',
  'night-*/{fuzz.json,campaigns.db}',
  'night-*/runs/*.{json,recording}',
];

/** Hashes and counts depend on the machine's C library, so only the outcome and the fields are compared. */
function outlineOf(root: string, name: string) {
  const document = readJson(root, name, name.startsWith('gate') ? 'attestation.json' : 'fuzz.json');
  const failures = (document.signatures ?? document.reasons).map(
    ({ rule, signature }) => rule ?? signature.split(' ')[0],
  );
  return { fields: Object.keys(document), exitCode: document.exitCode, failures: new Set(failures) };
}

function store(project: string, name: string): void {
  rmSync(join(STORED, name), { recursive: true, force: true });
  for (const file of globSync(KEPT, { cwd: project })) {
    const kept = join(STORED, file);
    cpSync(join(project, file), kept);
    if (name.startsWith('gate') && !file.includes('/runs/'))
      writeFileSync(kept, readFileSync(kept, 'utf8').replaceAll(project, '/project'));
  }
}

const WRITES = process.env['FIREDRILL_RECORDS'] === 'write';
const CASES = everyNth(WRITES ? 1 : 4, Object.entries(RECORDS));

it.each(CASES)('the command still writes records like %s', async (name, { build, line, code }) => {
  const project = projectOf(kvStore('.', 'kv'), { 'firedrill.gate.yaml': POLICY });
  copyFileSync(join(builds, build), join(project, 'kv'));
  copyFileSync(join(builds, 'adapter'), join(project, 'adapter'));
  const ended = await (WRITES ? firedrillIn : inProcess)(project, ...line.split(' '), '--jobs', '1');
  expect(ended.code, ended.out + ended.err).toBe(code);
  enter(project);
  if (name.startsWith('gate')) expect(gateText(storedGate(name), { colour: false })).toBe(ended.out);
  else writeFileSync(join(project, name, 'fuzz.json'), ended.out);
  if (WRITES) store(project, name);
  expect(outlineOf(project, name)).toEqual(outlineOf(STORED, name));
});
