import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { readText } from '../../plan/input/text.ts';
import { START_WALL_MS } from '../../plan/plan.ts';
import { failSchemaOf } from '../../plan/user-error.ts';
import { MongoServer } from '../../programs/servers/mongodb/server.ts';
import { commandsIn, type Script } from '../../programs/servers/mongodb/setup.ts';
import type { Server } from '../../programs/servers/server.ts';
import { checkForm } from '../../system/definition/form.ts';
import type { LoadingOptions } from '../../system/definition/servers.ts';
import { MIGRATIONS, migrationStart, runMigration, SOURCE } from './migration.ts';
import type { MongoOptions, MongoSource } from './mongodb-options.ts';
import { passwordsIn } from './mongodb-passwords.ts';

const DATA = z.union([SOURCE, z.record(z.string(), z.unknown())]);
const FORM = z
  .strictObject({
    setup: z.union(
      [DATA, z.array(DATA)],
      'expected documents by collection, a command, a JSON file, or a list of these',
    ),
    migrate: MIGRATIONS,
    users: z.record(z.string(), z.string()),
    replicaSet: z.string().min(1),
    keepsSchema: z.boolean(),
    port: z.int().min(1).max(65_535),
    bin: z.string(),
  })
  .partial();
/** The preparation is the past of every run. Each of its steps begins so long before the next. */
const STEP_MS = 10_000;

export async function prepareMongo(
  options: MongoOptions,
  host: string,
  services: Readonly<Record<string, unknown>>,
  startMs = START_WALL_MS,
  loading: LoadingOptions = {},
): Promise<Server> {
  checkForm('mongodb', FORM, options);
  const { users, port = 27_017, keepsSchema = true } = options;
  const programs = [options.migrate ?? []].flat();
  const commands = [options.setup ?? []].flat().flatMap((source, at) => commandsIn(scriptOf(source, at)));
  const env = [...Object.values(services), ...programs].flatMap((each) =>
    Object.entries<string>(Object(each).env ?? {}),
  );
  const asked = env.map(([, value]) => /^mongodb:.*[?&]replicaSet=([^&]+)/.exec(value)?.[1]).find(Boolean);
  const replicaSet = options.replicaSet ?? asked ?? 'rs0';
  const server = new MongoServer(
    { port, replicaSet, passwords: { users, candidates: passwordsIn(env) } },
    keepsSchema,
    options.bin,
  );
  const migrated = { definedBy: 'mongodb', host, url: `mongodb://${host}:${port}/DATABASE` };
  try {
    server.setUp(commands, startMs - (programs.length + 1) * STEP_MS);
    for (const [index, program] of programs.entries()) {
      const own = migrationStart(host, index, startMs - (programs.length - index) * STEP_MS);
      await server.migrate((repeatable) => runMigration(migrated, server, program, { ...loading, ...own }, repeatable));
    }
    return server;
  } catch (error) {
    server.close();
    failSchemaOf('mongodb', error);
  }
}

function scriptOf(source: MongoSource, at: number): Script {
  if (typeof source !== 'string' && !(source instanceof URL)) return { name: `setup ${at + 1}`, value: source };
  const name = source instanceof URL ? fileURLToPath(source) : source;
  return { name, text: readText(name, 'JSON') };
}
