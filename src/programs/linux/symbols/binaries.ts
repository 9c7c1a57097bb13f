import { statSync } from 'node:fs';
import { readReal } from '../files/plain-files.ts';
import { Binary } from './binary.ts';

const ELF_MAGIC = '\x7fELF\x02';
const known = new Map<string, Binary | undefined>();

/** Undefined for a script, and for a file on the simulated disk, whose real copy is gone after the run. */
export function binaryAt(real: string): Binary | undefined {
  const status = real.startsWith('/proc/') ? undefined : statSync(real, { throwIfNoEntry: false });
  if (!status?.isFile()) return undefined;
  const key = `${real} ${status.size} ${status.ctimeMs}`;
  if (!known.has(key))
    known.set(key, readReal(real, 0, 5).toString('latin1') === ELF_MAGIC ? new Binary(real, key) : undefined);
  return known.get(key);
}
