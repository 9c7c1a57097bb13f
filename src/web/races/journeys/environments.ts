/** The files of variables beside a journey or above it. */
import { statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { wholeFile } from '../../../plan/input/diagnostics.ts';
import { isRecord, parseJson } from '../../../plan/input/json.ts';
import { readText } from '../../../plan/input/text.ts';

export const ENVIRONMENTS_FILE = 'http-client.env.json';
const PRIVATE_FILE = 'http-client.private.env.json';
const SHARED = '$shared';

export interface Environments {
  readonly names: readonly string[];
  /** Those of the chosen or only environment. There are none while it is unclear which one is meant. */
  readonly variables: ReadonlyMap<string, { readonly value: string; readonly isPrivate: boolean }>;
}

export function nearestFile(name: string, from: string): string | undefined {
  const folder = dirname(resolve(from));
  if (statSync(join(folder, name), { throwIfNoEntry: false })?.isDirectory() === false)
    return relative('.', join(folder, name));
  return dirname(folder) === folder ? undefined : nearestFile(name, folder);
}

/** The environments of JetBrains, which httpYac reads too. The private file overrides the public one. */
export function environmentsOf(journey: string, chosen: string | undefined): Environments {
  const files = [ENVIRONMENTS_FILE, PRIVATE_FILE].map((name) => contentOf(nearestFile(name, journey)));
  const names = [...new Set(files.flatMap(Object.keys))].filter((name) => !name.startsWith('$'));
  const sections = chosen === undefined && names.length > 1 ? [] : [SHARED, chosen ?? names[0] ?? SHARED];
  const variables = new Map<string, { value: string; isPrivate: boolean }>();
  for (const section of sections)
    for (const [at, content] of files.entries()) {
      const entries = Object.entries(content[section] ?? {});
      for (const [name, value] of entries) {
        if (typeof value !== 'object') variables.set(name, { value: String(value), isPrivate: at === 1 });
        else for (const [key, inner] of Object.entries(value ?? {})) entries.push([`${name}.${key}`, inner]);
      }
    }
  return { names, variables };
}

function contentOf(file: string | undefined): Record<string, unknown> {
  if (file === undefined) return {};
  const { value } = parseJson(readText(file, 'environment'), file);
  if (!isRecord(value)) throw wholeFile(file, 'expected an object', 'write { "dev": { "name": "value" } }');
  return value;
}
