/** A project's own migration program, run as a client of a database in a simulation without faults. */

import { z } from 'zod';
import { isDebugged } from '../../plan/debugged.ts';
import { readCached, writeCached } from '../../programs/node/cache-file.ts';
import type { Repeatable, Server } from '../../programs/servers/server.ts';
import { mixString } from '../../sim/mix.ts';
import type { Entry, Program, SystemDefinition } from '../../system/definition/programs.ts';
import { migrationError } from '../../system/explain/excerpt.ts';
import { learnedOfPrograms, partsFor, runnableOf, systemOf } from '../../system/prepare/prepare.ts';
import { FIRST_SEED, runBaseline } from '../../system/prepare/system.ts';
import { definitionWithout, orFallingBack } from '../../system/programs/fallbacks.ts';
import { areUnchanged, keyOfRun, type Reading, sourcesOf, withReadings } from '../../system/programs/readings.ts';
import { SQLITE } from '../sqlite/prepare.ts';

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

interface CachedMigration<Effect> {
  readonly readings: readonly Reading[];
  readonly effect: Effect;
  readonly digest: string;
}

async function attempt(definition: SystemDefinition) {
  const parts = await partsFor('migration', definition, { embedded: SQLITE, beginChecks: null });
  const runnable = runnableOf(parts);
  return withReadings(sourcesOf(parts.programs[1]![0]!.image), async () => {
    const run = await runBaseline(runnable);
    const { digest = '' } = await systemOf(parts, runnable, learnedOfPrograms(parts, run));
    return { ...run, digest };
  });
}

/**
 * The migration is the run without faults of a system of its own. Returns the digest of its code and trace.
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
  const probe = (await partsFor('migration', definition, { embedded: SQLITE, beginChecks: null })).programs[1]![0]!;
  // Whoever debugs a migration wants it to run.
  const key = repeatable && !isDebugged() && keyOfRun([probe], [repeatable.state, host, shared]);
  const cached = key ? readCached<CachedMigration<Effect>>('migrations', key) : undefined;
  if (cached !== undefined && areUnchanged(cached.readings, sourcesOf(probe.image))) {
    repeatable!.repeat(cached.effect);
    return cached.digest;
  }
  const { result: run, readings } = await orFallingBack(
    () => attempt(definition),
    (reason) => attempt(definitionWithout(definition, reason)),
    () => hasEnded,
  );
  const { result, subject, digest } = run;
  if (hasEnded) {
    if (key) writeCached('migrations', key, { readings, effect: repeatable.effect(), digest });
    return digest;
  }
  const printed = subject.evidence.logs(subject.evidence.machine(client).id);
  const remedy = `correct it; it reaches the database as ${url}, and must end by itself`;
  throw migrationError(`${definedBy}: the migration of ${host}`, result, printed, remedy);
}
