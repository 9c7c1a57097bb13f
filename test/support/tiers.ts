/** Divides the test files by the CPU seconds in test/costs.json, which scripts/generate/test-costs.mjs writes. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');

/** `npm cit` must stay under six CPU minutes, and a shared machine can need almost twice its usual CPU time. */
const QUICK_SECONDS_MAX = 1;

export interface TestFile {
  readonly path: string;
  /** `npm test` has the quick files, `.ci/run` also the slow ones, and `npm run test:all` has all. */
  readonly tier: 'quick' | 'slow' | 'rare';
  /** From its comments, as vitest reads them. vitest.config.ts explains each. */
  readonly tags: readonly string[];
  /** 0 for a file that has not been measured, so a new file begins in `npm test`. */
  readonly seconds: number;
  readonly mostlyStartsPrograms: boolean;
}

function tierOf(tags: readonly string[], seconds: number): TestFile['tier'] {
  if (tags.includes('rare')) return 'rare';
  return tags.includes('always') || seconds <= QUICK_SECONDS_MAX ? 'quick' : 'slow';
}

export function testFiles(): TestFile[] {
  const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
  const costs = JSON.parse(read('test/costs.json'));
  const paths = globSync('test/**/*.test.{ts,tsx}', { cwd: ROOT, exclude: ['**/node_modules'] });
  return paths.sort().map((path) => {
    const [own, children] = costs[path] ?? [0, 0];
    const tags = Array.from(read(path).matchAll(/^\/\/ @module-tag (\S+)/gm), ([, tag]) => tag);
    const seconds = own + children;
    return { path, tier: tierOf(tags, seconds), tags, seconds, mostlyStartsPrograms: children > 3 * own };
  });
}

/** The lines that test/support/reporter.ts has written. */
export function readResults(path: string) {
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}
