import { toBytes, toText } from '../../../sim/byte-strings.ts';
import { notModelled } from '../language/leave.ts';
import { strftime } from './dates.ts';
import { unescapeEcho, unescapeFormat } from './escapes.ts';
import { calculate, ExpressionProblem, type Integer, readInteger } from './integers.ts';
import { escaped } from './quote.ts';

export interface Printed {
  readonly text: string;
  /** 1 when an argument was no number. */
  readonly code: number;
  readonly complaints: readonly string[];
  /** Whether a number has more digits than a double holds: bash has three more. */
  readonly isRough: boolean;
}

const PIECE =
  /%%|%([-+ #0']*)(\*|\d+)?(?:\.(\*|-?\d*))?(?:\(([^)]*)\)T|(?:hh|h|ll|l|L|q(?=[diouxX])|j|z|t)?([a-zA-Z]))|\\(?:x[\da-fA-F]{1,2}|u[\da-fA-F]{1,4}|U[\da-fA-F]{8}|[0-7]{1,3}|[\s\S])|[^%\\]+|[%\\]/g;

/** `printf` of bash: the format is used again as long as arguments are left. `nowMs` is the wall clock. */
export function formatText(format: string, args: readonly string[], nowMs: number): Printed {
  const printer = new Printer(args, nowMs);
  const pieces = [...format.matchAll(PIECE)];
  do {
    printer.taken = 0;
    for (const piece of pieces) if (!printer.ended) printer.print(piece);
  } while (printer.taken > 0 && printer.hasMore && !printer.ended);
  return {
    text: printer.text,
    code: printer.complaints.length > 0 ? 1 : 0,
    complaints: printer.complaints,
    isRough: printer.isRough,
  };
}

/** Flags, width and precision of a conversion. */
export interface Field {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
}

class Printer {
  text = '';
  ended = false;
  isRough = false;
  /** Arguments that the present round has used. */
  taken = 0;
  readonly complaints: string[] = [];
  private next = 0;
  private readonly args: readonly string[];
  private readonly nowMs: number;

  constructor(args: readonly string[], nowMs: number) {
    this.args = args;
    this.nowMs = nowMs;
  }

  get hasMore(): boolean {
    return this.next < this.args.length;
  }

  private take(): string | undefined {
    this.taken++;
    return this.args[this.next++];
  }

  print(piece: RegExpExecArray): void {
    const [whole, flags = '', width, precision, time, letter] = piece;
    if (whole === '%%') this.text += '%';
    else if (whole === '%') this.convert('', { flags, width: 0, precision: undefined });
    else if (whole.startsWith('\\')) this.text += unescapeFormat(whole);
    else if (time === undefined && letter === undefined) this.text += whole;
    else {
      const wide = width === '*' ? Number(this.integer()) : Number(width ?? 0);
      const field: Field = {
        flags: wide < 0 ? `${flags}-` : flags,
        width: Math.abs(wide),
        precision:
          precision === '*'
            ? unlessNegative(Number(this.integer()))
            : precision === undefined
              ? undefined
              : Number(precision),
      };
      if (precision?.startsWith('-')) throw notModelled(`the conversion ${whole}`);
      const made = time === undefined ? this.convert(letter as string, field) : this.time(time);
      const text = 'sbq'.includes(letter ?? 's') ? toText(toBytes(made).slice(0, field.precision)) : made;
      const blanks = ' '.repeat(Math.max(0, field.width - toBytes(text).length));
      this.text += field.flags.includes('-') ? text + blanks : blanks + text;
    }
  }

  private time(format: string): string {
    const at = this.hasMore ? Number(this.integer()) : -1;
    if (at === -2) throw notModelled('the time -2');
    const text = strftime(format === '' ? '%X' : format, at === -1 ? this.nowMs : at * 1_000);
    // What does not fit into bash's buffer is dropped whole.
    return toBytes(text).length < 128 ? text : '';
  }

  private convert(letter: string, field: Field): string {
    switch (letter) {
      case 's':
        return this.take() ?? '';
      case 'Q':
        return escaped((this.take() ?? '').slice(0, field.precision));
      case 'a':
      case 'A':
      case 'n':
        throw notModelled(`the conversion %${letter}`);
      case 'q':
        return escaped(this.take() ?? '');
      case 'c':
        return toText(toBytes(this.take() || '\0').charAt(0));
      case 'b': {
        const { text, ended } = unescapeEcho(this.take() ?? '');
        this.ended = ended;
        return text;
      }
      case 'd':
      case 'i':
      case 'u':
      case 'x':
      case 'X':
      case 'o':
        return integerText(letter, this.integer('di'.includes(letter)), field);
      case 'f':
      case 'F':
      case 'e':
      case 'E':
      case 'g':
      case 'G':
        return this.longDouble(letter, field);
      default:
        this.complaints.push(`printf: \`${letter}': invalid format character`);
        this.ended = true;
        return '';
    }
  }

  private integer(isSigned = true): Integer {
    const text = (this.take() ?? '').trimStart();
    if (text === '') return 0;
    if (/^['"]/.test(text)) return text.codePointAt(1) ?? 0;
    const [, sign, digits] = /^([-+]?)(.*)$/s.exec(text) as RegExpExecArray;
    try {
      if (/^\d+(x[\da-f]+)?$/i.test(digits as string)) {
        const limit = 1n << (isSigned ? 63n : 64n);
        if (/^[1-9]\d{18,}$/.test(digits as string) && BigInt(digits as string) >= limit)
          return sign === '-' && isSigned ? -limit : limit - 1n;
        const value = readInteger(digits as string);
        return sign === '-' ? calculate('-', 0, value) : value;
      }
    } catch (error) {
      if (!(error instanceof ExpressionProblem)) throw error;
    }
    this.complaints.push(`printf: ${text}: invalid number`);
    return Number.parseInt(text.slice(0, 15), /^[-+]?0/.test(text) ? 8 : 10) || 0;
  }

  private longDouble(letter: string, field: Field): string {
    const value = this.float();
    const text = floatText(letter, value, field);
    const digits = text.replace(/e.*|\D/gi, '').replace(/^0+/, '').length;
    this.isRough ||= digits > 15 && !Number.isSafeInteger(value);
    return text;
  }

  private float(): Float {
    const text = this.take() ?? '';
    if (/^['"]/.test(text)) return text.codePointAt(1) ?? 0;
    if (/^0x[\da-f]+$/i.test(text)) return Number(text);
    if (/^[-+]?inf(inity)?$/i.test(text)) return (text.startsWith('-') ? -1 : 1) * Number.POSITIVE_INFINITY;
    if (/^[-+]?nan$/i.test(text)) return text.startsWith('-') ? Number.NaN : 'nan';
    const value = Number.parseFloat(text);
    if (/\s$/.test(text) || Number.isNaN(Number(text))) {
      this.complaints.push(`printf: ${text}: invalid number`);
    }
    return Number.isNaN(value) ? 0 : value * (1 + sideOfLongDouble(text) * Number.EPSILON);
  }
}

/**
 * bash reads numbers with 64 bits, not 53. That decides how a 5 at the end is rounded: answers whether what it makes of
 * such a number is greater (1) or smaller (-1) than the number itself.
 */
function sideOfLongDouble(text: string): number {
  const [, whole, fraction] = /^[-+]?(\d{0,9})\.(\d{0,5}5)0*$/.exec(text) ?? [];
  if (fraction === undefined) return 0;
  const unit = 10n ** BigInt(fraction.length);
  let scaled = BigInt(`${whole}${fraction}`);
  while (scaled / unit < 1n << 63n) scaled <<= 1n;
  const rest = scaled % unit;
  return rest === 0n ? 0 : 2n * rest > unit ? 1 : -1;
}

function signOf(negative: boolean, flags: string): string {
  return negative ? '-' : flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
}

export function integerText(letter: string, value: Integer, { flags, width, precision }: Field): string {
  const signed = letter === 'd' || letter === 'i';
  const base = letter === 'o' ? 8 : letter === 'x' || letter === 'X' ? 16 : 10;
  const positive = value < 0 ? (signed ? -BigInt(value) : BigInt.asUintN(64, BigInt(value))) : value;
  let text = (positive === 0 && precision === 0 ? '' : positive.toString(base)).padStart(precision ?? 0, '0');
  if (flags.includes('#') && value !== 0 && base !== 10) text = (base === 8 ? '0' : '0x') + text;
  if (letter === 'X') text = text.toUpperCase();
  const sign = signed ? signOf(value < 0, flags) : '';
  if (flags.includes('0') && !flags.includes('-') && precision === undefined) {
    text = text.padStart(width - sign.length, '0');
  }
  return sign + text;
}

/** JavaScript's NaN has no sign. It stands for the negative one, which x86 makes of 0/0, and 'nan' for the other. */
export type Float = number | 'nan';

/** `%f`, `%e` and `%g` of C. */
export function floatText(letter: string, float: Float, { flags, width, precision = 6 }: Field): string {
  const value = Number(float);
  const size = Math.abs(value);
  const lower = letter.toLowerCase();
  let text = Number.isFinite(size)
    ? lower === 'f'
      ? fixed(size, precision)
      : lower === 'e'
        ? exponential(size, precision)
        : general(size, precision || 1, flags.includes('#'))
    : Number.isNaN(value)
      ? 'nan'
      : 'inf';
  if (flags.includes('#')) text = text.replace(/^\d+(?=e|$)/, '$&.');
  if (letter !== lower) text = text.toUpperCase();
  const sign = signOf(value < 0 || Number.isNaN(float) || Object.is(value, -0), flags);
  if (flags.includes('0') && !flags.includes('-') && Number.isFinite(size))
    text = text.padStart(width - sign.length, '0');
  return sign + text;
}

/** As toFixed, which rounds ties up where C takes the even digit. */
function fixed(value: number, precision: number): string {
  const digits = Math.min(precision, 100);
  if (value >= 1e21) return `${BigInt(value)}${(0).toFixed(digits).slice(1)}`;
  const text = value.toFixed(digits);
  const exact = value.toFixed(Math.min(100, digits + 30));
  const tie = /^50*$/.test(exact.slice(text.length + (digits === 0 ? 1 : 0)));
  const truncated = exact.slice(0, digits === 0 ? exact.indexOf('.') : text.length);
  return tie && digits < 70 && /[02468]$/.test(truncated) ? truncated : text;
}

function exponential(value: number, precision: number): string {
  const tie = new RegExp(`^(\\d\\.\\d{${precision}})(?<=[02468]\\.?)50*(e.*)`).exec(value.toExponential(100));
  return (
    tie === null ? value.toExponential(Math.min(precision, 100)) : `${tie[1]?.replace(/\.$/, '')}${tie[2]}`
  ).replace(/e([+-])(\d)$/, 'e$10$2');
}

function general(value: number, precision: number, keepZeros: boolean): string {
  const exponent = value === 0 ? 0 : Number(value.toExponential(precision - 1).split('e')[1]);
  const small = exponent < -4 || exponent >= precision;
  const text = small ? exponential(value, precision - 1) : fixed(value, Math.max(0, precision - 1 - exponent));
  if (keepZeros || !text.includes('.')) return text;
  return text.replace(small ? /\.?0+(?=e)/ : /\.?0+$/, '');
}

/** A negative precision counts as none. */
export function unlessNegative(precision: number): number | undefined {
  return precision < 0 ? undefined : precision;
}
