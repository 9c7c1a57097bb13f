/** Which statements of an operator the real server cannot carry out as a production server would. */
import { FOREVER_US, type Steps } from '../../../platform/host/tool.ts';
import type { PostgresClient } from './client.ts';

/** They need replication, the real machine, or a library that is not loaded. */
const NOT_SIMULATED = /\b(pg_promote|pg_stat_statements\w*\b(?!\s*['"])|(?:from|to)\s+program\b)/i;
const ALTER_SYSTEM = /\balter\s+system\s+set\s+"?([\w.]+)/gi;

/** Names what is not simulated of these statements; null when all is. */
export function* lackingIn(sql: string, client: PostgresClient): Steps<string | null> {
  for (const [, name = ''] of sql.matchAll(ALTER_SYSTEM)) {
    // firedrill gives the config's settings on the command line, where they win over ALTER SYSTEM. It also counts
    // connections and sizes shared memory once for all runs.
    const fixed = `SELECT FROM pg_settings WHERE lower(name) = lower('${name}') AND (context = 'postmaster' OR source = 'command line')`;
    const [found] = yield* client.query(fixed, FOREVER_US);
    if (found?.kind === 'result' && found.rows.length > 0) return `ALTER SYSTEM SET ${name}`;
  }
  return NOT_SIMULATED.exec(sql)?.[0] ?? null;
}
