/** The functions that read a time in seconds since 1970 as a date in UTC. */
export const CALENDAR: ReadonlyMap<string, (seconds: number) => number> = new Map([
  ['year', (seconds) => dateOf(seconds).getUTCFullYear()],
  ['month', (seconds) => dateOf(seconds).getUTCMonth() + 1],
  ['day_of_month', (seconds) => dateOf(seconds).getUTCDate()],
  ['day_of_week', (seconds) => dateOf(seconds).getUTCDay()],
  ['hour', (seconds) => dateOf(seconds).getUTCHours()],
  ['minute', (seconds) => dateOf(seconds).getUTCMinutes()],
  [
    'day_of_year',
    (seconds) => {
      const date = dateOf(seconds);
      return (date.setUTCHours(0, 0, 0, 0) - Date.UTC(date.getUTCFullYear(), 0, 1)) / DAY_MS + 1;
    },
  ],
  [
    'days_in_month',
    (seconds) => {
      const date = dateOf(seconds);
      return new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 0)).getUTCDate();
    },
  ],
]);

const DAY_MS = 86_400_000;

function dateOf(seconds: number): Date {
  return new Date(Math.trunc(seconds) * 1_000);
}
