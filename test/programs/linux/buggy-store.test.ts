import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { scratch } from '../../support/scratch.ts';
import { REPETITION, sweep } from '../../support/sweep.ts';
import { needs } from './kit.ts';

const SCRIPT = join(import.meta.dirname, '../../../scripts/measure/buggy-store.mjs');
/** A whole sweep of the pairs takes about 40 CPU minutes, so `npm run test:all` divides their seeds. */
const TIME = { timeout: sweep(600_000, 14_400_000) };

/** These neither crash nor lose a file, so `accept` mostly finds nothing to recognise them by, and must refuse them. */
const UNSPECIFIC_BUGS = ['skipped-record', 'stale-read'];

function rowsOf(test: string, seeds: string) {
  const words = [SCRIPT, test, scratch(), '--seeds', seeds];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  expect(stderr).toBe('');
  const rows = stdout.trim().split('\n').slice(0, -1);
  return rows.map((row) => JSON.parse(row));
}

/** The outcome of each seed, and for a pair that of each command. */
function outcomes(rows: ReturnType<typeof rowsOf>): string[] {
  return rows.flatMap((row) => row.outcome ?? Object.values(row.outcomes));
}

const wrongOf = (all: readonly string[]): string[] => all.filter((outcome) => outcome.startsWith('WRONG'));
const shareOf = (all: readonly string[], wanted: RegExp): number =>
  all.filter((outcome) => wanted.test(outcome)).length / all.length;

describe('with one bug accepted', () => {
  needs(...sweep([], ['go', 'rustc']));

  it('gate, fuzz and explore fail for another one, or say that they have tested too little', TIME, () => {
    // In the sample, both bugs exit through one helper with a timestamp before the level.
    const rows = rowsOf('pairs', sweep('81', process.env['FIREDRILL_PAIR_SEEDS'] ?? '1..200'));
    expect(wrongOf(outcomes(rows))).toEqual([]);
    // A share of all pairs would depend on how many unspecific bugs these seeds draw.
    const specific = outcomes(rows.filter(({ first }) => !UNSPECIFIC_BUGS.includes(first)));
    expect(shareOf(specific, /^(failed|tested too little)$/)).toBeGreaterThanOrEqual(0.8);
  });

  it('a crash does not hide the write that the same power loss has taken', { ...REPETITION, ...TIME }, () => {
    expect(outcomes(rowsOf('pairs', '5306'))).toEqual(['failed', 'failed', 'failed']);
  });
});

describe('after an edit', () => {
  needs();

  it('a stored failure passes only if the edit is a fix', TIME, () => {
    // In the sample, the last edit gives each of two writes a function of its own.
    const all = outcomes(rowsOf('edits', sweep('6..9', '1..120')));
    expect(wrongOf(all)).toEqual([]);
    const fixes = all.filter((outcome) => outcome.startsWith('fix'));
    expect(shareOf(fixes, /^fix passes$/)).toBeGreaterThanOrEqual(0.9);
  });
});
