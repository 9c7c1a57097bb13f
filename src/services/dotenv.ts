/** Files of variables, for configs. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';
import { systemReason, UserError } from '../plan/user-error.ts';

/**
 * Looks secrets up in a file of `NAME=value` lines that git ignores, such as the one that `firedrill record` writes.
 * A missing file or name is an error that says what to do.
 */
export function secretsIn(file: URL): (name: string) => string {
  const path = relative('.', fileURLToPath(file));
  const remedy =
    'git ignores this file; copy it from whoever recorded it, write it from a secret of your CI service, or record again';
  return (name) => {
    let text: string;
    try {
      text = readFileSync(file, 'utf8');
    } catch (error) {
      throw new UserError(`cannot read the secret ${name} from ${path}: ${systemReason(error)}`, remedy);
    }
    const value = parseEnv(text)[name];
    if (value === undefined) throw new UserError(`${path} does not set ${name}`, remedy);
    return value;
  };
}

/** The text of a `.env` file with these variables, for a program's `files`. The simulation hides the real one. */
export function dotenvOf(variables: Readonly<Record<string, string>>): string {
  const line = ([name, value]: [string, string]): string => {
    // The format has no escapes, but three kinds of quotes.
    const quote = /^[\w.:/@+-]*$/.test(value) ? '' : (["'", '`'].find((each) => !value.includes(each)) ?? '"');
    return `${name}=${quote}${value}${quote}\n`;
  };
  return Object.entries(variables).map(line).join('');
}
