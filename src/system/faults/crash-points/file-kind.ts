import { HOME } from '../../../programs/kernel/calls.ts';
import { isOrphan } from '../../../sim/disk/journal/journal.ts';

/** A word with a digit, a hexadecimal number, or a mixture of cases that is not camel case. */
function isGenerated(word: string): boolean {
  if (/\d/.test(word) || (/^[a-f]+$/.test(word) && word !== 'db')) return true;
  return !/^([A-Z]+|[a-z]*([A-Z][a-z]{2,})*)$/.test(word);
}

/** Paths that differ only in numbers, ids, names of hosts and the suffixes of temporary files are of one kind. */
export function wholeKindOfFile(path: string, hostNames: ReadonlySet<string>): string {
  if (isOrphan(path)) return 'a deleted file';
  return (path.startsWith(`${HOME}/`) ? path.slice(HOME.length + 1) || '.' : path)
    .replace(/(?<=.)\/$/, '')
    .replace(/(?<=te?mp[.-]?)\w{6,}(?=$|\/)/gi, '*')
    .replace(/[\da-z]+/gi, (word) => (isGenerated(word) || hostNames.has(word) ? '*' : word))
    .replace(/\*([-_.]*\*)+/g, '*');
}
