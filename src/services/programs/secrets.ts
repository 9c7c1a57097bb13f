/** Tells the masking which secrets a definition holds. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { declarePublic, declareVariable } from '../../plan/secrets/masking.ts';
import { parseDotenv } from '../dotenv.ts';
import type { SystemDefinition } from './definition.ts';

type Variable = readonly [name: string, value: string];

/** No program lies deeper in a definition. The definition is not validated yet, and may have a cycle. */
const DEPTH_MAX = 8;

export function declareSecretsOf(name: string, definition: SystemDefinition): void {
  declarePublic([name, ...Object.keys({ ...definition?.services, ...definition?.clients, ...definition?.outside })]);
  const variables = variablesIn(definition, '', 0);
  for (const variable of variables) declareVariable(...variable);
  // A config may pass a variable of the real environment on under another name, or inside a longer text.
  for (const [key, value = ''] of Object.entries(process.env))
    if (value.length >= 8 && variables.some(([, text]) => text.includes(value))) declareVariable(key, value);
}

/** The variables and arguments of every kind of program, wherever it is: a service, a migration, a release or a stand-in. */
function variablesIn(part: unknown, key: string, depth: number): Variable[] {
  if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part) || depth > DEPTH_MAX) return [];
  return Object.entries(part).flatMap(([name, value], at, all): Variable[] => {
    if (key === 'files' && /\.env\b/.test(name)) {
      const isFile = value instanceof URL && existsSync(value) && statSync(value).isFile();
      return Object.entries(parseDotenv(String(isFile ? readFileSync(value) : value)));
    }
    if (typeof value !== 'string') return variablesIn(value, name, depth + 1);
    if (key === 'args' || key === 'command')
      return [[(!value.startsWith('-') && /^--([\w-]+)$/.exec(String(all[at - 1]?.[1]))?.[1]) || key, value]];
    return key === 'env' || name === 'password' ? [[name, value]] : [];
  });
}
