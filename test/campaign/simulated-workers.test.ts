import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sweep } from '../support/sweep.ts';

const SCRIPT = join(import.meta.dirname, '../../scripts/measure/simulate-workers.mjs');

// The script builds the inputs of a gate by hand, so no type check notices when they change.
it('the script behind the figures on workers runs, and one worker is never idle', { timeout: 120_000 }, () => {
  const out = execFileSync(process.execPath, [SCRIPT, '--trials', sweep('1', '3'), '1'], { encoding: 'utf8' });
  expect(out.match(/\d+ % busy/g)).toEqual(Array(7).fill('100 % busy'));
});
