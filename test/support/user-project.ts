import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');

/** A repository that only depends on firedrill, which resolves to the sources. It is removed when the test ends. */
export function userProject(files: Record<string, string> = {}, example?: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-project-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  if (example !== undefined) cpSync(join(ROOT, 'examples', example), folder, { recursive: true });
  const exports = { '.': './src/library/firedrill.ts', './node': './src/library/node.ts' };
  const all = {
    'package.json': '{"type": "module"}',
    'node_modules/firedrill/package.json': JSON.stringify({ name: 'firedrill', type: 'module', exports }),
    ...files,
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  symlinkSync(join(ROOT, 'src'), join(folder, 'node_modules/firedrill/src'));
  return folder;
}
