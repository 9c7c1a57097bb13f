import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import type { SystemDefinition } from '../../../../src/library/node.ts';
import { folder, runAlone } from '../programs.ts';

/** Files by their paths. A text that starts with `-> ` makes a symbolic link. */
export type Tree = Record<string, string>;

export function plant(tree: Tree, root = folder()): string {
  for (const [name, text] of Object.entries(tree)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    if (text.startsWith('-> ')) symlinkSync(text.slice(3), join(root, name));
    else writeFileSync(join(root, name), text);
  }
  return root;
}

/** Runs the tree's first file. */
export function runTree(tree: Tree, more: Partial<SystemDefinition> = {}, root = plant(tree)) {
  return runAlone(join(root, Object.keys(tree)[0]!), more);
}

export async function printedBy(tree: Tree, more: Partial<SystemDefinition> = {}): Promise<string[]> {
  const { logs, reason } = await runTree(tree, more);
  expect(reason).toBe('');
  return logs('c');
}

export async function expectLikeNode(
  tree: Tree,
  env: Record<string, string> = {},
  strictModules = false,
): Promise<void> {
  const root = plant(tree);
  const entry = join(root, Object.keys(tree)[0]!);
  const { logs, reason } = await runAlone(entry, { clients: { c: { entry, env } }, strictModules });
  const real = execFileSync(process.execPath, ['--no-warnings', entry], { cwd: root, encoding: 'utf8', env });
  expect(real).not.toBe('');
  expect([...logs('c'), reason]).toEqual(real.split('\n'));
}
