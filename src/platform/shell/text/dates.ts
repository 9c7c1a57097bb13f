import { unixMsOf, wallParts } from '../../../sim/calendar.ts';
import { Failure, notModelled } from '../language/leave.ts';

const DAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'] as const;
const MONTHS = [
  'January',
  'February',
  'March',
  'April',
  'May',
  'June',
  'July',
  'August',
  'September',
  'October',
  'November',
  'December',
] as const;
const DAY_MS = 86_400_000;

/** Conversions that stand for others, in the C locale. */
const COMPOSED: ReadonlyMap<string, string> = new Map([
  ['F', '%Y-%m-%d'],
  ['T', '%H:%M:%S'],
  ['X', '%H:%M:%S'],
  ['R', '%H:%M'],
  ['D', '%m/%d/%y'],
  ['x', '%m/%d/%y'],
  ['r', '%I:%M:%S %p'],
  ['c', '%a %b %e %H:%M:%S %Y'],
]);

const pad = (value: number, width = 2, fill = '0'): string => String(value).padStart(width, fill);

/** Day of the week, 0 for Sunday: 1 January 1970 was a Thursday. */
function weekday(ms: number): number {
  return (((Math.floor(ms / DAY_MS) + 4) % 7) + 7) % 7;
}

/** Year and number of the week by ISO 8601: the week belongs to the year of its Thursday. */
function isoWeek(ms: number): readonly [number, number] {
  const thursdayMs = ms + (4 - (weekday(ms) || 7)) * DAY_MS;
  const { year } = wallParts(thursdayMs);
  return [year, Math.floor((thursdayMs - unixMsOf(year, 1, 1, 0)) / (7 * DAY_MS)) + 1];
}

