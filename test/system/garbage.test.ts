import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { program } from '../node/programs.ts';

it('a run is freed although one of its programs had a timer when it ended', () => {
  // While V8 optimises a function in another thread, it holds the objects that the function has seen.
  const flags = ['--no-concurrent-recompilation'];
  const script = join(import.meta.dirname, 'freed-run.ts');
  const entry = program('setInterval(() => {}, 100);');
  expect(execFileSync(process.execPath, [...flags, script, entry], { encoding: 'utf8' })).toBe('freed');
});
