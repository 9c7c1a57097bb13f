import { HOUR, MINUTE, MS, SECOND, type Us } from '../../../sim/time.ts';

const INTERVAL = /'(\d+(?:\.\d+)?) ?(ms|milli|s|m|h)[a-z]*'/g;
const UNIT_US: Readonly<Record<string, Us>> = { ms: MS, milli: MS, s: SECOND, m: MINUTE, h: HOUR };
const TIMESTAMP = /'(\d{4}-\d\d-\d\d[T ]\d\d:\d\d:[\d.]+ ?(?:Z|[+-]\d\d:\d\d))'/g;

/**
 * How long the leases may last that a statement takes or checks: the intervals in it, and the time until each timestamp
 * that is still to come. A wrong guess only wastes a run that is aimed at it.
 */
export function leasesIn(text: string, nowUnixUs: number): Us[] {
  const intervals = [...text.matchAll(INTERVAL)].map(([, count, unit]) => Number(count) * UNIT_US[unit!]!);
  const deadlines = [...text.matchAll(TIMESTAMP)].map(([, time]) => Date.parse(time!) * MS - nowUnixUs);
  return [...intervals, ...deadlines].map(Math.ceil).filter((us) => us > 0);
}
