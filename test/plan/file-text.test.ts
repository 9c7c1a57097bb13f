/** Lines of source and settings in stored files. */
import { expect, it } from 'vitest';
import { withoutFileText } from '../../src/plan/secrets/older-files.ts';
import { isSameLine, lineReference } from '../../src/plan/secrets/source-lines.ts';

it('a reference stands for its line of source, however that is formatted', () => {
  const reference = lineReference("open('lemon tiger');");
  const lines = ['open("lemon tiger")', "open('cabin')", reference];
  expect(lines.map((line) => isSameLine(reference, line))).toEqual([true, false, true]);
});

it('files of earlier releases lose their settings and source as they are read', () => {
  const titles = ['Binaries and machine', 'Command lines, as the config gives them', '/app/a on n1', 'The log of n1'];
  const explanation = { steps: [{ details: ["6 | await open('lemon');", 'also waits'] }] };
  const bundle = {
    failure: { code: "open('lemon')" },
    account: { explanation, listings: titles.map((title, at) => ({ title, lines: [at % 3 ? 'lemon' : 'kept'] })) },
  };
  const text = JSON.stringify(withoutFileText({ bundle, detail: { explanation, excerpts: [{ lines: ['lemon'] }] } }));
  expect(text).not.toContain('lemon');
  expect(text.match(/kept|also waits/g)).toHaveLength(4);
});
