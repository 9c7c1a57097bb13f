/** Any Node program may open a database, but most never do. So the code that follows SQLite is loaded at its first use. */

import { atFirstUse } from '../../system/definition/load-at-once.ts';
import type { EmbeddedRun, Surroundings } from '../../system/run/parts.ts';
import type * as Run from './run.ts';

const runModule = atFirstUse<typeof Run>(new URL('./run.ts', import.meta.url));

/** By system, the data of its first run. A program may open its database only when a request needs it. */
const firstRuns = new WeakMap<object, Map<number, string[]>>();

/** `system` is an object that all runs of one prepared system share. */
export function beginRun(around: Surroundings, system: object): EmbeddedRun {
  const isFirst = !firstRuns.has(system);
  const known = firstRuns.get(system) ?? new Map<number, string[]>();
  firstRuns.set(system, known);
  let run: Run.SqliteRun | undefined;
  const begun = (): Run.SqliteRun => (run ??= new (runModule().SqliteRun)(around, known, isFirst));
  if (known.size > 0) begun();
  return {
    watch: (host, program) => begun().watch(host, program),
    sql: (place, text, params) => begun().sql(place, text, params),
    transactions: () => run?.transactions() ?? [],
    damaged: () => run?.damaged(),
  };
}
