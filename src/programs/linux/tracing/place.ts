import { basename } from 'node:path';
import { REGISTER, type Tracee } from './tracee.ts';

/** Executables that are not position-independent lie below this, and their addresses need no correction. */
const FIXED_ADDRESS_MAX = 2 ** 32;

/** Where a thread stands, as the file and the address that `addr2line -f -e FILE ADDRESS` takes. */
export function placeOf(tracee: Tracee): string {
  const address = tracee.get(REGISTER.rip);
  const mappings = tracee.mappings();
  const { path = '' } = mappings.findLast(({ from }) => from <= address) ?? {};
  if (!path.startsWith('/')) return `0x${address.toString(16)} in generated code`;
  const base = address < FIXED_ADDRESS_MAX ? 0 : mappings.find((each) => each.path === path)!.from;
  return `0x${(address - base).toString(16)} in ${basename(path)}`;
}
