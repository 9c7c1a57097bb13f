import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';

const GREEN = '<testsuites name="firedrill" failures="0"/> "firedrill-attestation"';
const OF_GATE = [
  'attestation.json',
  'junit.xml',
  'report.json',
  'report.html',
  'summary.md',
  'annotations.txt',
  'lcov.info',
];

/** The config looks for the files, so they must be gone before anything that takes time has begun. */
async function leftBy(words: string, files: Record<string, string>): Promise<string[]> {
  const names = JSON.stringify(Object.keys(files));
  const config = `import { existsSync } from 'node:fs'; throw new Error('left:' + ${names}.filter(existsSync).length);`;
  const folder = scratch({ ...files, 'firedrill.config.mjs': config });
  const { code, err } = await inProcess(folder, ...words.split(' '), '--config', 'firedrill.config.mjs');
  const left = Object.keys(files).filter((name) => existsSync(join(folder, name)));
  expect(code, err).toBe(64);
  if (err.includes('left:')) expect(err).toContain(`left:${left.length}`);
  return left;
}

it.each([
  ['corpus run --junit junit.xml', ['junit.xml']],
  ['report missing.db --format junit --out junit.xml', ['junit.xml']],
  ['fuzz --keep night --coverage', ['reports/kept/night.json', 'reports/kept/night.md', 'reports/lcov.info']],
  ['fuzz --seed 1 --runs 4 --shard 1/2', ['reports/campaign-1-of-2.json']],
  ['drill restore', ['reports/drill-restore.html']],
  ['gate', OF_GATE.map((name) => `reports/gate/${name}`)],
  ['gate --reports out', ['out/junit.xml', 'out/summary.md']],
  ['gate --merge shards', ['reports/gate/attestation.json']],
  ['gate --shard 1/2', ['reports/gate/shard-1-of-2.json.gz']],
])('%s leaves no green file of an earlier command', async (words, names) => {
  expect(await leftBy(words, Object.fromEntries(names.map((name) => [name, GREEN])))).toEqual([]);
});

it.each([
  ['report run.json --out run.json', 'run.json'],
  ['gate --reports .', 'summary.md'],
  ['gate --verify reports/gate/attestation.json', 'reports/gate/attestation.json'],
])('%s keeps %s', async (words, name) => {
  expect(await leftBy(words, { [name]: GREEN })).toEqual([name]);
});

it('a gate keeps the attestation that it compares with, under another name', async () => {
  const folder = scratch({ 'out/attestation.json': GREEN, 'firedrill.config.mjs': 'throw 1;' });
  await inProcess(
    folder,
    'gate',
    '--reports',
    'out',
    '--baseline',
    'out/attestation.json',
    '--config',
    'firedrill.config.mjs',
  );
  expect(readdirSync(join(folder, 'out'))).toEqual(['attestation.previous.json']);
});
