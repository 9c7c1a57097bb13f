/** The files that make up a config, as far as its text tells. */
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, relative, resolve, sep } from 'node:path';
import { attempt } from '../plan/attempt.ts';

/** Digests by the path from the config's folder. */
export type ConfigFiles = Readonly<Record<string, string>>;

const IMPORTS = /\b(?:from|import|require)\s*\(?['"]([^'"\s]+)['"]/g;
/** firedrill's own code has a digest of its own, and thousands of files. */
const OWN_CODE = resolve(import.meta.dirname, '..') + sep;
const RELATIVE_PATHS = /(?<=['"`])[\w.][\w./-]*(?=['"`])/g;
/** Larger files are programs or their data, which have digests of their own. */
const NAMED_BYTES_MAX = 1 << 20;

function sizeOfFile(path: string): number | undefined {
  const status = attempt(() => statSync(path), undefined);
  return status?.isFile() ? status.size : undefined;
}

/** The files of the project to which an import may lead, also through `imports` of package.json or a linked package. */
function ownFilesOf(specifier: string, from: string): string[] {
  const path = resolve(dirname(from), specifier);
  const near = specifier.startsWith('.') ? [path, `${path}.js`, `${path.replace(/\.js$/, '')}.ts`] : [];
  if (near.some((each) => sizeOfFile(each) !== undefined)) return near;
  if (isBuiltin(specifier) || /^firedrill(\/|$)/.test(specifier)) return [];
  const found = attempt(() => createRequire(from).resolve(specifier), undefined);
  return found === undefined || found.includes('/node_modules/') ? [] : [found];
}

/** The texts of a config and of the project's files that it imports, by their absolute paths. */
export function sourcesOfConfig(config: string): Map<string, string> {
  const sources = new Map<string, string>();
  const files = new Set([resolve(config)]);
  for (const file of files) {
    if (file.startsWith(OWN_CODE) || sizeOfFile(file) === undefined) continue;
    const text = readFileSync(file, 'utf8');
    sources.set(file, text);
    for (const [, specifier] of text.matchAll(IMPORTS))
      for (const path of ownFilesOf(specifier!, file)) files.add(path);
  }
  return sources;
}

/** Its sources, and the small files that they name in quotes, such as an adapter or a table of limits. Empty if one cannot be read. */
export function configFilesOf(config: string): ConfigFiles {
  try {
    const sources = sourcesOfConfig(config);
    const named = [...sources].flatMap(([file, text]) =>
      (text.match(RELATIVE_PATHS) ?? []).flatMap((name) => [resolve(dirname(file), name), resolve(name)]),
    );
    const small = named.filter((path) => (sizeOfFile(path) ?? Infinity) <= NAMED_BYTES_MAX);
    const paths = [...new Set([...sources.keys(), ...small])].sort();
    return Object.fromEntries(
      paths.map((path) => [relative(dirname(config), path), `sha256:${hash('sha256', readFileSync(path))}`]),
    );
  } catch {
    return {};
  }
}
