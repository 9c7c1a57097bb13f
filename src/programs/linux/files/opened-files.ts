import { readFileSync, statSync } from 'node:fs';
import { attempt } from '../../../plan/attempt.ts';
import { declareFile, mayHoldSecrets } from '../../../plan/secrets/files.ts';

/**
 * The real paths of the files that programs have opened, by their paths in the simulation. A file's secrets are declared
 * as it enters, so it does not matter whether the program then reads, maps, splices or renames it.
 */
export class OpenedFiles extends Map<string, string> {
  override set(path: string, real: string): this {
    if (!this.has(path)) declareRealFile(path, real);
    return super.set(path, real);
  }
}

export function declareRealFile(path: string, real: string): void {
  // No program can read a file that firedrill cannot.
  const bytes = attempt(() => (mayHoldSecrets(path, statSync(real).size) ? readFileSync(real) : null), null);
  if (bytes !== null) declareFile(path, bytes);
}
