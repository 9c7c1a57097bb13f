import type { Json } from './json.ts';
import { JqError } from './json.ts';
import { shown } from './paths.ts';
import type { Pure } from './scope.ts';

const OF_MATH = [
  'acos',
  'acosh',
  'asin',
  'asinh',
  'atan',
  'atan2',
  'atanh',
  'cbrt',
  'ceil',
  'cos',
  'cosh',
  'exp',
  'expm1',
  'floor',
  'hypot',
  'log',
  'log10',
  'log1p',
  'log2',
  'sin',
  'sinh',
  'sqrt',
  'tan',
  'tanh',
  'trunc',
] as const;

const toEven = (value: number): number => (Math.abs(value % 1) === 0.5 ? 2 * Math.round(value / 2) : Math.round(value));
const exponent = (value: number): number => Math.floor(Math.log2(Math.abs(value)));
const scaled = (value: number, power: number): number => value * 2 ** power;
const remainder = (one: number, other: number): number => one - other * toEven(one / other);

/** Those of one number take it as their input, the others take arguments. */
const FUNCTIONS: Readonly<Record<string, (...values: number[]) => Json>> = {
  ...Object.fromEntries(OF_MATH.map((name) => [name, Math[name]])),
  copysign: (value, sign) => (sign < 0 ? -1 : 1) * Math.abs(value),
  drem: remainder,
  exp10: (value) => 10 ** value,
  exp2: (value) => 2 ** value,
  fabs: Math.abs,
  fdim: (one, other) => Math.max(0, one - other),
  fma: (one, other, added) => one * other + added,
  fmax: Math.max,
  fmin: Math.min,
  fmod: (one, other) => one % other,
  frexp: (value) => (value === 0 ? [0, 0] : [scaled(value, -exponent(value) - 1), exponent(value) + 1]),
  ldexp: scaled,
  logb: exponent,
  modf: (value) => [value % 1, Math.trunc(value)],
  nearbyint: toEven,
  remainder,
  rint: toEven,
  round: (value) => Math.sign(value) * Math.round(Math.abs(value)),
  scalb: scaled,
  scalbln: scaled,
  significand: (value) => value && scaled(value, -exponent(value)),
};

export function asNumber(value: Json): number {
  if (typeof value !== 'number') throw new JqError(`${shown(value)} number required`);
  return value;
}

export const MATH: Readonly<Record<string, Pure>> = Object.fromEntries(
  Object.entries(FUNCTIONS).map(([name, compute]): [string, Pure] =>
    compute.length === 1
      ? [`${name}/0`, (input) => compute(asNumber(input))]
      : [`${name}/${compute.length}`, (_, ...args) => compute(...args.map(asNumber))],
  ),
);
