import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import { defineSystem, replay, type SystemDefinition } from '../../../src/library/node.ts';

const ROOT = join(import.meta.dirname, '../../..');

export function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'firedrill-node-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

export function program(source: string, name = 'main.mjs'): string {
  const path = join(folder(), name);
  writeFileSync(path, source);
  return path;
}

/** Runs one program to its end as the client `c`, without faults. */
export function runAlone(entry: string | URL, more: Partial<SystemDefinition> = {}) {
  return replay(defineSystem({ services: { s: program('') }, clients: { c: entry }, faults: [], ...more }), 1);
}

/** An example as a project of its own, in which the exports of `firedrill` lead to the sources. */
export function exampleProject(example: string): string {
  const path = folder();
  const installed = join(path, 'node_modules/firedrill');
  cpSync(join(ROOT, 'examples', example), path, { recursive: true });
  writeFileSync(join(path, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(installed, 'dist/library'), { recursive: true });
  cpSync(join(ROOT, 'package.json'), join(installed, 'package.json'));
  for (const name of ['firedrill', 'node']) {
    writeFileSync(
      join(installed, `dist/library/${name}.js`),
      `export * from '${pathToFileURL(join(ROOT, `src/library/${name}.ts`))}';`,
    );
  }
  return path;
}
