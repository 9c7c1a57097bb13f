import { z } from 'zod';

/** The option `sqlite` of a program. `Migration` is a file or a program. */
export interface SqliteOptions<Migration> {
  /** The database, by its path from `/app`. `setup` needs it, and it is the one that `sql()` and `@setup` mean. */
  readonly file?: string;
  /** SQL that creates the state from which every run starts: a text, or the URL of a file or folder. A list runs in order. */
  readonly setup?: string | URL | readonly (string | URL)[];
  /** The project's own migration program. It runs once after `setup`, with the service's `env` unless it has its own. A list runs in order. */
  readonly migrate?: Migration | readonly Migration[];
}

const SOURCE = z.union([z.string(), z.instanceof(URL)]);
const MIGRATION = z.union([SOURCE, z.looseObject({ entry: SOURCE })]);

export const SQLITE = z
  .strictObject({
    file: z.string().min(1),
    setup: z.union([SOURCE, z.array(SOURCE)], 'expected SQL, the URL of a file or folder, or a list of these'),
    migrate: z.union([MIGRATION, z.array(MIGRATION)], 'expected a file, { entry, args, env }, or a list of these'),
  })
  .partial()
  .refine(
    ({ file, setup }) => setup === undefined || file !== undefined,
    '`setup` needs `file`, the path of the database',
  );
