/** A project's own migration program, run as a client of a database in a simulation without faults. */

import { z } from 'zod';
import { diagnosisOfMigration } from '../../plan/diagnosis.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Repeatable, Server } from '../../servers/server.ts';
import { mixString } from '../../sim/mix.ts';
import type { Entry, Program, SystemDefinition } from '../definition/programs.ts';
import { excerptOf } from '../explain/excerpt.ts';
import { builderFor, partsFor, prepareWith, systemOf, withProcessRules } from '../prepare/prepare.ts';
import { FIRST_SEED, runOn } from '../prepare/system.ts';
import { isDebugged } from '../run/evidence.ts';
import { MigrationCache } from './migration-cache.ts';

export const SOURCE = z.union([z.string(), z.instanceof(URL)]);
export const MIGRATE = z.union([SOURCE, z.looseObject({ entry: SOURCE })], 'expected a file, or { entry, args, env }');
export const MIGRATIONS = z.union(
  [MIGRATE, z.array(MIGRATE)],
  'expected a file, { entry, args, env }, or a list of these',
);

/** The database: the function that defined it, its host, and the URL under which the program reaches it. */
interface Migrated {
  readonly definedBy: string;
  readonly host: string;
  readonly url: string;
}

/** Each migration has a seed of its own, so that no run generates a migrated row's id again. */
export function migrationStart(host: string, index: number, unixMs: number): { startTime: Date; [FIRST_SEED]: number } {
  return { startTime: new Date(unixMs), [FIRST_SEED]: mixString(index, `migration of ${host}`) >>> 0 };
}

/**
 * Preparing a system runs it once without faults. Here that run is the migration. Returns the digest of its code and trace.
 * With `repeatable`, what an earlier process has cached may take the place of the run.
 */
export async function runMigration<Effect>(
  { definedBy, host, url }: Migrated,
  server: Server,
  program: Entry | Program,
  shared: Partial<SystemDefinition> & { readonly [FIRST_SEED]: number },
  repeatable?: Repeatable<Effect>,
): Promise<string> {
  const client = `${host}-migration`;
  let hasEnded = false;
  const definition: SystemDefinition = {
    services: { [host]: { server: definedBy, prepare: async () => server } },
    clients: { [client]: program },
    faults: [],
    ...shared,
    atEnd() {
      hasEnded = true;
    },
  };
  // Whoever debugs a migration wants it to run.
  const probe = repeatable && !isDebugged() && (await partsFor('migration', definition)).programs[1]![0]!;
  const cache = probe ? new MigrationCache(repeatable, probe, [host, shared, shared[FIRST_SEED]]) : undefined;
  const cached = probe ? cache?.restore(probe.image) : undefined;
  if (cached !== undefined) return cached;
  const system = await prepareWith('migration', definition, async (given) => {
    const parts = await partsFor('migration', given);
    cache?.watch(parts.programs[1]![0]!.image);
    return withProcessRules(await systemOf(parts, builderFor(parts)), parts);
  });
  if (hasEnded) {
    cache?.keep(system.digest ?? '');
    return system.digest ?? '';
  }
  const { result, subject } = await runOn(system, system.draw(shared[FIRST_SEED]), { recording: false });
  const { site = 'it does not end', args = {} } = result.findings[0] ?? {};
  const printed = subject.evidence.logs(subject.evidence.machine(client).id);
  const lines = excerptOf(printed);
  throw new UserError(
    [`${definedBy}: the migration of ${host} fails: ${[site, ...Object.values(args)].join(', ')}`, ...lines].join(
      '\n  ',
    ),
    `correct it; it reaches the database as ${url}, and must end by itself`,
    diagnosisOfMigration(result.findings[0]),
  );
}
