/** The types of the library as one file, from which editors complete a config in a project that has no package. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import type { Files } from '../../system/project/files.ts';
import { usesPackage } from '../../system/project/names.ts';
import type { Tooling } from '../../system/project/package.ts';

const TYPES = 'firedrill.d.ts';
const TYPES_LINE = `/// <reference path="./${TYPES}" />`;

const HEAD = `// The types of firedrill, only for editors. After an upgrade, delete this file and run firedrill init again.
// @ts-nocheck
`;
const ENTRIES: Readonly<Record<string, string>> = {
  'library/node': 'firedrill/node',
  'library/probes': 'firedrill/probes',
  'library/firedrill': 'firedrill',
};

const moduleOf = (path: string): string => ENTRIES[path] ?? `firedrill/internal/${path}`;

/** Each file of declarations becomes an ambient module, which may neither say `declare` nor import by a relative path. */
function typesText(): string {
  const paths = new Set(Object.keys(ENTRIES));
  const modules = [HEAD];
  for (const path of paths) {
    const text = readFileSync(new URL(`../../../dist/${path}.d.ts`, import.meta.url), 'utf8')
      .replace(/^(export )?declare /gm, '$1')
      .replace(/(?<=from |import\()['"](\.[^'"]+)\.ts['"]/g, (_, specifier) => {
        const imported = posix.join(path, '..', specifier);
        paths.add(imported);
        return `'${moduleOf(imported)}'`;
      });
    modules.push(`declare module '${moduleOf(path)}' {\n${text}}\n`);
  }
  return modules.join('');
}

/** Writes the file unless the project has the package. Returns what a config must begin with. */
export function writeTypes(files: Files, tooling: Tooling): string {
  if (usesPackage(tooling)) return '';
  files.write(TYPES, typesText());
  return `${TYPES_LINE}\n`;
}

/** For a config that was there before the types. */
export function typesNotes(files: Files, config: string): string[] {
  if (!files.written.includes(TYPES) || readFileSync(config, 'utf8').includes(TYPES)) return [];
  return [`Editors complete ${config} if it begins with this line: ${TYPES_LINE}`];
}
