import { UserError } from '../plan/user-error.ts';
import { text } from './row.ts';

/** Reads `--setting`, as in `voters=5,entries=20`. */
export function settingOption(values: Record<string, unknown>): { readonly values?: Readonly<Record<string, string>> } {
  const pairs = text(values, 'setting')?.split(/,(?=\w+=)/);
  const entries = pairs?.map((pair) => {
    const [, name, value] = /^(\w+)=(.*)$/.exec(pair) ?? [];
    if (name === undefined) throw new UserError(`--setting ${pair} has no name and value`, 'write such as voters=5');
    return [name, value];
  });
  return entries === undefined ? {} : { values: Object.fromEntries(entries) };
}
