import { z } from 'zod';
import { START_WALL_MS } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { Cluster } from '../../servers/postgres/cluster.ts';
import { install } from '../../servers/postgres/install.ts';
import { PGliteEngine } from '../../servers/postgres/pglite/engine.ts';
import { Instance } from '../../servers/postgres/pglite/instance.ts';
import { Postgres } from '../../servers/postgres/server.ts';
import { scriptsOf } from '../../servers/postgres/sql-files.ts';
import type { Server } from '../../servers/server.ts';
import { mixString } from '../../sim/mix.ts';
import type { Entry, Program, SystemDefinition } from '../programs/definition.ts';
import { preparePrograms } from '../programs/prepare.ts';
import { checkForm } from '../run/form.ts';
import { FIRST_SEED, runOn } from '../run/system.ts';
import type { LoadingOptions } from './definition.ts';
import type { PostgresOptions, SqlSource } from './postgres-options.ts';

const SOURCE = z.union([z.string(), z.instanceof(URL)]);
const MIGRATE = z.union([SOURCE, z.looseObject({ entry: SOURCE })], 'expected a file, or { entry, args, env }');
const FORM = z
  .strictObject({
    setup: z.union(
      [SOURCE, z.array(SOURCE), z.strictObject({ migrate: MIGRATE })],
      'expected SQL, the URL of a file or folder, a list of these, or { migrate }',
    ),
    migrate: z.union([MIGRATE, z.array(MIGRATE)], 'expected a file, { entry, args, env }, or a list of these'),
    settings: z.record(z.string().regex(/^[\w.]+$/), z.union([z.string(), z.number(), z.boolean()])),
    port: z.int().min(1).max(65_535),
    bin: z.string(),
    engine: z.enum(['server', 'pglite']),
  })
  .partial();
/** Of a failed migration's output, so many last lines are shown. */
const LOG_LINES = 15;
/** Nearly all preparations take less virtual time than this. */
const SETUP_MS = 1_000;
const MIGRATION_MS = 10_000;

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
  const scripts = isProgram ? [] : [setup].flat().flatMap((source: SqlSource) => scriptsOf(source));
  const programs = [migrate ?? []].flat();
  const installed = options.engine === 'pglite' ? undefined : install(options.bin, settings);
  const setUp = async (startUnixMs: number): Promise<Postgres> => {
    installed?.daemon.stop();
    const engine = installed === undefined ? new PGliteEngine(await Instance.create(settings)) : new Cluster(installed);
    const { version } = installed ?? (engine as PGliteEngine);
    const server = new Postgres(engine, { port, version, startUnixMs, settings }, scripts);
    for (const [index, program] of programs.entries()) {
      // With a seed of its own, no run generates a migrated row's UUID again.
      const own = { startTime: new Date(server.unixMs), [FIRST_SEED]: mixString(index, `migration of ${host}`) >>> 0 };
      await server.migrate(() => runMigration(host, server, program, { ...loading, ...own }));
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

/** Preparing a system runs it once without faults. Here that run is the migration. Returns the digest of its code and trace. */
async function runMigration(
  host: string,
  server: Server,
  program: Entry | Program,
  shared: Partial<SystemDefinition> & { readonly [FIRST_SEED]: number },
): Promise<string> {
  const client = `${host}-migration`;
  let hasEnded = false;
  const system = await preparePrograms('migration', {
    services: { [host]: { server: 'postgres', prepare: async () => server } },
    clients: { [client]: program },
    faults: [],
    ...shared,
    atEnd() {
      hasEnded = true;
    },
  });
  if (hasEnded) return system.digest ?? '';
  const { result, subject } = await runOn(system, system.draw(shared[FIRST_SEED]), { recording: false });
  const { site = 'it does not end', args = {} } = result.findings[0] ?? {};
  const lines = subject.evidence.logs(subject.evidence.machine(client).id).slice(-LOG_LINES);
  throw new UserError(
    [`postgres: the migration of ${host} fails: ${[site, ...Object.values(args)].join(', ')}`, ...lines].join('\n  '),
    `correct it; it reaches the database as postgres://postgres@${host}/postgres, and must end by itself`,
  );
}
