/** What a CI job has published, read where neither the config nor the programs are. Release 0.3.0 wrote these files. */

import { cpSync, globSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it } from 'vitest';
import { sessionOf } from '../../src/cli/tui/tui.ts';
import { ownEngine } from '../../src/commands/runner/own-engine.ts';
import type { ReportModel } from '../../src/report/model.ts';
import { screenLines } from '../../src/report/tui/screen.ts';
import { firstView } from '../../src/report/tui/view.ts';
import { firedrill } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';
import { userProject } from '../support/user-project.ts';
import { listen } from './kit.ts';

function artifact(sql = '') {
  const folder = join(scratch(), 'letzte Nächte');
  cpSync(join(import.meta.dirname, '../fixtures/0.3.0/night'), folder, { recursive: true });
  const db = join(folder, 'campaigns.db');
  new Database(db).exec(sql).close();
  return { db, runs: join(folder, 'runs'), bundle: globSync(join(folder, 'runs/*.json'))[0]! };
}

async function reported(what: string, format: string): Promise<string> {
  const reports = scratch();
  const { code, out, err } = await firedrill('report', what, '--format', format, '--reports', reports, '--no-config');
  expect([code, readdirSync(reports)], err).toEqual([0, []]);
  return out;
}

const modelOf = async (what: string): Promise<ReportModel> => JSON.parse(await reported(what, 'json'));

it('a campaign is reported in each format, with the bundles that lie beside it', async () => {
  const { db, bundle } = artifact();
  const { totals, signatures, subject } = await modelOf(db);
  expect(totals).toMatchObject({ runs: 2, failed: 2, unexpected: 2 });
  expect(subject).toContain('nothing was run');
  expect(signatures).toMatchObject([
    { bundle, note: 'known from campaign 1', meaning: expect.stringContaining('contradict') },
  ]);
  expect(signatures[0]!.detail!.otherBuild).toMatch(/another build: firedrill 0\.3\.0\+\w+ made it/);
  for (const format of ['markdown', 'junit', 'github'])
    expect(await reported(db, format)).toContain('After the power loss');
  expect(await reported(db, 'html')).toContain('2 runs: 0 passed, 2 failed');
});

it('a failure counts as accepted if it was when it ran, and makes no later one known', async () => {
  const accepted = (id: number) =>
    artifact(`UPDATE failure SET detail = json_set(detail, '$.wasAccepted', json('true')) WHERE campaign = ${id}`).db;
  expect((await modelOf(accepted(2))).signatures).toMatchObject([
    { unexpected: false, note: 'accepted when the campaign ran' },
  ]);
  expect((await modelOf(accepted(1))).signatures).toMatchObject([{ unexpected: true, note: 'new' }]);
});

it('a failure that the database does not explain is read from its recording, or else named', async () => {
  const { db, runs } = artifact('DELETE FROM explained');
  expect((await modelOf(db)).signatures[0]!.detail).not.toBeNull();
  rmSync(runs, { recursive: true });
  expect(await modelOf(db)).toMatchObject({
    signatures: [{ unexpected: true, detail: null }],
    problems: [expect.stringContaining('needs the config and the programs')],
  });
});

it('a former recording opens without a history, and says that it is of another build', async () => {
  const { bundle } = artifact();
  const { history, otherBuild } = (await modelOf(bundle)).signatures[0]!.detail!;
  expect([history, otherBuild]).toEqual([undefined, expect.stringContaining('another build')]);
  expect((await firedrill('replay', bundle, '--logs', '--no-config')).out).toMatch(
    /recovered 0 records.*another build/s,
  );
  const options = { what: bundle, variant: null, seed: { kind: 'unset' }, compare: false, other: null } as const;
  const session = await sessionOf(options, listen(), ownEngine({ firedrill: '0', node: 'v0' }));
  const screen = JSON.stringify(screenLines(session, firstView(session), { columns: 120, rows: 40 }));
  expect(screen).toMatch(/another build.*After the power loss/);
  expect(screen).not.toContain('operations that contradict');
});

it('a config whose programs are missing costs only a warning', async () => {
  const config = `import { defineSystem } from 'firedrill/node';
    export default defineSystem({ name: 'kv', services: { n1: { command: ['bin/store'] } } });`;
  const path = join(userProject({ 'kv.mjs': config }), 'kv.mjs');
  const { code, out, err } = await firedrill('report', artifact().db, '--format', 'markdown', '--config', path);
  expect([code, out, err]).toEqual([0, expect.stringContaining('2 failed'), expect.stringContaining('cannot be used')]);
});
