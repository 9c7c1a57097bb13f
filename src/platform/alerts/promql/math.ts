/**
 * Logarithms, powers and angles from sums and products alone: the language leaves the last digits of `Math.log` and its kin to the
 * engine, and an alert that fires on one machine only would part two runs of one plan. Exact to about 15 digits.
 */
/** ln 2 in two parts: multiples of the first are exact, the second holds what a double of ln 2 leaves out as well. */
const LN2_HIGH = Math.fround(Math.LN2);
const LN2_LOW = Math.LN2 - LN2_HIGH + 2.3190468138462996e-17;
/** Pi/2 in three parts: multiples of the first two are exact for any angle that somebody measures. */
const QUARTER_HIGH = Math.fround(Math.PI / 2);
const QUARTER_MIDDLE = Math.PI / 2 - QUARTER_HIGH;
const QUARTER_LOW = 6.123233995736766e-17;

/** Halves or doubles until the rest lies around 1: `value = rest * 2 ** exponent`. */
function split(value: number): { rest: number; exponent: number } {
  let rest = value;
  let exponent = 0;
  for (let bits = 512; bits >= 1; bits /= 2) {
    const power = powerOfTwo(bits);
    while (rest >= power * Math.SQRT1_2) {
      rest /= power;
      exponent += bits;
    }
    while (rest < Math.SQRT1_2 && rest * power < Math.SQRT2) {
      rest *= power;
      exponent -= bits;
    }
  }
  return { rest, exponent };
}

function powerOfTwo(exponent: number): number {
  let power = 1;
  for (let i = Math.abs(exponent); i > 0; i--) power *= 2;
  return exponent < 0 ? 1 / power : power;
}

export function ln(value: number): number {
  if (!(value > 0) || value === Number.POSITIVE_INFINITY) return value === 0 ? Number.NEGATIVE_INFINITY : edge(value);
  const { rest, exponent } = split(value);
  const s = (rest - 1) / (rest + 1);
  let term = s;
  let sum = 0;
  for (let odd = 3; odd < 33; odd += 2) {
    term *= s * s;
    sum += term / odd;
  }
  return exponent * LN2_HIGH + (2 * s + (2 * sum + exponent * LN2_LOW));
}

/** What a logarithm makes of infinity, of what is no number, and of a negative one. */
function edge(value: number): number {
  return value === Number.POSITIVE_INFINITY ? value : Number.NaN;
}

export function log2(value: number): number {
  if (!(value > 0) || value === Number.POSITIVE_INFINITY) return ln(value);
  const { rest, exponent } = split(value);
  return exponent + ln(rest) / Math.LN2;
}

export function log10(value: number): number {
  return log2(value) * (Math.LN2 / Math.LN10);
}

export function exp(value: number): number {
  if (Number.isNaN(value)) return value;
  if (value > 710) return Number.POSITIVE_INFINITY;
  if (value < -746) return 0;
  const exponent = Math.floor(value / Math.LN2 + 0.5);
  const rest = value - exponent * LN2_HIGH - exponent * LN2_LOW;
  let sum = 0;
  for (let i = 18; i >= 1; i--) sum = (rest / i) * (1 + sum);
  // In two steps, for the power alone may be too large or too small where the result is not.
  const half = Math.floor(exponent / 2);
  return (1 + sum) * powerOfTwo(half) * powerOfTwo(exponent - half);
}

/** `base ^ exponent`: by products for whole exponents, so that squares are exact. */
export function power(base: number, exponent: number): number {
  if (exponent === 0 || base === 1) return 1;
  if (base === -1 && !Number.isFinite(exponent) && !Number.isNaN(exponent)) return 1;
  const size = Math.abs(exponent);
  if (size <= 1024 && Math.floor(size) === size) {
    let result = 1;
    for (let bits = size, square = base; bits > 0; bits = Math.floor(bits / 2), square *= square) {
      if (bits % 2 === 1) result *= square;
    }
    return exponent < 0 ? 1 / result : result;
  }
  if (exponent === 0.5 && base >= 0) return Math.sqrt(base);
  if (
    Number.isNaN(base) ||
    Number.isNaN(exponent) ||
    (base < 0 && Number.isFinite(base) && Math.floor(size) !== size)
  ) {
    return Number.NaN;
  }
  const magnitude = exp(exponent * ln(Math.abs(base)));
  return base < 0 && size % 2 === 1 ? -magnitude : magnitude;
}

