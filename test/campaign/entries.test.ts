import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

it('its README names an entry for each folder of src/campaign, which begins with an overview', () => {
  const section = read('src/campaign/README.md').split('\n#')[0]!;
  const entries = [...section.matchAll(/\| `(src\/campaign\/([\w-]+)\/[^`]+)` \|/g)];
  const folders = readdirSync(join(ROOT, 'src/campaign')).filter((name) => !name.includes('.'));
  expect([...new Set(entries.map(([, , folder]) => folder))].sort()).toEqual(folders.sort());
  expect(entries.map(([, path]) => path!).filter((path) => !read(path).startsWith('/**'))).toEqual([]);
});
