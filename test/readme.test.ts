import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { firedrillIn } from './support/firedrill.ts';
import { scratch } from './support/scratch.ts';

const README = join(import.meta.dirname, '../README.md');

// After a change of the model: npx vitest run test/readme.test.ts --update, and read whether the words still fit.
it('the README shows what its lines print', { timeout: 300_000 }, async () => {
  const folder = scratch();
  const codes: (number | null)[] = [];
  const fresh = readFileSync(README, 'utf8').replace(
    /^(\$ npx firedrill (.*)\n)[\s\S]*?(?=^\$ |^```)/gm,
    (_, line: string, words: string) => {
      const { code, out } = firedrillIn(folder, ...words.split(' '));
      codes.push(code);
      return line + out;
    },
  );
  expect(new Set(codes)).toEqual(new Set([0]));
  await expect(fresh).toMatchFileSnapshot(README);
});
