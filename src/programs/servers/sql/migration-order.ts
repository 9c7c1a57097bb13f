/** Which files of a folder a migration tool runs, and in which order. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { UserError } from '../../../plan/user-error.ts';

/** Flyway's versioned, baseline and repeatable migrations. */
export const FLYWAY = /^(?:([VB])(\d[\d._]*?)|R)(?:__.*)?\.sql$/;
/** Flyway runs these callbacks for its other commands, or after an error. */
const OTHER_CALLBACK = /^(before|after)(Clean|(Each)?Undo|Info|Repair|Baseline|\w*Error(__|\.))/;
/** As golang-migrate, Diesel, yoyo, Postgrator and Flyway name them, or in a folder of their own. */
const DOWN_FILE = /(^|[/.])(down|rollback)\.sql$|(^|\/)(\d+\.undo\.|U\d[\d._]*__)[^/]*$|(^|\/)(down|rollback|revert)\//;
const PRISMA = /^[^/]+\/migration\.sql$/;

const byNumbers = (left: string, right: string): number => left.localeCompare(right, 'en', { numeric: true });
const byCharacters = (left: string, right: string): number => Number(left > right) - Number(left < right);

export function migrationsIn(folder: string): string[] {
  return (listedIn(folder) ?? foundIn(folder)).map((name) => join(folder, name));
}

/** drizzle-kit and Sqitch keep a list, and run nothing else. */
function listedIn(folder: string): string[] | null {
  const [journal, plan] = [join(folder, 'meta/_journal.json'), join(folder, 'sqitch.plan')];
  if (existsSync(plan)) return inSqitchPlan(readFileSync(plan, 'utf8'), folder);
  if (!existsSync(journal)) return null;
  try {
    return JSON.parse(readFileSync(journal, 'utf8')).entries.map(({ tag }: { tag: string }) => `${tag}.sql`);
  } catch {
    throw new UserError(`${journal} is not a journal of drizzle-kit`, 'repair it, or list the files in `setup`');
  }
}

/** The older script of a reworked change has the name of one of the tags before the rework. */
function inSqitchPlan(plan: string, folder: string): string[] {
  const lines = [...plan.matchAll(/^[ \t]*\+?([^\s%#]\S*)/gm)].map(([, word]) => word!);
  return lines.flatMap((name, at) => {
    if (name.startsWith('@')) return [];
    const reworkedAt = lines.indexOf(name, at + 1);
    const tags = reworkedAt < 0 ? [] : lines.slice(at, reworkedAt).filter((word) => word.startsWith('@'));
    const older = tags.map((tag) => `deploy/${name}${tag}.sql`).findLast((path) => existsSync(join(folder, path)));
    return older ?? `deploy/${name}.sql`;
  });
}

function foundIn(folder: string): string[] {
  const all = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.sql'));
  // `3_add_drop_down.sql` is a down migration only beside another file of its version.
  const versionOf = (name: string): string =>
    name.replace(/([_-](up|down))?\.sql$/, '').replace(/(\d)[_-]+[a-z][^/]*$/i, '$1');
  const undoes = (name: string): boolean =>
    /[_-]down\.sql$/.test(name) && all.some((other) => other !== name && versionOf(other) === versionOf(name));
  const names = all.filter((name) => !DOWN_FILE.test(name) && !undoes(name)).sort(byNumbers);
  if (existsSync(join(folder, 'migration_lock.toml')) || names.every((name) => PRISMA.test(name)))
    return names
      .filter((name) => PRISMA.test(name))
      .sort((left, right) => byCharacters(left.split('/')[0]!, right.split('/')[0]!));
  return names.some((name) => /^[VB]\d[\d._]*__|^R__/.test(basename(name))) ? inFlywaysOrder(names) : names;
}

/** Versions count and folders do not. The newest baseline replaces all before it, and repeatable migrations come last. */
function inFlywaysOrder(names: readonly string[]): string[] {
  const files = names
    .filter((name) => !OTHER_CALLBACK.test(basename(name)))
    .map((name) => {
      const [isNamed, prefix = isNamed ? 'R' : '', version = ''] = FLYWAY.exec(basename(name)) ?? [];
      const description = basename(name, '.sql').replaceAll('_', ' ');
      return { name, prefix, description, version: version.replaceAll('_', '.').replace(/(\.0+)+$/, '') };
    });
  const having = (wanted: string) =>
    files
      .filter(({ prefix }) => prefix === wanted)
      .sort((a, b) => byNumbers(a.version, b.version) || byCharacters(a.description, b.description));
  const baseline = having('B').slice(-1);
  const versioned = having('V').filter(({ version }) => baseline.every((each) => byNumbers(version, each.version) > 0));
  const isAfter = ({ description }: { description: string }): boolean => description.startsWith('after');
  const others = files.filter(({ prefix }) => prefix === '');
  return [
    ...others.filter((file) => !isAfter(file)),
    ...baseline,
    ...versioned,
    ...having('R'),
    ...others.filter(isAfter),
  ].map(({ name }) => name);
}
