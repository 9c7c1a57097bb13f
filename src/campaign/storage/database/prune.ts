import type Database from 'better-sqlite3';
import { TABLES_OF_RUN } from './run-writer.ts';

const TABLES_OF_CAMPAIGN = ['coverage', 'reached', 'throughput', 'races', 'races_tried', 'memory', 'binaries', 'error'];

const MARK_AS_PRUNED = `
UPDATE campaign SET spec = json_insert(spec, '$.prunedFrom', (SELECT count(*) FROM run WHERE campaign = id)) WHERE id = ?`;

/** To be called in a transaction. The runs that are `kept` keep their plans, findings and explanations. */
export function pruneCampaign(database: Database.Database, id: number, kept: readonly number[]): void {
  database.prepare(MARK_AS_PRUNED).run(id);
  for (const table of TABLES_OF_RUN)
    database.prepare(`DELETE FROM ${table} WHERE campaign = ? AND idx NOT IN (${kept.join()})`).run(id);
  for (const table of TABLES_OF_CAMPAIGN) database.prepare(`DELETE FROM ${table} WHERE campaign = ?`).run(id);
  // Marks have logged lines in their names, so every night brings new ones.
  database.prepare("UPDATE observed SET coverage = x'', reached = x'' WHERE campaign = ?").run(id);
  database.exec('DELETE FROM mark WHERE id NOT IN (SELECT mark FROM reached)');
  if (kept.length === 0) database.prepare('DELETE FROM campaign WHERE id = ?').run(id);
}
