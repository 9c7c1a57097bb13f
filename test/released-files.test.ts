/** Each folder of fixtures/released has a small project, and files that the commit of that name wrote for it. They are never written again. */

import { cpSync, existsSync, globSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import Database from 'better-sqlite3';
import { describe, expect, it } from 'vitest';
import { readBundle } from '../src/campaign/storage/bundles/bundle.ts';
import { CampaignStore } from '../src/campaign/storage/database/campaign-store.ts';
import { SCHEMA_VERSION } from '../src/campaign/storage/database/schema.ts';
import { withoutFileText } from '../src/plan/secrets/older-files.ts';
import { POSTGRES } from '../src/programs/servers/postgres/install.ts';
import { SavedRun } from '../src/report/recording/load.ts';
import { compiled } from './programs/linux/kit.ts';
import { inProcess } from './support/in-process.ts';
import { skipWithout } from './support/servers.ts';
import { REPETITION } from './support/sweep.ts';
import { unpacked } from './support/unpacked.ts';
import { userProject } from './support/user-project.ts';

const RELEASED = join(import.meta.dirname, 'fixtures/released');
const stored = (...path: string[]) => JSON.parse(readFileSync(join(RELEASED, ...path), 'utf8'));

function projectOf(commit: string, programs?: string): string {
  const cwd = userProject();
  if (programs !== undefined) cpSync(programs, cwd, { recursive: true });
  cpSync(join(RELEASED, commit), cwd, { recursive: true });
  for (const name of ['express', 'pg'])
    symlinkSync(join(import.meta.dirname, '../node_modules', name), join(cwd, 'node_modules', name));
  const database = join(cwd, 'campaigns.db');
  if (existsSync(`${database}.gz`)) writeFileSync(database, gunzipSync(readFileSync(`${database}.gz`)));
  return cwd;
}

async function printed(cwd: string, line: string, exitCode: number): Promise<string> {
  const { code, out, err } = await inProcess(cwd, ...line.split(' '));
  expect(code, `${line}\n${err}${out}`).toBe(exitCode);
  return out;
}

async function expectSameFailure(cwd: string, commit: string): Promise<void> {
  const { property } = JSON.parse(await printed(cwd, 'replay bundle.json --json', 1));
  expect(property).toBe(stored(commit, 'bundle.json').expected.property);
}

function contentsOf(path: string) {
  const database = new Database(path, { readonly: true });
  const names = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all();
  const tables = Object.fromEntries(names.map((name) => [name, database.prepare(`SELECT * FROM ${name}`).all()]));
  const version = database.pragma('user_version', { simple: true });
  database.close();
  return { version, tables };
}

const unpackedRow = ({ packed }: { packed: Buffer }): unknown => JSON.parse(String(gunzipSync(packed)));
const explanationsIn = (path: string): string => JSON.stringify(contentsOf(path).tables.explained.map(unpackedRow));

it.each([
  [4, '975853b', 'POST /audits races on audits'],
  [6, '5c53849', 'not linearizable'],
  [7, '0a392b5', 'not linearizable'],
  [9, 'df9205b', 'INV-NO-EXCEPTION'],
  [10, 'e9df38d', 'not linearizable'],
  [10, 'ee4f22b', 'not linearizable'],
  [11, '3271402', 'not linearizable'],
  [11, 'e013603', 'not linearizable'],
])('a database of version %i is reported, and its migration keeps every row', async (version, commit, failure) => {
  const cwd = projectOf(commit);
  const path = join(cwd, 'campaigns.db');
  const { tables } = contentsOf(path);
  const { totals, signatures } = JSON.parse(await printed(cwd, 'report campaigns.db --format json --no-config', 0));
  expect([totals.runs, signatures[0].signature]).toEqual([tables.run.length, expect.stringContaining(failure)]);
  expect(contentsOf(path)).toEqual({ version, tables });
  CampaignStore.open(path).close();
  const { explained = [], ...others } = tables;
  const migrated = contentsOf(path);
  expect(migrated).toMatchObject({ version: SCHEMA_VERSION, tables: others });
  expect(migrated.tables.explained.map(unpackedRow)).toEqual(explained.map(unpackedRow).map(withoutFileText));
  expect(explanationsIn(path)).not.toMatch(/Command lines|lemon tiger/);
});

describe('the files of b6d08ba', () => {
  it.each(['aitbc', 'offload', 'raftkv'])('a bundle of %s opens whole, and has its failure', async (system) => {
    const cwd = projectOf('b6d08ba');
    const { checksum: _, ...content } = stored('b6d08ba', `${system}.json`);
    const { out } = await inProcess(cwd, 'replay', `${system}.json`, '--json', '--no-config');
    expect(JSON.parse(out).property).toBe(content.expected.property);
    expect(readBundle(join(cwd, `${system}.json`))).toEqual(content);
  });

  it("a bundle of a user's system has its failure", () =>
    expectSameFailure(projectOf('b6d08ba', join(import.meta.dirname, '../examples/storage')), 'b6d08ba'));

  it('the document of run is reported, and that of lint has kept its fields', async () => {
    const cwd = projectOf('b6d08ba');
    const { totals } = JSON.parse(await printed(cwd, 'report run.json --format json --no-config', 0));
    expect(totals).toMatchObject({ runs: 3, failed: 3, unexpected: 0 });
    const linted = await printed(cwd, 'lint wrong.yaml --kind policy --json --no-config', 64);
    const former = stored('b6d08ba', 'lint.json');
    Object.assign(former.files[0].mistakes[0], { problem: expect.any(String), remedy: expect.any(String) });
    expect(JSON.parse(linted)).toMatchObject(former);
  });
});

it('the history of a workload still has its contradiction', async () => {
  expect(await printed(projectOf('fad6499'), 'check-history history.ndjson', 1)).toContain('v103');
});

describe('with Linux programs', () => {
  const unsynced = compiled({ kv: ['-DSKIPS=8', 'kv.c'], adapter: ['kv-adapter.c'] });
  const sound = compiled({ kv: ['-DSKIPS=0', 'kv.c'], adapter: ['kv-adapter.c'] });

  it.each(['fad6499', '5c53849', '0a392b5', 'e9df38d', 'ee4f22b', '3271402', 'e013603'])(
    'a bundle of %s has its failure',
    (commit) => expectSameFailure(projectOf(commit, unsynced), commit),
  );

  it.each(['fad6499', 'ee4f22b'])('the attestation of %s opens, and asks for a new gate', async (commit) => {
    const line = 'gate --verify attestation.json --config idle.config.js';
    expect(await printed(projectOf(commit), line, 2)).toContain('run the gate again');
  });

  it('no report repeats the settings that 0.5.0 has stored', async () => {
    const cwd = projectOf('ee4f22b', unsynced);
    expect(explanationsIn(join(cwd, 'campaigns.db'))).toContain('lemon tiger');
    const files = ['bundle.json', 'bundle.recording'];
    for (const name of files) expect(unpacked(readFileSync(join(cwd, name)))).toContain('lemon tiger');
    const bugReport = await printed(cwd, 'report bundle.json --format text', 0);
    expect(bugReport).toMatch(/are the present ones.*restore = /s);
    const texts = [await printed(cwd, 'report bundle.json --format json', 0)];
    // This writes the bundles of the database again.
    texts.push(await printed(cwd, 'report campaigns.db --format json', 0));
    for (const name of globSync('**/runs/*.json', { cwd })) texts.push(readFileSync(join(cwd, name), 'utf8'));
    expect(texts.length).toBeGreaterThan(2);
    expect(texts.join()).not.toContain('lemon tiger');
  });

  it.each(['ee4f22b', '3271402', 'e013603'])('a quick form of %s tells the bug from its fix', async (commit) => {
    const cwd = projectOf(commit, unsynced);
    rmSync(join(cwd, 'firedrill.accepted.yaml'), { force: true });
    await printed(cwd, 'corpus run --quick --jobs 1', 1);
    await printed(projectOf(commit, sound), 'corpus run --quick --jobs 1', 0);
  });

  it.each(['3271402', 'e013603'])('the attestation of %s holds for its build, and for no other', async (commit) => {
    const [cwd, line] = [projectOf(commit), 'gate --verify attestation.json --config idle.config.js'];
    await printed(cwd, line, 0);
    writeFileSync(join(cwd, 'idle.cjs'), 'setInterval(() => {}, 500);');
    await printed(cwd, line, 1);
  });

  it.each(['3271402', 'e013603'])('the recording of %s has its calls, its trace and its view', (commit) => {
    const saved = new SavedRun(join(RELEASED, commit, 'bundle.json'));
    expect(saved.calls().items.some(({ line }) => line.includes('fsync'))).toBe(true);
    expect(saved.records().items.length).toBeGreaterThan(0);
    expect(saved.view().facts.result.property).toBe('INV-WORKLOAD');
  });

  it('a pack provides the missing program', () => expectSameFailure(projectOf('0cfae57'), '0cfae57'));

  it('a measured entry of a corpus tells the bug from its fix', REPETITION, async () => {
    const cwd = projectOf('0a392b5', unsynced);
    rmSync(join(cwd, 'firedrill.accepted.yaml'));
    await printed(cwd, 'corpus run --jobs 1', 1);
    expect(await printed(projectOf('0a392b5', sound), 'corpus run --jobs 1', 0)).toContain('2 of 4 failed before');
  });

  it('an entry of 0.4.0 tells the bug from its fix', REPETITION, async () => {
    await printed(projectOf('e9df38d', unsynced), 'corpus run --jobs 1', 1);
    await printed(projectOf('e9df38d', sound), 'corpus run --jobs 1', 0);
  });

  it.each(['0a392b5', '3271402', 'e013603'])('an accepted failure of %s still matches its bug', async (commit) => {
    const { out } = await inProcess(projectOf(commit, unsynced), 'fuzz', '--seeds', '1', '--jobs', '1', '--json');
    const { summary } = JSON.parse(out);
    expect(summary.accepted).toBeGreaterThan(0);
    expect(summary.unexpected).toBe(0);
  });
});

describe('with a real server', REPETITION, () => {
  skipWithout(POSTGRES);

  it.each(['c391ae5', '975853b'])('a bundle of %s has its failure', (commit) =>
    expectSameFailure(projectOf(commit), commit),
  );

  it('a journey finds its race, which is still accepted', async () => {
    const { summary } = JSON.parse(await printed(projectOf('975853b'), 'fuzz --seeds 1 --jobs 1 --json', 0));
    expect(summary).toMatchObject({ accepted: 1, unexpected: 0 });
  });
});
