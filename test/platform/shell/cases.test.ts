import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { run } from './kit.ts';

interface Recorded {
  readonly name?: string;
  readonly script: string;
  readonly stdout: string;
  readonly code: number;
}

const folder = new URL('./recorded/', import.meta.url);
const read = (path: URL): Recorded[] => JSON.parse(readFileSync(path, 'utf8')) as Recorded[];

// What real bash and the tools of Debian 12 printed; scripts/compare/record-shell.mjs records it again.
it.each(readdirSync(folder).filter((name) => name.endsWith('.json')))('recorded: %s', (file) => {
  // A script of the same name makes the files that the cases work on.
  const setUp = new URL(file.replace(/json$/, 'sh'), folder);
  const before = existsSync(setUp) ? readFileSync(setUp, 'utf8') : '';
  const directory = '/tmp/recorded';
  const prepared = run(before, { directory }).folder();
  const wrong = read(new URL(file, folder)).flatMap((real) => {
    // Of the set-up only its files and its number of lines show, except in the table of `hash`.
    const ours = real.script.includes('hash')
      ? run(before + real.script, { directory })
      : run(before.replace(/.+/g, '') + real.script, { directory, folder: prepared });
    return ours.stdout === real.stdout && ours.code === real.code ? [] : [{ real, ours }];
  });
  expect(wrong).toEqual([]);
});

// The output and the exit code of each are those of GNU bash 5.2 with the tools of Debian 12, as root in /root.
it('the snippets of runbooks end as in bash', () => {
  const cases = read(new URL('./snippets.json', import.meta.url));
  const wrong = cases.filter(({ script, stdout, code }) => {
    const ran = run(script);
    return Buffer.from(ran.stdout, 'latin1').toString('utf8') !== stdout || ran.code !== code;
  });
  expect(cases.length).toBeGreaterThan(100);
  expect(wrong.map(({ name }) => name)).toEqual([]);
});