// biome-ignore format: a table reads better in rows
function conversion(letter: string, ms: number): string | null {
  const parts = wallParts(ms);
  const { year, month, day, hour, minute, second } = parts;
  switch (letter) {
    case 'Y': return String(year);
    case 'y': return pad(year % 100);
    case 'C': return pad(Math.floor(year / 100));
    case 'm': return pad(month);
    case 'd': return pad(day);
    case 'e': return pad(day, 2, ' ');
    case 'H': return pad(hour);
    case 'k': return pad(hour, 2, ' ');
    case 'I': return pad(hour % 12 || 12);
    case 'l': return pad(hour % 12 || 12, 2, ' ');
    case 'M': return pad(minute);
    case 'S': return pad(second);
    case 's': return String(Math.floor(ms / 1_000));
    case 'N': return pad(Math.min(999_999, Math.round((ms - Math.floor(ms / 1_000) * 1_000) * 1_000)) * 1_000, 9);
    case 'p': return hour < 12 ? 'AM' : 'PM';
    case 'P': return hour < 12 ? 'am' : 'pm';
    case 'a': return (DAYS[weekday(ms)] as string).slice(0, 3);
    case 'A': return DAYS[weekday(ms)] as string;
    case 'b':
    case 'h': return (MONTHS[month - 1] as string).slice(0, 3);
    case 'B': return MONTHS[month - 1] as string;
    case 'j': return pad(Math.floor((ms - unixMsOf(year, 1, 1, 0)) / DAY_MS) + 1, 3);
    case 'u': return String(weekday(ms) || 7);
    case 'w': return String(weekday(ms));
    case 'U': return pad(Math.floor((Number(conversion('j', ms)) + 6 - weekday(ms)) / 7));
    case 'W': return pad(Math.floor((Number(conversion('j', ms)) + 7 - (weekday(ms) || 7)) / 7));
    case 'q': return String(Math.ceil(month / 3));
    case 'g': return pad(isoWeek(ms)[0] % 100);
    case 'V': return pad(isoWeek(ms)[1]);
    case 'G': return String(isoWeek(ms)[0]);
    case 'Z': return 'UTC';
    case 'z': return '+0000';
    case 'n': return '\n';
    case 't': return '\t';
    case '%': return '%';
    default: return null;
  }
}
function padded(value: string, flags: string, width: string): string {
  const [, sign = '', blanks, digits] = /^(\+?)( *)0*(\d+)$/.exec(value) ?? [];
  const way = flags.replace(/[#^]/g, '').at(-1) ?? (blanks === '' ? '0' : '_');
  const least = way === '-' ? 0 : Number(width || value.length);
  return way === '_'
    ? (sign + (digits ?? value)).padStart(least)
    : sign + (digits ?? value).padStart(least - sign.length, '0');
}

/** A time in UTC and the C locale, with the conversions of GNU date. An unknown one stays as it is. */
export function formatTime(format: string, ms: number): string {
  return format.replace(
    /%([-_0^#]*)(\d*)(:{0,3})(?:E(?=[cCxXyY])|O(?=[deHImMSuUVwWy]))?([A-Za-z%])/g,
    (whole, flags: string, width: string, colons: string, letter: string) => {
      if (colons !== '') return letter === 'z' ? `+00${':00'.repeat(colons.length % 3)}` : whole;
      const composed = COMPOSED.get(letter);
      const value = composed === undefined ? conversion(letter, ms) : formatTime(composed, ms);
      if (value === null || flags + width === '') return value ?? whole;
      if (letter === 'N') return value.padEnd(Number(width), '0').slice(0, Number(width || 9));
      if (letter === 'P' || (flags.includes('#') && 'pZ'.includes(letter)))
        return padded(value.toLowerCase(), flags, width);
      return padded(/[#^]/.test(flags) ? value.toUpperCase() : value, flags, width);
    },
  );
}

/** The C library's, which knows neither `%N`, `%q` nor `%:z`. */
export function strftime(format: string, ms: number): string {
  return formatTime(format.replace(/%%|%(?=\d*[Nq:])/g, '%%'), ms);
}

const UNIT_MS: ReadonlyMap<string, number> = new Map([
  ['sec', 1_000],
  ['second', 1_000],
  ['min', 60_000],
  ['minute', 60_000],
  ['hour', 3_600_000],
  ['day', DAY_MS],
  ['week', 7 * DAY_MS],
  ['fortnight', 14 * DAY_MS],
]);

const NAMED_DAY: ReadonlyMap<string, number> = new Map([
  ['now', 0],
  ['today', 0],
  ['yesterday', -1],
  ['tomorrow', 1],
]);

/** Reads what `date -d` takes, in UTC, piece by piece. */
class DateText {
  private rest: string;
  private ms: number;
  /** Months are added first, wherever they stand. */
  private months = 0;
  private laterMs = 0;

  constructor(text: string, nowMs: number) {
    // `date` and `openssl` print the year behind the time.
    this.rest = ` ${text.toLowerCase()} `
      .replace(/\s+/g, ' ')
      .replace(/ (\d\d?) ?(?=[ap]m )/, ' $1:00')
      .replace(/ (\d\d:\d\d:\d\d(?: utc)?) (\d{4}) (?=(?:gmt )?$)/, ' $2 $1 ');
    this.ms = nowMs;
  }

  read(): number | null {
    if (this.rest === ' ') return this.midnight();
    const epoch = this.cut(/ @(-?\d+(?:\.\d+)?)(?= )/);
    if (epoch !== null) return this.rest.trim() === '' ? Number(epoch[1]) * 1_000 : null;
    const isZoneAlone = /^ (?:utc|gmt|z) $/.test(this.rest);
    if (isZoneAlone) return this.midnight();
    const dayMs = this.day();
    const timeMs = this.time();
    if (dayMs !== null) this.ms = dayMs + (timeMs ?? 0);
    else if (timeMs !== null) this.ms = this.midnight() + timeMs;
    this.cut(/ ?(?:utc|gmt|z)(?= )/);
    this.weekday(dayMs !== null);
    for (const [name, days] of NAMED_DAY)
      if (this.cut(new RegExp(` ${name}(?= )`)) !== null) this.laterMs += days * DAY_MS;
    while (this.offset());
    if (this.rest.trim() !== '' || Number.isNaN(this.ms)) return null;
    const { year, month, day } = wallParts(this.ms);
    const months = year * 12 + month - 1 + this.months;
    return unixMsOf(Math.floor(months / 12), (months % 12) + 1, day, 0) + (this.ms - this.midnight()) + this.laterMs;
  }

  private cut(pattern: RegExp): RegExpExecArray | null {
    const found = pattern.exec(this.rest);
    if (found !== null)
      this.rest = `${this.rest.slice(0, found.index)} ${this.rest.slice(found.index + found[0].length)}`;
    return found;
  }

  private midnight(): number {
    return Math.floor(this.ms / DAY_MS) * DAY_MS;
  }

  private day(): number | null {
    const iso = this.cut(/ (\d{4})[-/](\d\d?)[-/](\d\d?)(?:t(?=\d))?/) ?? this.cut(/ (\d{4})(\d\d)(\d\d)(?= )/);
    if (iso !== null) return dayMs(Number(iso[1]), Number(iso[2]), Number(iso[3]));
    const american = this.cut(/ (\d\d?)\/(\d\d?)\/(\d{4})(?= )/);
    if (american !== null) return dayMs(Number(american[3]), Number(american[1]), Number(american[2]));
    const names = MONTHS.map((name) => name.slice(0, 3).toLowerCase());
    const month = `(${names.join('|')})[a-z]*`;
    const named =
      this.cut(new RegExp(` (\\d\\d?) ${month},?(?: (\\d{4})(?= ))?`)) ??
      this.cut(new RegExp(` ${month} (\\d\\d?),?(?: (\\d{4})(?= ))?`));
    if (named === null) return null;
    const dayFirst = /^\d/.test(named[1] as string);
    const at = names.indexOf(named[dayFirst ? 2 : 1] as string) + 1;
    return dayMs(Number(named[3] ?? wallParts(this.ms).year), at, Number(named[dayFirst ? 1 : 2]));
  }

  private time(): number | null {
    const found = this.cut(
      /[ ]?(\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)?(?: ?(am|pm)| ?([-+]) ?(\d\d?)(?::?(\d\d))?)?(?=[ z])/,
    );
    if (found === null) return null;
    const [, hour, minute, second = '0', fraction = '0', half, sign, zoneHour = '0', zoneMinute = '0'] = found;
    const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half === 'pm' ? 12 : 0);
    // A signed number behind a time is a zone, also in `10:00 +1 hour`.
    if (
      Number(zoneHour) > 24 ||
      hours > 23 ||
      Number(minute) > 59 ||
      Number(second) > 59 ||
      (half !== undefined && Number(hour) > 12)
    )
      return Number.NaN;
    const zoneMs = (Number(zoneHour) * 60 + Number(zoneMinute)) * 60_000 * (sign === '-' ? 1 : -1);
    return ((hours * 60 + Number(minute)) * 60 + Number(second) + Number(fraction)) * 1_000 + zoneMs;
  }

  /** `monday`: the next one, today included; beside a date the name says nothing new. */
  private weekday(dated: boolean): void {
    const names = DAYS.map((name) => name.slice(0, 3).toLowerCase());
    const found = this.cut(
      new RegExp(` (next |last |this )?(${names.join('|')})(?:[a-z]*day|(?<=tue)s|(?<=thu)rs?)?,?(?= )`),
    );
    if (found === null || dated) return;
    const ahead = (names.indexOf(found[2] as string) - weekday(this.ms) + 7) % 7;
    this.ms = this.midnight() + (found[1] === 'last ' ? ahead - 7 : ahead || (found[1] === 'next ' ? 7 : 0)) * DAY_MS;
  }

  /** `5 minutes ago`, `+1 day`, `next month` */
  private offset(): boolean {
    const found = this.cut(
      /([-+]?) ?(\d+|next|last|this|) ?(sec|second|min|minute|hour|day|week|fortnight|month|year)s?( ago)?(?= )/,
    );
    if (found === null) return false;
    const [, sign, amount = '', unit = '', ago] = found;
    const count = /^\d/.test(amount) ? Number(amount) : amount === 'last' ? -1 : Number(amount !== 'this');
    const by = count * (sign === '-' ? -1 : 1) * (ago === undefined ? 1 : -1);
    const unitMs = UNIT_MS.get(unit);
    if (unitMs === undefined) this.months += by * (unit === 'year' ? 12 : 1);
    else this.laterMs += by * unitMs;
    return true;
  }
}

/** Midnight of a day; NaN when there is no such day. */
function dayMs(year: number, month: number, day: number): number {
  if (month < 1 || month > 12 || day < 1) return Number.NaN;
  const ms = unixMsOf(year, month, day, 0);
  return wallParts(ms).month === month ? ms : Number.NaN;
}

/** The instant that `date -d TEXT` means, in ms since 1970; null when it is none. */
export function parseDate(text: string, nowMs: number): number | null {
  return new DateText(text, nowMs).read();
}

/** As {@link parseDate}, but GNU's grammar is far larger: a text that it may well read is refused. */
export function demandDate(text: string, nowMs: number): number {
  const ms = parseDate(text, nowMs);
  if (ms !== null) return ms;
  const isWords = /\d|^[a-z]$|\b(?:[a-z]{2,3}t|first|third|[a-z]+th|hence)\b/i.test(text);
  throw isWords ? notModelled(`the date '${text}'`) : new Failure(`invalid date ‘${text}’`);
}
