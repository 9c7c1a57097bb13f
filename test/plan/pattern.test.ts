import { describe, expect, it } from 'vitest';
import { compilePattern, isPattern } from '../../src/plan/pattern.ts';

const OUTPUT = 'status: healthy\nview 12, op 345\n{"replica_id": 1}\nöäü £5 /var/lib\n';

describe('what a step must print', () => {
  it.each([
    'healthy$',
    '^view \\d+, op [0-9]{3}$',
    'HEALTHY',
    '(healthy|ready)\\nview',
    '"replica_id": [^1]',
    '\\u00a35',
    '\\/var\\/lib',
    '^status: (?!degraded)',
    '(?<word>view) 1',
    '(.)\\1',
    '\\bop\\b.*345',
    'status.view',
    '\\w+: 1}',
    '^$',
    'healthy[^]*345\\n[^]',
    '[^]]1',
    '[]|12',
  ])('is found as JavaScript finds it: %s', (source) => {
    expect(compilePattern(source)(OUTPUT)).toBe(new RegExp(source, 'm').test(OUTPUT));
  });

  it('is looked for in linear time', () => {
    // Backtracking would need 2^100000 steps.
    expect(compilePattern('^(a+)+$')(`${'a'.repeat(100_000)}b`)).toBe(false);
  });

  it('must be a pattern', () => {
    expect([isPattern('a{2}'), isPattern('(a')]).toEqual([true, false]);
  });
});

it('gives up a pattern that backtracks without end', () => {
  expect(() => compilePattern('^(?=a)(a+)+$', 20)(`${'a'.repeat(80)}b`)).toThrow(/the pattern .* takes more than/);
});
