/** The user's `firedrill.config.*`: where it is, and which systems it exports. */

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type BaselineUse, type Defined, isDefined, prepared, setConfigOf } from '../engine/systems/defined.ts';
import { addedSystems, findSystem, register } from '../engine/systems/known.ts';
import { quoted } from '../plan/publishing/knowledge.ts';
import { declareUsersText } from '../plan/publishing/mode.ts';
import { isUserError, systemReason, UserError } from '../plan/user-error.ts';
import { activeConfig } from './active-config.ts';
import { OtherVersion, resolveFiredrill } from './own-package.ts';

const REMEDY = 'give --config a module that ends with: export default defineSystem({ ... })';
const OWN_FOLDER = new URL('./', import.meta.url).href;
const NAMES = ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((extension) => `firedrill.config.${extension}`);

/** The config in a folder or above it, by its path from the working folder. The search ends at the project's root. */
export function findConfig(from = '.'): string | undefined {
  for (const folder of projectFolders(resolve(from))) {
    const found = NAMES.map((name) => relative('.', join(folder, name))).filter(existsSync);
    if (found.length > 1)
      throw new UserError(`there are two configs: ${found.join(' and ')}`, 'remove one, or choose with --config FILE');
    if (found.length === 1) return found[0];
  }
  return undefined;
}

/** A folder and its parents: up to the root of its git repository, or else up to the nearest or farthest package.json. */
export function projectFolders(folder: string, farthest = false): string[] {
  const folders = [folder];
  for (let at = folder; dirname(at) !== at; at = dirname(at)) folders.push(dirname(at));
  const has = (name: string) => (each: string) => existsSync(join(each, name));
  const git = folders.findIndex(has('.git'));
  const root = git >= 0 ? git : folders[farthest ? 'findLastIndex' : 'findIndex'](has('package.json'));
  return folders.slice(0, Math.max(root, 0) + 1);
}

/** The systems that a config exports, the default export first. None of them is prepared yet. */
export async function readConfig(file: string, { usesInstalled = true } = {}): Promise<Defined[]> {
  const hooks = resolveFiredrill(usesInstalled);
  const { default: first, ...others } = await importConfig(file).finally(() => hooks.deregister());
  const within = isDefined(first) ? [first] : Object.values(Object(first));
  const systems = [...new Set([...within, ...Object.values(others)])].filter(isDefined);
  if (systems.length === 0) throw new UserError(`${file} exports no system`, REMEDY);
  const twice = systems.find(({ name }, at) => systems.findIndex((other) => other.name === name) < at);
  if (twice !== undefined)
    throw new UserError(`${file} exports two systems that are called ${twice.name}`, 'give each a `name` of its own');
  for (const system of systems) setConfigOf(system, resolve(file));
  return systems;
}

/** The systems of the command's config, or only the one that `--system` names. */
export async function chosenSystems(wanted: string | undefined): Promise<Defined[]> {
  const file = activeConfig()?.file;
  if (file === undefined)
    throw new UserError(
      'there is no firedrill.config.* here',
      'write one with firedrill init, or name it with --config',
    );
  const systems = await readConfig(file);
  const chosen = systems.filter(({ name }) => name === (wanted ?? name));
  if (chosen.length > 0) return chosen;
  throw new UserError(`${file} has no system ${wanted}`, `use one of ${systems.map(({ name }) => name).join(', ')}`);
}

/** Prepares these systems and adds them for all commands. */
export async function addSystems(systems: readonly Defined[], use?: BaselineUse): Promise<void> {
  for (const system of systems) {
    const ready = await prepared(system, use)!;
    register(...addedSystems(), ready);
  }
}

/** For a command that has put off the run without faults, and turns out to need this system whole. */
export async function completeSystem(id: string): Promise<void> {
  const file = activeConfig()?.file;
  if (file === undefined || !addedSystems().some((each) => each.id === id)) return;
  const whole = await prepared((await readConfig(file)).find(({ name }) => name === id)!)!;
  register(...addedSystems().map((each) => (each.id === id ? whole : each)));
}

/** For a worker, which finds the config in the environment that it inherits, and prepares only the system that it runs. */
export async function needSystem(id: string): Promise<void> {
  const file = process.env['FIREDRILL_CONFIG'];
  if (file === undefined || findSystem(id) !== undefined) return;
  await addSystems((await readConfig(file)).filter(({ name }) => name === id));
}

export async function importConfig(file: string): Promise<Record<string, unknown>> {
  declareUsersText();
  let url: string;
  try {
    url = pathToFileURL(realpathSync(file)).href;
  } catch (error) {
    throw new UserError(`cannot read ${file}: ${systemReason(error)}`, REMEDY);
  }
  const hooks = byItsSyntax(url);
  try {
    return await import(url);
  } catch (error) {
    // A file that the config reads, such as a Compose file, has its own place and remedy.
    if (error instanceof OtherVersion || (isUserError(error) && error.name === 'InputError')) throw error;
    const place = /file:\S+:\d+/.exec((error as Error)?.stack ?? '')?.[0];
    // The config has not got as far as to declare its settings, and Node quotes the text that it cannot parse.
    const text = `${error}`.replace(/".*"(?=(\.\.\.)? is not valid JSON)/s, quoted);
    for (const value of Object.values(process.env)) if (value && text.includes(value)) quoted(value);
    throw new UserError(
      `${place === undefined || place.startsWith(OWN_FOLDER) ? file : place}: ${text}`,
      'fix the config; Node runs it and only strips its types, so it cannot use enums or decorators',
    );
  } finally {
    hooks.deregister();
  }
}

/**
 * The config and the TypeScript files that it imports are ES modules if they are written so, also in a CommonJS package.
 * As in most TypeScript projects, they may import each other without an extension or with `.js`.
 */
function byItsSyntax(config: string): { deregister(): void } {
  const own = new Set([config]);
  return registerHooks({
    resolve(specifier, context, next) {
      const isNear = own.has(context.parentURL ?? '') && specifier.startsWith('.');
      if (specifier !== config && !isNear) return next(specifier, context);
      const url = [specifier, `${specifier.replace(/\.js$/, '')}.ts`]
        .map((each) => new URL(each, context.parentURL))
        .find((each) => statSync(each, { throwIfNoEntry: false })?.isFile());
      if (url === undefined) return next(specifier, context);
      const found = next(url.href, context);
      own.add(found.url);
      if (!/\.[jt]s$/.test(found.url) || !/^(import|export)\s/m.test(readFileSync(url, 'utf8'))) return found;
      return { ...found, format: found.url.endsWith('.ts') ? 'module-typescript' : 'module' };
    },
  });
}
