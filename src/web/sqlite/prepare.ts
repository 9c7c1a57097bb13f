/** The databases with which a program's host starts: from `sqlite.setup`, `sqlite.migrate` and a journey's `@setup`. */

import { posix } from 'node:path';
import { failSchemaOf, UserError } from '../../plan/user-error.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { Copy, PARTS, SqlError } from '../../programs/node/sqlite/copy.ts';
import type { Server } from '../../programs/servers/server.ts';
import type { Script } from '../../programs/servers/sql/sql-files.ts';
import { mixString } from '../../sim/mix.ts';
import { startMsOf } from '../../system/definition/form.ts';
import type { AnyProgram, Program, SystemDefinition } from '../../system/definition/programs.ts';
import { migrationError } from '../../system/explain/excerpt.ts';
import { partsFor, runnableOf } from '../../system/prepare/prepare.ts';
import { FIRST_SEED, runBaseline } from '../../system/prepare/system.ts';
import type { Compiled } from '../../system/programs/compiled.ts';
import type { GivenFile } from '../../system/programs/files.ts';
import type { EmbeddedDatabase } from '../../system/run/parts.ts';
import { requireBuild } from './build.ts';
import { beginRun } from './lazy-run.ts';

/** The preparation lies so far before the start of a run. */
const EARLIER_MS = 60_000;
const MIGRATION = 'migration';

/** A system needs a service, and a migration needs none. */
const NO_SERVER: Server = {
  ...{ product: 'none', version: '', digest: '', faults: [], usesDisk: false },
  beginRun: () => ({ start: () => ({ stop() {}, query() {}, sessions: () => [] }) }),
};

type Files = Map<string, GivenFile[1]>;

export const SQLITE: EmbeddedDatabase = {
  filesOf: (...given) => databasesOf(...given).catch((error) => failSchemaOf('sqlite', error)),
  beginRun,
};

async function databasesOf(
  program: AnyProgram,
  { given, image }: Pick<Compiled, 'given' | 'image'>,
  definition: SystemDefinition,
): Promise<GivenFile[]> {
  const { file, setup, migrate } = program.sqlite ?? {};
  let files: Files = new Map();
  // To give a folder would hide what the project has in it.
  const isWanted = ([path, content]: GivenFile): boolean => content !== 'folder' || image.project.at(path) === null;
  const path = file && posix.resolve(HOME, file);
  if (path && !['/', '/tmp'].includes(posix.dirname(path)))
    files = new Map([[posix.dirname(path), 'folder'] as GivenFile].filter(isWanted));
  if (path && (setup ?? migrate) !== undefined) {
    // What a real run has left in the project's folder must not get in the way.
    for (const part of [...PARTS, '-shm'])
      if (given.every(([each]) => each !== path + part)) files.set(path + part, 'absent');
    const { scriptsOf } = await import('../../programs/servers/sql/sql-files.ts');
    const scripts = [setup ?? []].flat().flatMap((source) => scriptsOf('sqlite', source));
    if (scripts.length > 0) runScripts(files, path, scripts, { given, image }, definition);
  }
  for (const [index, each] of [migrate ?? []].flat().entries()) {
    const own = typeof each === 'string' || each instanceof URL ? { entry: each } : each;
    const { env = {}, root } = program;
    const client = {
      env,
      ...(root && { root }),
      ...own,
      files: { ...program.files, ...asOption(files), ...own.files },
    };
    files = new Map([...files, ...(await migrated(client, index, definition)).filter(isWanted)]);
  }
  return [...files];
}

export function runScripts(
  files: Files,
  path: string,
  scripts: readonly Script[],
  { given, image }: Pick<Compiled, 'given' | 'image'>,
  definition: SystemDefinition,
): void {
  const read = (part: string): Uint8Array | null => {
    const content = files.get(path + part) ?? new Map(given).get(path + part) ?? image.project.bytes(path + part);
    return content instanceof Uint8Array ? new Uint8Array(content) : null;
  };
  const world = { unixMs: startMsOf(definition) - EARLIER_MS, seed: mixString(0, scripts[0]!.text) };
  const bytes = Copy.with(requireBuild(image), read, world, (copy) => {
    for (const { name, text } of scripts) {
      try {
        copy.query(text);
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        const start = error.offset + /^(\s|--.*)*/.exec(text.slice(error.offset))![0].length;
        const place = `${name}:${text.slice(0, start).split('\n').length}`;
        const remedy =
          'correct the SQL; it runs before the service starts, so it needs its tables from `sqlite.setup` or `sqlite.migrate`';
        throw new UserError(`sqlite: ${place}: ${error.message}`, remedy);
      }
    }
    if (copy.isInTransaction)
      throw new UserError(`sqlite: ${scripts.at(-1)!.name} leaves a transaction open`, 'end it with COMMIT');
    return copy.finish();
  });
  for (const part of PARTS) files.set(path + part, part === '' ? bytes : 'absent');
}

function asOption(files: Files): NonNullable<Program['files']> {
  const entries = [...files].map(([path, content]) =>
    content === 'folder' ? [`${path}/`, ''] : [path, content === 'absent' ? null : content],
  );
  return Object.fromEntries(entries);
}

/** Runs a migration as the only client of a system without faults, and returns what it has left on its disk. */
async function migrated(client: Program, index: number, outer: SystemDefinition): Promise<GivenFile[]> {
  const { substitutes, strictModules, root, exclude } = outer;
  const shared = Object.entries({ substitutes, strictModules, root, exclude }).filter(([, each]) => each !== undefined);
  const definition = {
    ...Object.fromEntries(shared),
    services: { none: { server: 'none', prepare: async () => NO_SERVER } },
    clients: { [MIGRATION]: client },
    faults: [],
    startTime: new Date(Math.max(0, startMsOf(outer) - EARLIER_MS)),
    // With a seed of its own, no run generates a migrated row's UUID again.
    [FIRST_SEED]: mixString(index, MIGRATION) >>> 0,
  };
  const { subject, result } = await runBaseline(
    runnableOf(await partsFor(MIGRATION, definition, { embedded: SQLITE, beginChecks: null })),
  );
  const { disk, id } = subject.evidence.machine(MIGRATION);
  const remedy = 'correct `sqlite.migrate`; the program must end by itself';
  if (result.verdict !== 'passed')
    throw migrationError('sqlite: the migration', result, subject.evidence.logs(id), remedy);
  const names = disk.files().filter((name) => !name.startsWith('#'));
  const contentOf = (name: string) => disk.peekCached(name, 0, disk.fileSizeBytes(name))!;
  return names.map((name) => (name.endsWith('/') ? [name.slice(0, -1), 'folder'] : [name, contentOf(name)]));
}
