/** Which files a change can affect, for `npm run check`. It errs on the side of too many. */
import { importsOf } from '../tidy/imports.ts';
import type { Source } from '../tidy/source.ts';

const COMMAND = 'src/cli/main.ts';
/** Other files of the product than these are read, compiled or bundled, and no import shows by whom. */
const IMPORTED = /^src\/(?!programs\/node\/guest\/|report\/page\/).*\.tsx?$/;
const PRODUCT = /^(src|scenarios|corpus|scripts\/build)\//;
const SET_UP =
  /^(package(-lock)?\.json|vitest\.config\.ts|test\/support\/(runner|reporter|global-setup|own-systems)\.ts)$/;

/** Tests name a fixture or an example by its folder, and any other file by its own name. */
function wordFor(path: string): string {
  return /^(?:test\/)?((?:fixtures|examples)\/[^/]+)/.exec(path)?.[1] ?? path.split('/').at(-1)!;
}

/** Each affected file, with the number of imports between it and a changed file. Infinity means that no import shows it. */
export function distancesFrom(changed: readonly string[], sources: readonly Source[]): Map<string, number> {
  const outside = sources.filter(({ path }) => !path.startsWith('src/'));
  const naming = (word: string): string[] => outside.filter(({ text }) => text.includes(word)).map(({ path }) => path);
  const imports = Map.groupBy(sources.flatMap(importsOf), ({ target }) => target);
  const usersOf = (path: string): string[] => {
    const importers = (imports.get(path) ?? []).map(({ from }) => from);
    if (path === COMMAND) return [...importers, ...naming('cli/main.'), ...naming('dist/')];
    const isModule = path.startsWith('src/') || /^test\/(?!fixtures\/).*\.tsx?$/.test(path);
    return isModule ? importers : [...importers, ...naming(wordFor(path))];
  };
  const distances = new Map(changed.map((path) => [path, 0]));
  for (const [path, distance] of distances) {
    for (const user of usersOf(path)) if (!distances.has(user)) distances.set(user, distance + 1);
  }
  const isHidden = (path: string): boolean => PRODUCT.test(path) && !(IMPORTED.test(path) && imports.has(path));
  if (changed.some((path) => SET_UP.test(path) || isHidden(path))) {
    for (const { path } of outside) if (!distances.has(path)) distances.set(path, Infinity);
  }
  return distances;
}
