import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../plan/attempt.ts';
import { UserError } from '../plan/user-error.ts';
import type { TextOutput } from '../report/text-output.ts';

/**
 * What somebody means who names no run: the bundle that was written last, which is told on stderr. `given` is '' for none. Throws a
 * `UserError` where there is none either.
 */
export function bundleOrNewest(given: string, reports: string, out: Pick<TextOutput, 'stderr'>): string {
  if (given !== '') return given;
  const folder = join(reports, 'runs');
  const newest = attempt(() => writtenBundles(folder), []).sort((one, other) => other.writtenMs - one.writtenMs)[0];
  if (newest === undefined) {
    throw new UserError(
      `no bundle is named, and ${folder} has none`,
      'name one; firedrill run writes one for each unexpected failure, and with --bundle for every failure; run --html FILE writes the page of any run',
    );
  }
  out.stderr(`the newest bundle: ${newest.path}\n`);
  return newest.path;
}

function writtenBundles(folder: string): { path: string; writtenMs: number }[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json') && !name.endsWith('.plan.json'))
    .map((name) => join(folder, name))
    .map((path) => ({ path, writtenMs: statSync(path).mtimeMs }));
}
