import type { Steps } from '../kernel/process.ts';
import { pathsMatching } from '../language/globbing.ts';
import { notModelled } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';

function candidates(shell: Shell, action: string, value: string): readonly string[] {
  if (action === '-G') return pathsMatching(shell, value);
  if (action === '-W' && !/[$`'"\\{~]/.test(value)) return value.match(/\S+/g) ?? [];
  const sorted = (names: Iterable<string>): string[] => [...names].sort((one, other) => (one < other ? -1 : 1));
  if (action === '-v' || value === 'variable') return sorted(shell.variables.names());
  if (action === '-e' || value === 'export') return sorted(shell.variables.exported().keys());
  if (value === 'function') return sorted(shell.functions.keys());
  throw notModelled(`${action} ${value}`.trim());
}

/** As scripts use it: to list variables or functions, and to ask whether a pattern matches a file. */
export function* compgen(shell: Shell, [action = '', ...rest]: readonly string[]): Steps<number> {
  if (action === '') return 0;
  const all = candidates(shell, action, /^-[AGW]$/.test(action) ? (rest.shift() ?? '') : '');
  if (/^-\w/.test(rest[0] ?? '')) throw notModelled('a second option');
  const prefix = action === '-G' ? '' : (rest[rest[0] === '--' ? 1 : 0] ?? '');
  const found = all.filter((word) => word.startsWith(prefix));
  for (const word of found) yield* shell.print(`${word}\n`);
  return found.length > 0 ? 0 : 1;
}
