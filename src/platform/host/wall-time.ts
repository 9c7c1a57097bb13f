import { unixMsOf, wallParts } from '../../sim/calendar.ts';
import type { Us } from '../../sim/time.ts';

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'] as const;
/** From 1 January 1970 on. */
const WEEKDAYS = ['Thu', 'Fri', 'Sat', 'Sun', 'Mon', 'Tue', 'Wed'] as const;
const DAY_MS = 86_400_000;

export function two(value: number): string {
  return String(value).padStart(2, '0');
}

/** `2026-02-06T10:00:00.123Z` */
export function isoText(unixMs: number): string {
  const p = wallParts(unixMs);
  const ms = String(p.ms).padStart(3, '0');
  return `${p.year}-${two(p.month)}-${two(p.day)}T${two(p.hour)}:${two(p.minute)}:${two(p.second)}.${ms}Z`;
}

/** `2026-02-06 10:00:00` */
export function plainText(unixMs: number): string {
  return isoText(unixMs).slice(0, 19).replace('T', ' ');
}

/** `Feb 06 10:00:00`, as journald prints it. */
export function journalStamp(unixMs: number): string {
  const p = wallParts(unixMs);
  return `${MONTHS[p.month - 1]} ${two(p.day)} ${two(p.hour)}:${two(p.minute)}:${two(p.second)}`;
}

/** `10:00:00` */
export function clockText(unixMs: number): string {
  return isoText(unixMs).slice(11, 19);
}

/** `Fri Feb  6 10:00:00 2026`, as ctime(3) prints it. */
export function ctimeText(unixMs: number): string {
  const stamp = journalStamp(unixMs).replace(/^(\w+) 0/, '$1  ');
  return `${WEEKDAYS[Math.floor(unixMs / DAY_MS) % 7]} ${stamp} ${wallParts(unixMs).year}`;
}

/** Midnight of a day such as `2025-01-01` in ms since 1970; null when there is no such day. */
export function parseDayMs(text: string): number | null {
  const match = /^(\d{4})-(\d\d)-(\d\d)$/.exec(text);
  if (match === null) return null;
  const [year, month, day] = [Number(match[1]), Number(match[2]), Number(match[3])];
  if (month < 1 || month > 12) return null;
  const ms = unixMsOf(year, month, day, 0);
  const parts = wallParts(ms);
  return parts.month === month && parts.day === day ? ms : null;
}

const UNITS: readonly (readonly [RegExp, Us])[] = [
  [/^(us|usec)$/, 1],
  [/^(ms|msec)$/, 1_000],
  [/^(|s|sec|secs|second|seconds)$/, 1_000_000],
  [/^(m|min|mins|minute|minutes)$/, 60_000_000],
  [/^(h|hr|hour|hours)$/, 3_600_000_000],
  [/^(d|day|days)$/, 86_400_000_000],
  [/^(w|week|weeks)$/, 604_800_000_000],
];

/** `90s`, `10m`, `1h30m`, `2d`, `500ms`, `10 minutes`; null when it is no duration. A bare number counts seconds. */
export function parseDurationUs(text: string): Us | null {
  const match = /^(\d{1,9}) ?([a-z]*)((?<=[a-z]) ?\d.{1,40})?$/.exec(text.trim());
  if (match === null) return null;
  const unit = UNITS.find(([pattern]) => pattern.test(match[2] as string));
  const restUs = match[3] === undefined ? 0 : parseDurationUs(match[3]);
  return unit === undefined || restUs === null ? null : Number(match[1]) * unit[1] + restUs;
}

/** `--since` as journalctl reads it: `10 minutes ago`, `-10m`, `2026-02-06 10:00[:00]`, `today`. ms since 1970, or null. */
export function parseSinceMs(text: string, nowMs: number): number | null {
  const trimmed = text
    .trim()
    .replace(/ UTC$/, '')
    .replace(/^(?=\d\d:)/, plainText(nowMs).slice(0, 11));
  if (trimmed === 'now') return nowMs;
  if (/^@\d{1,11}$/.test(trimmed)) return Number(trimmed.slice(1)) * 1_000;
  const day = ['yesterday', 'today', 'tomorrow'].indexOf(trimmed);
  if (day >= 0) return (Math.floor(nowMs / DAY_MS) + day - 1) * DAY_MS;
  const relative = / ago$/.test(trimmed) ? trimmed.slice(0, -4) : trimmed.startsWith('-') ? trimmed.slice(1) : null;
  if (relative !== null) {
    const agoUs = parseDurationUs(relative);
    return agoUs === null ? null : nowMs - Math.floor(agoUs / 1_000);
  }
  const match = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d):(\d\d)(?::(\d\d))?)?$/.exec(trimmed);
  const dayMs = parseDayMs(match?.[1] ?? '');
  if (match === null || dayMs === null) return null;
  const second = Number(match[2] ?? 0) * 3_600 + Number(match[3] ?? 0) * 60 + Number(match[4] ?? 0);
  return dayMs + second * 1_000;
}
