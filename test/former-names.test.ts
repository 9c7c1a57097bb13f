/** Release 0.5.0 wrote these files for a crash that it named after the function that threw it again. */
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { addAcceptedFailure } from '../src/campaign/known-failures/accepted-file.ts';
import { readIntact } from '../src/campaign/storage/bundles/bundle.ts';
import { areFormerNamesWanted, wantFormerNames } from '../src/plan/former-names/wanted.ts';
import { firedrillIn } from './support/firedrill.ts';
import { inProcess } from './support/in-process.ts';
import { userProject } from './support/user-project.ts';

const ACCEPTED = 'firedrill.accepted.yaml';
const FUZZ = ['fuzz', '--seeds', '1..1', '--jobs', '1', '--json'];

beforeEach(() => wantFormerNames(false));

function projectWith(...kept: string[]): string {
  const cwd = userProject();
  for (const name of ['firedrill.config.js', ...kept])
    cpSync(join(import.meta.dirname, 'fixtures/released/ee4f22b-renamed', name), join(cwd, name), { recursive: true });
  return cwd;
}

it('an accepted failure with a former name matches, also in the processes of workers', () => {
  const { out, err } = firedrillIn(projectWith(ACCEPTED), ...FUZZ);
  expect(JSON.parse(out).summary, err).toMatchObject({ accepted: 1, unexpected: 0 });
});

it('an accepted failure with a former name matches the run without faults, also when that comes from the cache', () => {
  const cwd = projectWith(ACCEPTED);
  const config = join(cwd, 'firedrill.config.js');
  const crashesAtOnce = readFileSync(config, 'utf8')
    .replace('[ -e once ] && ', '')
    .replace(/ {2}strikes.*\n/, '');
  writeFileSync(config, crashesAtOnce);
  for (const _ of ['first', 'cached']) {
    const { out, err } = firedrillIn(cwd, 'explore', '--seeds', '1', '--jobs', '1');
    expect(out, err).toContain('Accepted: INV-NO-EXCEPTION @ crash at Db.java');
    expect(out).not.toContain('Accept it:');
  }
});

it('a corpus file with a former name finds its failure', async () => {
  const { code, out } = await inProcess(projectWith('corpus'), 'corpus', 'run', '--jobs', '1', '--json');
  expect([code, JSON.parse(out).entries[0].retest.answer]).toEqual([1, 'fails']);
});

it('after an older bundle has been read, a failure is accepted in a file of version 1', () => {
  const path = join(projectWith(), ACCEPTED);
  const entry = { scenario: 'db-swarm', signature: 'INV-NO-EXCEPTION @ crash at Db.java', reason: 'known' };
  addAcceptedFailure(path, entry);
  expect(readFileSync(path, 'utf8')).toContain('version: 2');
  readIntact(join(import.meta.dirname, 'fixtures/released/ee4f22b/bundle.json'));
  addAcceptedFailure(path, entry);
  expect(readFileSync(path, 'utf8')).toContain('version: 1');
});

it("today's files make no run compute a former name", async () => {
  const cwd = projectWith(ACCEPTED);
  const path = join(cwd, ACCEPTED);
  writeFileSync(path, readFileSync(path, 'utf8').replace('version: 1', 'version: 2'));
  expect(JSON.parse((await inProcess(cwd, ...FUZZ)).out).summary).toMatchObject({ accepted: 0, unexpected: 1 });
  const [bundle] = globSync('reports/runs/*.json', { cwd });
  rmSync(path);
  await inProcess(cwd, 'corpus', 'add', bundle!, '--note', 'known', '--jobs', '1');
  await inProcess(cwd, 'accept', bundle!, '--reason', 'known');
  expect(JSON.parse((await inProcess(cwd, ...FUZZ)).out).summary).toMatchObject({ accepted: 1, unexpected: 0 });
  const [entry] = globSync('corpus/*.json', { cwd });
  expect([JSON.parse(readFileSync(join(cwd, entry!), 'utf8')).version, areFormerNamesWanted()]).toEqual([2, false]);
});
