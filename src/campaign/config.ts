import { statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { systemReason, UserError } from '../plan/user-error.ts';
import { prepared } from '../systems/defined.ts';
import { register } from '../systems/registry.ts';

const REMEDY = 'give --config a module that ends with: export default defineSystem({ ... })';

/** Adds the system that a user's module exports. Workers find the file in the environment that they inherit. */
export async function loadConfig(file = process.env['FIREDRILL_CONFIG']): Promise<void> {
  if (file === undefined) return;
  try {
    statSync(file);
  } catch (error) {
    throw new UserError(`cannot read ${file}: ${systemReason(error)}`, REMEDY);
  }
  const exported = await import(pathToFileURL(file).href).catch((error: Error) => {
    const place = /file:\S+:\d+/.exec(error?.stack ?? '')?.[0] ?? file;
    throw new UserError(
      `${place}: ${error}`,
      'mend it; it must be an ES module (in a CommonJS package, call it .mts), of which Node only strips the types',
    );
  });
  const system = await prepared(exported.default);
  if (system === undefined) throw new UserError(`${file} exports no system as its default`, REMEDY);
  register(system);
  process.env['FIREDRILL_CONFIG'] = file;
}
