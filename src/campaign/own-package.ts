/** Decides which firedrill a config gets when it imports one. A project needs no installation of its own. */
import { readFileSync } from 'node:fs';
import { findPackageJSON, type ModuleHooks, registerHooks } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { attempt } from '../plan/attempt.ts';
import { UserError } from '../plan/user-error.ts';
import { asBuilt } from './as-built.ts';

/** The `exports` of package.json. */
const EXPORTS = new Map([
  ['firedrill', '../library/firedrill.ts'],
  ['firedrill/node', '../library/node.ts'],
  ['firedrill/probes', '../library/probes.ts'],
  ['firedrill/package.json', '../../package.json'],
  ['firedrill/scenarios/scenario.schema.json', '../../scenarios/scenario.schema.json'],
]);

export class OtherVersion extends UserError {}

const versionIn = (manifest: string): string => JSON.parse(readFileSync(manifest, 'utf8')).version;

function requireSameVersion(url: string): void {
  const own = fileURLToPath(new URL('../../package.json', import.meta.url));
  const installed = findPackageJSON(url) ?? own;
  if (installed === own || versionIn(installed) === versionIn(own)) return;
  throw new OtherVersion(
    `this is firedrill ${versionIn(own)}, and the project has ${versionIn(installed)} in ${dirname(installed)}`,
    "start the project's own with npx firedrill, or update or remove that installation",
  );
}

/** While these hooks are registered, imports get the project's installation, or else this firedrill. */
export function resolveFiredrill(usesInstalled: boolean): ModuleHooks {
  return registerHooks({
    resolve(specifier, context, next) {
      const own = EXPORTS.get(specifier);
      if (own === undefined) return next(specifier, context);
      const installed = usesInstalled ? attempt(() => next(specifier, context), undefined) : undefined;
      if (installed === undefined) return { url: asBuilt(new URL(own, import.meta.url)).href, shortCircuit: true };
      requireSameVersion(installed.url);
      return installed;
    },
  });
}
