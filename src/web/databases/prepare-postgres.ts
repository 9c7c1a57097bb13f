import { z } from 'zod';
import { START_WALL_MS } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { Cluster } from '../../programs/servers/postgres/cluster.ts';
import { install } from '../../programs/servers/postgres/install.ts';
import { PGliteEngine } from '../../programs/servers/postgres/pglite/engine.ts';
import { Instance } from '../../programs/servers/postgres/pglite/instance.ts';
import { Postgres, type Prepared, type ScriptCache } from '../../programs/servers/postgres/server.ts';
import type { Server } from '../../programs/servers/server.ts';
import { scriptsOf } from '../../programs/servers/sql/sql-files.ts';
import { checkForm } from '../../system/definition/form.ts';
import type { LoadingOptions } from '../../system/definition/servers.ts';
import { cachedResult } from '../../system/programs/cached-result.ts';
import { MIGRATE, MIGRATIONS, migrationStart, runMigration, SOURCE } from './migration.ts';
import type { PostgresOptions, SqlSource } from './postgres-options.ts';

const FORM = z
  .strictObject({
    setup: z.union(
      [SOURCE, z.array(SOURCE), z.strictObject({ migrate: MIGRATE })],
      'expected SQL, the URL of a file or folder, a list of these, or { migrate }',
    ),
    migrate: MIGRATIONS,
    settings: z.record(z.string().regex(/^[\w.]+$/), z.union([z.string(), z.number(), z.boolean()])),
    port: z.int().min(1).max(65_535),
    bin: z.string(),
    engine: z.enum(['server', 'pglite']),
  })
  .partial();
/** Nearly all preparations take less virtual time than this. */
const SETUP_MS = 1_000;
const MIGRATION_MS = 10_000;
/** Shorter scripts run about as fast as the cached files are written. */
const CACHED_LENGTH_MIN = 100_000;

export async function preparePostgres(
  host: string,
  options: PostgresOptions,
  startMs = START_WALL_MS,
  loading: LoadingOptions = {},
): Promise<Server> {
  checkForm('postgres', FORM, options);
  const { setup = [], settings = {}, port = 5_432 } = options;
  const isProgram = typeof setup === 'object' && 'migrate' in setup;
  if (isProgram && options.migrate !== undefined) throw new UserError('postgres: migrate is given twice', 'keep one');
  const migrate = isProgram ? setup.migrate : options.migrate;
  const scripts = isProgram ? [] : [setup].flat().flatMap((source: SqlSource) => scriptsOf('postgres', source));
  const programs = [migrate ?? []].flat();
  const migrated = { definedBy: 'postgres', host, url: `postgres://postgres@${host}/postgres` };
  const installed = options.engine === 'pglite' ? undefined : install(options.bin, settings);
  const setUp = async (startUnixMs: number): Promise<Postgres> => {
    installed?.daemon.stop();
    const engine = installed === undefined ? new PGliteEngine(await Instance.create(settings)) : new Cluster(installed);
    const { version } = installed ?? (engine as PGliteEngine);
    const configuration = { port, version, startUnixMs, settings };
    const empty = installed?.identifier();
    const isLong = scripts.reduce((sum, { text }) => sum + text.length, 0) >= CACHED_LENGTH_MIN;
    const cache: ScriptCache = (run) => cachedResult('setups', [empty, configuration, scripts], run);
    const server = new Postgres(engine, configuration, scripts, installed && isLong ? cache : undefined);
    for (const [index, program] of programs.entries()) {
      const own = migrationStart(host, index, server.unixMs);
      const repeatable = installed && {
        state: `${empty} ${port} ${startUnixMs} ${server.digest}`,
        effect: () => server.endMigration()!,
        repeat: (prepared: Prepared) => server.repeat(prepared),
      };
      await server.migrate(() => runMigration(migrated, server, program, { ...loading, ...own }, repeatable));
    }
    return server;
  };
  try {
    // The preparation is the past of every run. One that lasts beyond their start is begun again, earlier.
    const beganMs = startMs - SETUP_MS - programs.length * MIGRATION_MS;
    const first = await setUp(beganMs);
    const server = first.unixMs <= startMs ? first : await setUp(beganMs - 2 * (first.unixMs - startMs) - SETUP_MS);
    return Object.assign(server, { close: () => installed?.daemon.stop() });
  } catch (error) {
    installed?.daemon.stop();
    throw error;
  }
}