/** Sine and cosine of what is left of an angle once whole quarter turns are taken out. */
function quarter(angle: number): { sine: number; cosine: number; turns: number } {
  const count = Math.floor(angle / (Math.PI / 2) + 0.5);
  const rest = angle - count * QUARTER_HIGH - count * QUARTER_MIDDLE - count * QUARTER_LOW;
  const square = rest * rest;
  let sine = 0;
  let cosine = 0;
  for (let i = 22; i >= 2; i -= 2) {
    sine = (-square / (i * (i + 1))) * (1 + sine);
    cosine = (-square / (i * (i - 1))) * (1 + cosine);
  }
  return { sine: rest + rest * sine, cosine: 1 + cosine, turns: ((count % 4) + 4) % 4 };
}

export function sin(angle: number): number {
  if (!Number.isFinite(angle)) return Number.NaN;
  const { sine, cosine, turns } = quarter(angle);
  return [sine, cosine, -sine, -cosine][turns]!;
}

export function cos(angle: number): number {
  if (!Number.isFinite(angle)) return Number.NaN;
  const { sine, cosine, turns } = quarter(angle);
  return [cosine, -sine, -cosine, sine][turns]!;
}

export function atan(value: number): number {
  if (Number.isNaN(value)) return value;
  if (Math.abs(value) > 1) return (value > 0 ? 1 : -1) * (Math.PI / 2) - atan(1 / value);
  // Halving the angle twice brings it to where the series is short.
  const half = value / (1 + Math.sqrt(1 + value * value));
  const fourth = half / (1 + Math.sqrt(1 + half * half));
  let sum = 0;
  for (let odd = 31; odd >= 1; odd -= 2) sum = 1 / odd - fourth * fourth * sum;
  return 4 * fourth * sum;
}

export function atan2(y: number, x: number): number {
  if (Number.isNaN(x) || Number.isNaN(y)) return Number.NaN;
  const isBehind = x < 0 || Object.is(x, -0);
  const sign = y < 0 || Object.is(y, -0) ? -1 : 1;
  if (y === 0) return isBehind ? sign * Math.PI : y;
  if (x === 0) return (sign * Math.PI) / 2;
  if (!Number.isFinite(x) && !Number.isFinite(y)) return sign * (isBehind ? 3 : 1) * (Math.PI / 4);
  const angle = atan(y / x);
  return isBehind ? angle + sign * Math.PI : angle;
}

export function asin(value: number): number {
  return Math.abs(value) > 1 ? Number.NaN : atan2(value, Math.sqrt((1 - value) * (1 + value)));
}

export function acos(value: number): number {
  return Math.abs(value) > 1 ? Number.NaN : atan2(Math.sqrt((1 - value) * (1 + value)), value);
}

export function sinh(value: number): number {
  if (Math.abs(value) > 0.5) return (exp(value) - exp(-value)) / 2;
  let sum = 0;
  for (let i = 16; i >= 2; i -= 2) sum = ((value * value) / (i * (i + 1))) * (1 + sum);
  return value + value * sum;
}

export function cosh(value: number): number {
  return (exp(value) + exp(-value)) / 2;
}

export function tanh(value: number): number {
  if (Math.abs(value) > 20) return value > 0 ? 1 : -1;
  return sinh(value) / cosh(value);
}

export function asinh(value: number): number {
  if (!Number.isFinite(value)) return value;
  const size = Math.abs(value);
  return (value < 0 ? -1 : 1) * ln1(size + (size * size) / (1 + Math.sqrt(1 + size * size)));
}

export function acosh(value: number): number {
  return value < 1 ? Number.NaN : ln(value + Math.sqrt((value - 1) * (value + 1)));
}

export function atanh(value: number): number {
  if (Math.abs(value) >= 1)
    return value === 1 ? Number.POSITIVE_INFINITY : value === -1 ? Number.NEGATIVE_INFINITY : Number.NaN;
  return ln1((2 * value) / (1 - value)) / 2;
}

/** `ln(1 + value)` without losing the digits of a small value. */
function ln1(value: number): number {
  const sum = 1 + value;
  return sum === 1 ? value : (ln(sum) * value) / (sum - 1);
}
