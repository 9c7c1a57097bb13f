/** Files of variables, for configs. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'dotenv';
import { declareSecret } from '../../plan/secrets/masking.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';

/** Editors and services read these files with `dotenv`. Node's own parser differs on quotes, colons and byte order marks. */
export const parseDotenv = (text: string): Record<string, string> => parse(text);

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
    const value = parseDotenv(text)[name];
    if (value === undefined) throw new UserError(`${path} does not set ${name}`, remedy);
    declareSecret(name, value);
    return value;
  };
}

/** The text of a `.env` file with these variables, for a program's `files`. The simulation hides the real one. */
export function dotenvOf(variables: Readonly<Record<string, string>>): string {
  const line = ([name, value]: [string, string]): string => {
    if (/^[\w.:/@+-]*$/.test(value)) return `${name}=${value}\n`;
    // The format has three kinds of quotes, and escapes only for line ends in double quotes.
    const quotes = ["'", '`', '"'].sort((one, other) => Number(value.includes(one)) - Number(value.includes(other)));
    const escaped = `"${value.replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;
    const forms = [...quotes.map((quote) => quote + value + quote), escaped];
    return `${name}=${forms.find((each) => parse(`value=${each}`)['value'] === value) ?? escaped}\n`;
  };
  return Object.entries(variables).map(line).join('');
}
