import { isLoading } from '../library/library.ts';
import { life } from './life.ts';

/** Node's library is loaded once for all lives, so what it reads meanwhile must not count for one of them. */
const unixMs = (): number => (isLoading() ? 0 : life.host.unixMs());
export const monotonicUs = (): number => (isLoading() ? 0 : life.host.monotonicUs());
export const uptimeMs = (): number => (isLoading() ? 0 : (monotonicUs() - life.startedUs) / 1_000);

const NativeDate = Date;

/** A text without a zone means UTC. */
function parse(value: unknown): number {
  const text = String(value).trim();
  if (/Z$|GMT|UTC?\b|\b[ECMP][SD]T\b|:\d\d(\.\d+)? ?[+-]\d\d|^\d{4}(-\d\d){0,2}$/i.test(text))
    return NativeDate.parse(text);
  return NativeDate.parse(/\dT\d/.test(text) ? `${text}Z` : `${text} UTC`);
}

/** `Date` reads the host's wall clock, and every host is in UTC. */
export function virtualDate(Native: DateConstructor): unknown {
  function VirtualDate(...args: [number, number] | [unknown] | []): unknown {
    if (new.target === undefined) return new Native(unixMs()).toString();
    let time = args.length === 0 ? unixMs() : args[0];
    if (args.length > 1) time = Native.UTC(...(args as [number, number]));
    return Reflect.construct(Native, [typeof time === 'string' ? parse(time) : time], new.target);
  }

  const { prototype } = Native;
  for (const name of Object.getOwnPropertyNames(prototype)) {
    if (/^[gs]etUTC/.test(name)) Reflect.set(prototype, name.replace('UTC', ''), Reflect.get(prototype, name));
  }
  const arranged = (pattern: string) =>
    function (this: Date) {
      return this.toUTCString().replace(/(\w+), (\d+) (\w+) (\S+) (\S+) GMT/, pattern);
    };
  const time = '$5 GMT+0000 (Coordinated Universal Time)';
  Object.assign(prototype, {
    constructor: VirtualDate,
    getTimezoneOffset: () => 0,
    toDateString: arranged('$1 $3 $2 $4'),
    toTimeString: arranged(time),
    toString: arranged(`$1 $3 $2 $4 ${time}`),
  });
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'] as const) {
    const format: (locale: string, options: object) => string = prototype[name];
    Reflect.set(prototype, name, function (this: Date, locale: string = 'en-US', options: object = {}) {
      return format.call(this, locale, { timeZone: 'UTC', ...options });
    });
  }
  Object.defineProperty(VirtualDate, 'name', { value: 'Date' });
  return Object.assign(VirtualDate, { prototype, now: unixMs, parse, UTC: Native.UTC });
}

export function formatInUtc(intl: typeof Intl): void {
  const NativeFormat = intl.DateTimeFormat;
  function DateTimeFormat(locale = 'en-US', options = {}): Intl.DateTimeFormat {
    const made = new NativeFormat(locale, { timeZone: 'UTC', ...options });
    for (const name of ['format', 'formatToParts'] as const) {
      const format: (date: number) => unknown = made[name];
      Object.defineProperty(made, name, { value: (date = unixMs()) => format.call(made, date) });
    }
    return made;
  }
  const { prototype, supportedLocalesOf } = NativeFormat;
  Reflect.set(intl, 'DateTimeFormat', Object.assign(DateTimeFormat, { prototype, supportedLocalesOf }));
}
