import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { needs } from './kit.ts';

const SCRIPT = join(import.meta.dirname, '../../scripts/measure/regressions.mjs');

function benchmark(words: string): string[] {
  const { stdout, stderr } = spawnSync(process.execPath, [SCRIPT, ...words.split(' ')], { encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout.split('\n');
}

describe('a part of the benchmark of regressions', { timeout: 600_000 }, () => {
  needs();

  it('stops a regression, and passes the correct store', () => {
    expect(benchmark('snapshot-not-synced none --runs 2 --incidents torn-writes').slice(0, 3)).toEqual([
      expect.stringMatching(/^snapshot-not-synced: torn-writes failed, and the search fails in run /),
      'none: no incident failed, and the search finds nothing in 2 runs',
      'Of 1 whose harm is shown, 1 were stopped, and 1 by the incidents alone.',
    ]);
  });
});
