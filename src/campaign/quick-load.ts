import { enableCompileCache, registerHooks } from 'node:module';
import { extname } from 'node:path';

const OURS = new URL('../', import.meta.url).href;
const EXTENSION = extname(import.meta.url);
const FORMAT = EXTENSION === '.ts' ? 'module-typescript' : 'module';

/**
 * Shortens the start of a process of ours. An entry calls this before it loads any other module.
 * A program that uses the library keeps Node's ways.
 */
export function loadQuickly(): void {
  enableCompileCache();
  registerHooks({
    // For each import Node would ask the disk where the file really is and what kind of package has it.
    resolve(specifier, context, next) {
      const { parentURL = '' } = context;
      if (!parentURL.startsWith(OURS) || !specifier.startsWith('.') || !specifier.endsWith(EXTENSION)) {
        return next(specifier, context);
      }
      return { url: new URL(specifier, parentURL).href, format: FORMAT, shortCircuit: true };
    },
  });
}
