/** Numbers as Go prints them, which is how they stand in labels and annotations of alerts. */

/** Without an exponent and as short as it reads back (Go's `strconv` format `f`). */
export function decimalText(value: number): string {
  if (!Number.isFinite(value)) return edgeText(value);
  const { sign, digits, power } = parts(value.toExponential());
  const text = digits.padEnd(power + 1, '0');
  if (power < 0) return `${sign}0.${'0'.repeat(-power - 1)}${digits}`;
  return text.length > power + 1 ? `${sign}${text.slice(0, power + 1)}.${text.slice(power + 1)}` : `${sign}${text}`;
}

/** `%g` and `%v` write powers of ten outside of these with an exponent. */
const EXPONENT_MIN = -4;
const EXPONENT_END = 6;

/** `%v`: the shortest digits that read back. */
export function shortText(value: number): string {
  if (!Number.isFinite(value)) return edgeText(value);
  const { sign, digits, power } = parts(value.toExponential());
  const isPlain = power >= EXPONENT_MIN && power < EXPONENT_END;
  return isPlain ? decimalText(value) : exponentText(sign, digits, power);
}

/** `%.{precision}f`. */
export function fixedText(value: number, precision: number): string {
  if (!Number.isFinite(value)) return edgeText(value);
  if (Math.abs(value) >= 1e21) return `${BigInt(value)}${precision > 0 ? `.${'0'.repeat(precision)}` : ''}`;
  return evenly(value, (digits) => value.toFixed(digits), precision);
}

/** `%.{precision}e`. */
export function scientificText(value: number, precision: number): string {
  if (!Number.isFinite(value)) return edgeText(value);
  const { sign, digits, power } = parts(evenly(value, (digits) => value.toExponential(digits), precision));
  return exponentText(sign, digits, power);
}

/** `%.{precision}g`: so many digits that count, without closing zeros. */
export function generalText(value: number, precision: number): string {
  if (!Number.isFinite(value)) return edgeText(value);
  const places = Math.max(1, precision) - 1;
  const rounded = evenly(value, (digits) => value.toExponential(digits), places);
  const { sign, digits, power } = parts(rounded);
  const short = digits.replace(/0+$/, '') || '0';
  if (power < EXPONENT_MIN || power > places) return exponentText(sign, short, power);
  return decimalText(Number(rounded));
}

function edgeText(value: number): string {
  return Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf';
}

function parts(exponential: string): { sign: string; digits: string; power: number } {
  const [, sign = '', lead = '', rest = '', power = ''] = /^(-?)(\d)(?:\.(\d+))?e(.+)$/.exec(exponential) ?? [];
  return { sign, digits: lead + rest, power: Number(power) };
}

function exponentText(sign: string, digits: string, power: number): string {
  const mantissa = digits.length > 1 ? `${digits[0]}.${digits.slice(1)}` : digits;
  return `${sign}${mantissa}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`;
}

/** Enough further digits to see whether a number lies exactly between two texts. */
const TIE_DIGITS = 22;

/** JavaScript rounds a tie up, Go to the even digit: `%.0f` of 2.5 is 2. */
function evenly(value: number, write: (digits: number) => string, digits: number): string {
  const rounded = write(digits);
  const [mantissa = '', power] = write(Math.min(100, digits + TIE_DIGITS)).split('e');
  const cut = mantissa.length - TIE_DIGITS;
  if (digits + TIE_DIGITS > 100 || !/^50*$/.test(mantissa.slice(cut))) return rounded;
  const kept = mantissa.slice(0, cut).replace(/\.$/, '');
  if (Number(kept.at(-1)) % 2 === 1) return rounded;
  const text = kept + (power === undefined ? '' : `e${power}`);
  return value < 0 && !text.startsWith('-') ? `-${text}` : text;
}
