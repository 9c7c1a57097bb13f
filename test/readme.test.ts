import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { exampleProject } from './node/programs.ts';
import { firedrillIn } from './support/firedrill.ts';

const README = join(import.meta.dirname, '../README.md');
const GUIDE = join(import.meta.dirname, '../docs/guides/explaining-failures.md');

// When the run changes: npx vitest run test/readme.test.ts --update, and read whether the words still fit.
it.skipIf(!process.version.startsWith('v24.'))(
  'the README and a guide show the failure that the command prints (skipped on another Node than 24, where a seed is another run)',
  { timeout: 300_000 },
  async () => {
    const { code, out, err } = firedrillIn(exampleProject('shop'), 'explore', '--config', 'firedrill.config.ts');
    // The lines before and after these name a file of this run.
    const [shown] = /^shop: seed .*\nAfter [\s\S]*?^Shrunk .*\n/m.exec(out + err) ?? [];
    const fresh = readFileSync(README, 'utf8').replace(
      /^(\$ npx firedrill explore .*\n)[\s\S]*?(?=^```)/m,
      (_, line) => line + shown,
    );
    expect([code, shown]).toEqual([1, expect.stringContaining('charged twice')]);
    await expect(fresh).toMatchFileSnapshot(README);
    const steps = /^After the [\s\S]*?^10\. .*\n/m;
    await expect(readFileSync(GUIDE, 'utf8').replace(steps, () => steps.exec(shown!)![0])).toMatchFileSnapshot(GUIDE);
  },
);
