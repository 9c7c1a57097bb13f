import { SECOND, type Us } from '../../../sim/time.ts';
import type { Arguments } from '../arguments.ts';
import { Ending, unknownOption } from '../misuse.ts';
import type { Call } from '../tool.ts';
import { plainText } from '../wall-time.ts';
import { coresOf } from './processes/cpu-reading.ts';

/** `02/06/26 10:00:00`: sysstat in the C locale. */
export function stamp(unixMs: number): string {
  return plainText(unixMs).replace(/^\d\d(\d\d)-(\d\d)-(\d\d)/, '$2/$3/$1');
}

export function banner({ machine, nowMs }: Call): string {
  return `Linux 6.1.0-42-cloud-amd64 (${machine.name}) \t${stamp(nowMs()).slice(0, 8)} \t_x86_64_\t(${coresOf(machine)} CPU)\n`;
}

/** Whatever is wrong with a call, these tools answer with their usage. */
export function usage(args: Arguments): never {
  throw new Ending(unknownOption(args.name, ''));
}

/** `[INTERVAL [COUNT]]`: one report without an interval, no end without a count. */
export function schedule(args: Arguments, words: readonly string[]): { readonly everyUs: Us; readonly count: number } {
  if (words.length > 2 || words.some((word) => !/^[1-9]\d{0,5}$/.test(word))) usage(args);
  const [seconds = 0, count = seconds === 0 ? 1 : Number.POSITIVE_INFINITY] = words.map(Number);
  return { everyUs: seconds * SECOND, count };
}
