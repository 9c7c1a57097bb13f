import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { firedrillIn } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

const SERVICE = `import { writeFile } from 'node:fs/promises';
interface Unused {
  lines: 'that the compiler removes';
}
export async function save(text: string): Promise<void> {
  try {
    await writeFile('a', text);
  } catch {
    console.log('reached under the fault');
  }
  try {
    JSON.parse('1');
  } catch {
    console.log('never');
  }
  await Promise.resolve().catch(() => {});
}
process.on('error', (error) => console.log(error));
setInterval(save, 50, 'x'.repeat(1e5));
`;

it("fuzz --coverage writes lcov for the user's TypeScript, and lists the handlers that no run reached", () => {
  const cwd = userProject({
    'service.ts': SERVICE,
    'firedrill.config.ts': `import { defineSystem } from 'firedrill/node';
export default defineSystem({ services: { s: './service.ts' }, durationMs: 300, faults: [],
  strikes: [{ fault: 'disk.full', host: 's', atMs: 10, forMs: 200 }] });`,
  });
  const { code, out } = firedrillIn(cwd, ...'fuzz --coverage --seeds 1..6 --jobs 2 --json'.split(' '));
  expect(code).toBe(0);
  const { handlers, unreached } = JSON.parse(out).codeCoverage;
  expect([handlers, ...unreached.map(Object.values).map(String)]).toEqual([
    4,
    'service.ts,13,catch block',
    'service.ts,16,.catch()',
    "service.ts,18,listener for 'error'",
  ]);
  const lcov = readFileSync(join(cwd, 'reports/lcov.info'), 'utf8');
  expect(lcov).toMatch(/^SF:service.ts\n.*^DA:9,[1-9].*^DA:14,0$.*end_of_record\n$/ms);
  expect(lcov).not.toMatch(/DA:[234],/);
});
