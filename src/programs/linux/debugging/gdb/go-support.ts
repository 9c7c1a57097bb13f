/** The words with which gdb shows the goroutines and the maps of a Go program. */
import { join } from 'node:path';
import { binaryAt } from '../../symbols/binaries.ts';

/** gdb would decline the script that the binary names, with nine lines of advice. goroutines.py loads that of the installed Go. */
export function goSupportFor(executable: string): string[] {
  if (binaryAt(executable)?.isGo !== true) return [];
  return ['-iex', 'set auto-load python-scripts off', '-ex', `source ${join(import.meta.dirname, 'goroutines.py')}`];
}
