import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { asBuilt } from '../../as-built.ts';
import type { BisectStep } from './replay.ts';
import type { UsersStep } from './users-step.ts';

/** The command of one step, which `git bisect run` starts in the worktree. `folder` gets the file that says what to do. */
export function stepCommand(folder: string, step: BisectStep | UsersStep): string[] {
  const path = join(folder, 'step.json');
  writeFileSync(path, JSON.stringify(step));
  return [process.execPath, fileURLToPath(asBuilt(new URL('./step.ts', import.meta.url))), path];
}
