import { z } from 'zod';
import { START_WALL_MS } from '../../plan/plan.ts';
import { failSchemaOf } from '../../plan/user-error.ts';
import { MysqlServer } from '../../programs/servers/mysql/server.ts';
import type { Server } from '../../programs/servers/server.ts';
import { scriptsOf } from '../../programs/servers/sql/sql-files.ts';
import { checkForm } from '../../system/definition/form.ts';
import type { LoadingOptions } from '../../system/definition/servers.ts';
import { MIGRATIONS, migrationStart, runMigration, SOURCE } from './migration.ts';
import type { MysqlOptions } from './mysql-options.ts';

const FORM = z
  .strictObject({
    setup: z.union([SOURCE, z.array(SOURCE)], 'expected SQL, the URL of a file or folder, or a list of these'),
    migrate: MIGRATIONS,
    settings: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
    port: z.int().min(1).max(65_535),
    bin: z.string(),
  })
  .partial();
/** The preparation is the past of every run. Each of its steps begins so long before the next. */
const STEP_MS = 60_000;

export async function prepareMysql(
  host: string,
  options: MysqlOptions,
  startMs = START_WALL_MS,
  loading: LoadingOptions = {},
): Promise<Server> {
  checkForm('mysql', FORM, options);
  const { port = 3_306, settings = {} } = options;
  const programs = [options.migrate ?? []].flat();
  const scripts = [options.setup ?? []].flat().flatMap((source) => scriptsOf('mysql', source));
  const server = new MysqlServer(port, settings, options.bin);
  const migrated = { definedBy: 'mysql', host, url: `mysql://root@${host}:${port}/DATABASE` };
  try {
    server.setUp(scripts, startMs - (programs.length + 1) * STEP_MS);
    for (const [index, program] of programs.entries()) {
      const own = migrationStart(host, index, startMs - (programs.length - index) * STEP_MS);
      await server.migrate((repeatable) => runMigration(migrated, server, program, { ...loading, ...own }, repeatable));
    }
    return server;
  } catch (error) {
    server.close();
    failSchemaOf('mysql', error);
  }
}
