import { expect, it } from 'vitest';
import type { RunResult } from '../../src/plan/result.ts';
import { factsOf } from '../../src/report/findings.ts';
import { restsOnLines } from '../../src/report/rests-on.ts';

function passOf(scenario: string, ...restsOn: readonly string[]): { result: RunResult } {
  return { result: { plan: { scenario, system: 'store' }, verdict: 'passed', restsOn } as RunResult };
}

it('prints the assumptions that scenarios share once', () => {
  const runs = [passOf('a', 'No terms.'), passOf('b', 'No dump.'), passOf('c', 'No terms.'), passOf('d')];
  expect(restsOnLines(runs).join('\n')).toBe(
    '\nThe pass of a, c rests on this:\n- No terms.\n\nThe pass of b rests on this:\n- No dump.',
  );
});

it('separates the name of a fact from a sentence', () => {
  expect(factsOf({ pending: 'both lead', term: 3 })).toEqual(['pending: both lead', 'term 3']);
});
