import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { run } from './kit.ts';

interface Recorded {
  readonly name?: string;
  readonly script: string;
  readonly stdout: string;
  readonly code: number;
}

const folder = new URL('./recorded/', import.meta.url);
const read = (path: URL): Recorded[] => JSON.parse(readFileSync(path, 'utf8')) as Recorded[];

// What real bash and the tools of Debian 12 printed; scripts/record-shell.mjs records it again.
describe.each(readdirSync(folder).filter((name) => name.endsWith('.json')))('recorded: %s', (file) => {
  // A script of the same name makes the files that the cases work on.
  const setUp = new URL(file.replace(/json$/, 'sh'), folder);
  const before = existsSync(setUp) ? readFileSync(setUp, 'utf8') : '';
  it.each(read(new URL(file, folder)).map((each) => [each.script.slice(0, 60).replaceAll('\n', '; '), each] as const))(
    '%s',
    (_, { script, stdout, code }) => {
      const ran = run(before + script, { directory: '/tmp/recorded' });
      expect([ran.stdout, ran.code], ran.stderr).toEqual([stdout, code]);
    },
  );
});

const shared = new URL('../../../shared/shell/cases.json', import.meta.url);
// skipped: the shared cases lie beside the repository in some checkouts only
describe.skipIf(!existsSync(shared))('the shared cases', () => {
  it('end as in bash, all of them', () => {
    const cases = existsSync(shared) ? read(shared) : [];
    const wrong = cases.filter(({ script, stdout, code }) => {
      const ran = run(script);
      return Buffer.from(ran.stdout, 'latin1').toString('utf8') !== stdout || ran.code !== code;
    });
    expect(cases.length).toBeGreaterThan(100);
    expect(wrong.map(({ name }) => name)).toEqual([]);
  });
});
