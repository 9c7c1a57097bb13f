import { generalText } from '../number-text.ts';
import { asNumber, type GoValue, type Told } from './values.ts';

const DIGITS = 4;
const LARGE = ['k', 'M', 'G', 'T', 'P', 'E', 'Z', 'Y'];
const SMALL = ['m', 'u', 'n', 'p', 'f', 'a', 'z', 'y'];

/** 1234567 is `1.235M`, 0.00012 is `120u`. */
export function humanize(given: GoValue): string {
  const value = asNumber(given, 'humanize');
  if (value === 0 || !Number.isFinite(value)) return generalText(value, DIGITS);
  return Math.abs(value) >= 1 ? upwards(value, 1_000, '') : downwards(value);
}

export function humanize1024(given: GoValue): string {
  const value = asNumber(given, 'humanize1024');
  if (Math.abs(value) <= 1 || !Number.isFinite(value)) return generalText(value, DIGITS);
  return upwards(value, 1_024, 'i');
}

function upwards(value: number, base: number, suffix: string): string {
  let unit = '';
  for (const prefix of LARGE) {
    if (Math.abs(value) < base) break;
    unit = prefix + suffix;
    value /= base;
  }
  return generalText(value, DIGITS) + unit;
}

function downwards(value: number): string {
  let unit = '';
  for (const prefix of SMALL) {
    if (Math.abs(value) >= 1) break;
    unit = prefix;
    value *= 1_000;
  }
  return generalText(value, DIGITS) + unit;
}

/** 3725 is `1h 2m 5s`; below a minute the fraction shows, below a second as `5ms`. */
export function humanizeDuration(given: GoValue): string {
  const value = asNumber(given, 'humanizeDuration');
  if (!Number.isFinite(value)) return generalText(value, DIGITS);
  if (value === 0) return '0s';
  if (Math.abs(value) < 1) return `${downwards(value)}s`;
  const size = Math.abs(value);
  const whole = Math.trunc(size);
  const counts = [Math.floor(whole / 86_400), Math.floor(whole / 3_600) % 24, Math.floor(whole / 60) % 60, whole % 60];
  const first = counts.findIndex((count) => count > 0);
  const sign = value < 0 ? '-' : '';
  if (first === 3) return `${sign}${generalText(size, DIGITS)}s`;
  return (
    sign +
    ['d', 'h', 'm', 's']
      .map((unit, index) => `${counts[index]}${unit}`)
      .slice(first)
      .join(' ')
  );
}

export function humanizePercentage(given: GoValue): string {
  return `${generalText(asNumber(given, 'humanizePercentage') * 100, DIGITS)}%`;
}

/** Seconds since 1970 as Go prints a time: `2026-02-06 10:00:00 +0000 UTC`. */
export function humanizeTimestamp(given: GoValue): string {
  const seconds = asNumber(given, 'humanizeTimestamp');
  return Number.isFinite(seconds) ? timeText(seconds) : generalText(seconds, DIGITS);
}

export function toTime(given: GoValue): Told {
  return { text: timeText(asNumber(given, 'toTime')) };
}

function timeText(seconds: number): string {
  const [date = '', time = ''] = new Date(Math.trunc(seconds * 1_000)).toISOString().split('T');
  return `${date} ${time.replace(/\.?0*Z$/, '')} +0000 UTC`;
}

/** Seconds as Go prints a duration: `1h2m5s`, `1.5s`, `20ms`. */
export function toDuration(given: GoValue): Told {
  const seconds = asNumber(given, 'toDuration');
  const size = Math.abs(seconds);
  const sign = seconds < 0 ? '-' : '';
  if (size === 0) return { text: '0s' };
  if (size < 1) {
    const [scale, unit] = size < 1e-6 ? [1e9, 'ns'] : size < 1e-3 ? [1e6, 'µs'] : [1e3, 'ms'];
    return { text: `${sign}${Number((size * (scale as number)).toPrecision(9))}${unit}` };
  }
  const hours = Math.floor(size / 3_600);
  const minutes = Math.floor(size / 60) % 60;
  const rest = `${Number((size % 60).toFixed(9))}s`;
  return { text: sign + (hours > 0 ? `${hours}h${minutes}m` : minutes > 0 ? `${minutes}m` : '') + rest };
}
