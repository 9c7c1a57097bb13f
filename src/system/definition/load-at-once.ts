import { createRequire } from 'node:module';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';

/** `require` loads an ES module at once, and a system is built and run without a promise. */
export function loadAtOnce<Module>(url: URL): Module {
  return createRequire(import.meta.url)(fileURLToPath(url).replace(/\.ts$/, extname(import.meta.url)));
}

/** Returns a function that loads the module at its first call. */
export function atFirstUse<Module>(url: URL): () => Module {
  let loaded: Module | undefined;
  return () => (loaded ??= loadAtOnce<Module>(url));
}
