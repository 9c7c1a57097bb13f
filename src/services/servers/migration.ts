/** A project's own migration program, run as a client of a database in a simulation without faults. */
import { z } from 'zod';
import { UserError } from '../../plan/user-error.ts';
import type { Server } from '../../servers/server.ts';
import type { Entry, Program, SystemDefinition } from '../programs/definition.ts';
import { preparePrograms } from '../programs/prepare.ts';
import { FIRST_SEED, runOn } from '../run/system.ts';

export const SOURCE = z.union([z.string(), z.instanceof(URL)]);
export const MIGRATE = z.union([SOURCE, z.looseObject({ entry: SOURCE })], 'expected a file, or { entry, args, env }');
export const MIGRATIONS = z.union(
  [MIGRATE, z.array(MIGRATE)],
  'expected a file, { entry, args, env }, or a list of these',
);
/** Of a failed migration's output, so many last lines are shown. */
const LOG_LINES = 15;

/** The database: the function that defined it, its host, and the URL under which the program reaches it. */
interface Migrated {
  readonly definedBy: string;
  readonly host: string;
  readonly url: string;
}

/** Preparing a system runs it once without faults. Here that run is the migration. Returns the digest of its code and trace. */
export async function runMigration(
  { definedBy, host, url }: Migrated,
  server: Server,
  program: Entry | Program,
  shared: Partial<SystemDefinition> & { readonly [FIRST_SEED]: number },
): Promise<string> {
  const client = `${host}-migration`;
  let hasEnded = false;
  const system = await preparePrograms('migration', {
    services: { [host]: { server: definedBy, prepare: async () => server } },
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
    [`${definedBy}: the migration of ${host} fails: ${[site, ...Object.values(args)].join(', ')}`, ...lines].join(
      '\n  ',
    ),
    `correct it; it reaches the database as ${url}, and must end by itself`,
  );
}
