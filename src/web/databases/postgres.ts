import type { ServerPart } from '../../system/definition/servers.ts';
import type { PostgresOptions } from './postgres-options.ts';

/** A real PostgreSQL as an entry of `services`. Programs reach it by the entry's name, with any user and database name. */
export function postgres(options: PostgresOptions = {}): ServerPart {
  return {
    server: 'postgres',
    options,
    prepare: async (host, _, startMs, loading) =>
      (await import('./prepare-postgres.ts')).preparePostgres(host, options, startMs, loading),
  };
}
