/** Builds read-only.c, through which a model is started. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativePart } from '../../programs/toolchain/compile.ts';
import type { Confiner } from './workload.ts';

let known: Confiner | undefined;

function build(): string {
  if (process.platform !== 'linux') throw new Error('that needs Linux');
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-model-'));
  try {
    const executable = nativePart('readOnly', folder);
    // The descriptor keeps the file when the folder is gone.
    const path = `/proc/self/fd/${openSync(executable, 'r')}`;
    const { status, stderr, error } = spawnSync(path, { encoding: 'utf8' });
    if (status !== 0) throw error ?? new Error(stderr.trim());
    return path;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function confiner(): Confiner {
  try {
    known ??= { words: [build()] };
  } catch (error) {
    known = { obstacle: Object(error).message };
  }
  return known;
}
