/** A parameter of a fault in words. Its name ends with its unit, which only Min or Max may follow. */
import { MS } from '../../sim/time.ts';
import { durationText } from '../duration.ts';
import { countText } from './words.ts';

const signedDuration = (us: number): string => (us < 0 ? '-' : '') + durationText(Math.abs(us));

const UNITS: Readonly<Record<string, (value: number) => string>> = {
  Us: signedDuration,
  Ms: (value) => signedDuration(value * MS),
  Bytes: (value) => countText(value, 'byte'),
  Percent: (value) => `${value}%`,
  Per65536: (value) => `${Math.round(value / 655.36)}%`,
  Permille: (value) => `${value / 1_000}`,
  Ppm: (value) => `${value} parts per million`,
  PerMs: (value) => `${value} per millisecond`,
  PerS: (value) => `${value} per second`,
  PerHour: (value) => `${value} per hour`,
  UsPerEvent: (value) => `${signedDuration(value)} per event`,
};
const WITH_UNIT = new RegExp(`^(.+?)(${Object.keys(UNITS).join('|')})(Min|Max)?$`);

export function paramWords(name: string, value: unknown): string {
  const [, stem, unit, bound = ''] = WITH_UNIT.exec(name) ?? [];
  if (unit === undefined || typeof value !== 'number') return `${name} ${value}`;
  return `${stem}${bound} ${UNITS[unit]!(value)}`;
}
