// @module-tag always

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { bundleNamed, commandOn } from '../../../src/campaign/storage/bundles/short-hash.ts';
import { readCommandLine } from '../../../src/cli/command-line.ts';
import { withPaths } from '../../../src/cli/hashes.ts';
import { firedrill } from '../../support/firedrill.ts';
import { enterRecords, readJson } from './records.ts';

function stored(): { bundle: string; whole: string; hash: string } {
  const { bundle } = enterRecords();
  const whole: string = readJson(bundle).expected.hash;
  return { bundle, whole, hash: whole.slice(0, 8) };
}

it('each command that takes a bundle takes its hash', async () => {
  const { bundle, hash } = stored();
  const lines = ['replay', 'debug', 'shrink', 'why', 'report', 'tui', 'tui a --with', 'lint', 'corpus add'];
  for (const words of [...lines, 'accept --reason r', 'bisect --good a --bad b']) {
    const line = await readCommandLine([...words.split(' '), hash], '0');
    if (line.kind !== 'command') throw new Error(JSON.stringify(line));
    expect(Object.values(withPaths(line.command).options).flat(), words).toContain(bundle);
  }
});

it('a hash may be shorter or whole, and a file of that name goes first', () => {
  const { bundle, whole, hash } = stored();
  expect([bundleNamed(whole), bundleNamed(whole.slice(0, 5))]).toEqual([bundle, bundle]);
  writeFileSync(hash, '');
  expect([bundleNamed(hash), commandOn('replay', bundle)]).toEqual([hash, `npx firedrill replay ${bundle}`]);
});

it('of two copies, only the one with the recording is named by its hash', () => {
  const { bundle, hash } = stored();
  cpSync(bundle, `artifact/${bundle}`);
  expect(commandOn('replay', bundle)).toBe(`npx firedrill replay ${hash}`);
  expect(commandOn('replay', `artifact/${bundle}`)).toContain('artifact/');
});

it('an unknown and an ambiguous hash end with 64 and a remedy', async () => {
  const { bundle, whole, hash } = stored();
  const refusal = (pattern: RegExp): object => ({ code: 64, out: '', err: expect.stringMatching(pattern) });
  expect(await firedrill('replay', '00000000')).toEqual(refusal(/00000000 is neither a file .*\n {2}remedy: /));
  writeFileSync(`night-failed/runs/b-${hash}.json`, readFileSync(bundle, 'utf8').replaceAll(whole, `${hash}00000000`));
  expect(await firedrill('replay', hash)).toEqual(refusal(/several failures: .*\.json, .*\.json\n {2}remedy: /));
  expect([bundleNamed(whole), commandOn('replay', bundle)]).toEqual([bundle, `npx firedrill replay ${bundle}`]);
});
