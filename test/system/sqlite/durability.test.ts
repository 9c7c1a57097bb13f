// @module-tag rare

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { preparePrograms } from '../../../src/commands/assembly/prepare.ts';
import type { SystemDefinition } from '../../../src/library/node.ts';
import type { FaultPlan } from '../../../src/plan/plan.ts';
import { runOn } from '../../../src/system/prepare/system.ts';

const entry = join(import.meta.dirname, '../../fixtures/sqlite/bank.cjs');
const setup = `CREATE TABLE sender (balance); INSERT INTO sender VALUES (100);
  CREATE TABLE receiver (balance); INSERT INTO receiver VALUES (0);
  CREATE TABLE transfers (id INTEGER PRIMARY KEY, memo)`;

const atEnd: SystemDefinition['atEnd'] = ({ sql, logs, fail }) => {
  const [{ sent, received, count }] = sql(
    'app',
    'SELECT 100 - s.balance AS sent, r.balance AS received, (SELECT count(*) FROM transfers) AS count FROM sender s, receiver r',
  ) as [{ sent: number; received: number; count: number }];
  if (sent !== count || received !== count) fail('corrupt');
  else if (count < logs('app').length) fail('lost');
};

const at = (kind: string, params: FaultPlan['params'], label = 'f1'): FaultPlan => ({
  ...{ label, kind, params, durationUs: 0 },
  trigger: { kind: 'at', atUs: 100_000 },
  target: { kind: 'hosts', hosts: [0] },
});

/** What can come of a fault at every few writes. Each seed gives the unsynced sectors other fates. */
async function outcomes(JOURNAL: string, SYNCHRONOUS: string, fault: string, more: FaultPlan[] = []) {
  const system = await preparePrograms('bank', {
    services: { app: { entry, env: { JOURNAL, SYNCHRONOUS }, sqlite: { file: 'bank.db', setup } } },
    // Without a power loss in this list, the last restart keeps unsynced data.
    faults: ['process.crash', 'disk.lying-fsync'],
    checks: true,
    durationMs: 300,
    atEnd,
  });
  const seen = new Set<string>();
  let hits = 0;
  for (let nth = 1; nth <= 90; nth += fault.startsWith('host') ? 1 : 3) {
    const faults = [at(`${fault}-in-call`, { call: 'write', when: 'before', nth }), ...more];
    const { result } = await runOn(system, { ...system.draw(nth), faults, rarities: false }, { recording: false });
    if (!result.reached.some(([mark]) => mark === `fault:${fault}-in-call`)) break;
    hits++;
    for (const finding of result.findings) {
      const text = JSON.stringify(finding);
      seen.add(/corrupt|malformed/.test(text) ? 'corrupt' : finding.site === 'lost' ? 'lost' : text);
    }
    if (seen.has('corrupt')) return 'corrupt';
  }
  expect(hits).toBeGreaterThan(8);
  return [...seen].join() || 'intact';
}

const ROLLBACK = ['DELETE', 'TRUNCATE', 'PERSIST'];
const LEVELS = ['OFF', 'NORMAL', 'FULL', 'EXTRA'];

// The promises are those of https://sqlite.org/pragma.html, under journal_mode and synchronous.
describe('a crash of the process inside a commit', () => {
  it.each([...ROLLBACK, 'WAL'].flatMap((journal) => LEVELS.map((level) => [journal, level])))(
    'loses nothing with the journal %s and synchronous = %s',
    async (journal, level) => expect(await outcomes(journal!, level!, 'process.crash')).toBe('intact'),
  );

  it.each(['MEMORY', 'OFF'])('can corrupt a database with the journal %s', async (journal) => {
    expect(await outcomes(journal, 'FULL', 'process.crash')).toBe('corrupt');
  });
});

describe('a power loss inside a commit', () => {
  it.each([
    ...[...ROLLBACK, 'WAL'].map((journal) => [journal, 'EXTRA', 'intact']),
    ...[...ROLLBACK, 'WAL'].map((journal) => [journal, 'OFF', 'corrupt']),
    ['WAL', 'FULL', 'intact'],
    ['TRUNCATE', 'FULL', 'intact'],
    ['PERSIST', 'FULL', 'intact'],
    // Only EXTRA syncs the folder after it has deleted the journal.
    ['DELETE', 'FULL', 'lost'],
    ['WAL', 'NORMAL', 'lost'],
    // better-sqlite3 is compiled to use NORMAL in WAL mode.
    ['WAL', 'default', 'lost'],
    ['MEMORY', 'FULL', 'corrupt'],
    ['OFF', 'FULL', 'corrupt'],
  ])('with the journal %s and synchronous = %s is at worst: %s', async (journal, level, worst) => {
    expect(await outcomes(journal, level, 'host.power-loss')).toBe(worst);
  });

  it.each(ROLLBACK)(
    'may do any harm with the journal %s and synchronous = NORMAL, and no other failure',
    async (journal) => {
      expect(['intact', 'lost', 'corrupt']).toContain(await outcomes(journal, 'NORMAL', 'host.power-loss'));
    },
  );

  it.each(['DELETE', 'WAL'])('corrupts a database with the journal %s when fsync lies', async (journal) => {
    const lie = at('disk.fsync-lie', { count: 3 }, 'f2');
    expect(await outcomes(journal, 'EXTRA', 'host.power-loss', [lie])).toBe('corrupt');
  });
});
