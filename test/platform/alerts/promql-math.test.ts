import { describe, expect, it } from 'vitest';
import {
  acos,
  acosh,
  asin,
  asinh,
  atan,
  atan2,
  atanh,
  cos,
  cosh,
  exp,
  ln,
  log2,
  log10,
  power,
  sin,
  sinh,
  tanh,
} from '../../../src/platform/alerts/promql/math.ts';

const VALUES = [
  -20.5,
  -3,
  -1,
  -0.7,
  -1e-9,
  0,
  1e-9,
  0.1,
  0.5,
  0.99,
  1,
  1.5,
  2.7,
  8,
  100,
  12345.678,
  Infinity,
  -Infinity,
  NaN,
];
const OURS = { log2, log10, exp, sin, cos, atan, asin, acos, sinh, cosh, tanh, asinh, acosh, atanh } as const;

/** Equal to 13 digits, or the same special value. */
function expectNear(found: number, wanted: number): void {
  if (!Number.isFinite(wanted) || wanted === 0) expect(found + 0).toBe(wanted + 0);
  else expect(Math.abs(found / wanted - 1)).toBeLessThan(1e-13);
}

describe('mathematics without the engine', () => {
  it.each(Object.keys(OURS) as (keyof typeof OURS)[])('%s', (name) => {
    for (const value of VALUES) expectNear(OURS[name](value), Math[name](value));
  });

  it('ln and powers', () => {
    for (const value of VALUES) {
      expectNear(ln(value), Math.log(value));
      for (const exponent of [-2.5, -2, 0, 0.5, 1 / 3, 3, 11]) expectNear(power(value, exponent), value ** exponent);
    }
  });

  it('angles of points', () => {
    for (const y of [-2, -0, 0, 1, Infinity]) {
      for (const x of [-Infinity, -1, -0, 0, 3]) expectNear(atan2(y, x), Math.atan2(y, x));
    }
  });
});
