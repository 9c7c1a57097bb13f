import { isBuiltIn } from '../engine/systems/known.ts';

/** The built-in models have a corrected rule beside each faulty one. Its stored name ends in Mended. Users' names stay as they are. */
export function alertWords(system: string, name: string): string {
  return isBuiltIn(system) ? name.replace(/Mended$/, ' (corrected rule)') : name;
}
