import { countText } from '../plan/count-text.ts';
import { UserError } from '../plan/user-error.ts';
import { UNIT_US } from '../report/tui/read-instant.ts';
import { SEED_MAX, type Seeds } from '../scenarios/selection/select.ts';

/** Seeds that one `firedrill run` may ask for; more is a campaign. */
const SEED_COUNT_MAX = 100_000;
const JOBS_MAX = 256;
const HOST_MAX = 65_535;

/** `--seed N`, `--seeds A..B` with both ends included, or `--seeds N` for 1..N. */
export function readSeeds(
  seed: string | undefined,
  seeds: string | undefined,
  countMax: number = SEED_COUNT_MAX,
): Seeds {
  if (seed !== undefined && seeds !== undefined) {
    throw new UserError('--seed and --seeds exclude each other', 'give one of them');
  }
  if (seed !== undefined) {
    const only = readInteger('--seed', seed, 0, SEED_MAX);
    return { kind: 'range', from: only, to: only };
  }
  return seeds === undefined ? { kind: 'unset' } : readRange(seeds, countMax);
}

function readRange(text: string, countMax: number): Seeds {
  const [, first, last] = /^(\d+)\.\.(\d+)$/.exec(text.replace(/^[1-9]\d*$/, '1..$&')) ?? [];
  if (first === undefined || last === undefined) {
    throw new UserError(
      `--seeds ${text} is not a number of seeds or a range`,
      'write a range such as --seeds 1..200, or --seeds 200 for the same',
    );
  }
  const from = readInteger('--seeds', first, 0, SEED_MAX);
  const to = readInteger('--seeds', last, 0, SEED_MAX);
  if (to < from)
    throw new UserError(`--seeds ${text} is empty`, `write the smaller seed first: --seeds ${to}..${from}`);
  if (to - from >= countMax) {
    throw new UserError(
      `--seeds ${text} are ${countText(to - from + 1, 'seed')}`,
      `ask for at most ${countMax}, or for several ranges one after the other`,
    );
  }
  return { kind: 'range', from, to };
}

export function readJobs(text: string | undefined): number | null {
  return text === undefined ? null : readInteger('--jobs', text, 1, JOBS_MAX);
}

/** A host of a trace by its number; null: every host. */
export function readNode(text: string | undefined): number | string | null {
  if (text !== undefined && /^[a-z]/.test(text)) return text;
  return text === undefined ? null : readInteger('--node', text, 0, HOST_MAX);
}

/** A whole number in decimal digits, within its bounds. */
export function readInteger(option: string, text: string, min: number, max: number): number {
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  throw new UserError(
    `${option} ${JSON.stringify(text)} is not a whole number from ${min} to ${max}`,
    `write ${option} N`,
  );
}

/** A virtual time such as `12.5s`, `300ms` or `2m`; a bare number counts seconds, as the trace's time column does. */
export function readTimeUs(option: string, text: string | undefined): number | null {
  if (text === undefined) return null;
  const [, number, unit] = /^(\d{1,9}(?:\.\d{1,6})?)(us|ms|s|m|h)?$/.exec(text) ?? [];
  if (number === undefined) {
    throw new UserError(
      `${option} ${JSON.stringify(text)} is not a time`,
      `write a time such as ${option} 12.5s, 300ms or 2m`,
    );
  }
  return Math.round(Number(number) * UNIT_US.get(unit ?? 's')!);
}

/** A wall time in seconds. */
export function readSeconds(option: string, text: string): number {
  const value = /^\d{1,9}(\.\d+)?$/.test(text) ? Number(text) : Number.NaN;
  if (value > 0) return value;
  throw new UserError(
    `${option} ${JSON.stringify(text)} is not a number of seconds above 0`,
    `write a time such as ${option} 10`,
  );
}

/** Returns milliseconds. */
export function readFor(given: string | undefined): number | undefined {
  if (given === undefined) return undefined;
  const ms = Math.floor(readTimeUs('--for', given)! / 1_000);
  if (ms >= 1_000) return ms;
  throw new UserError(`--for ${given} is too short`, 'give at least a second, such as --for 30m');
}

export function readRuns(runs: string | undefined): number | undefined {
  if (runs === undefined) return undefined;
  if (/^[1-9]\d{0,4}$/.test(runs)) return Number(runs);
  throw new UserError(`--runs ${runs} is not a number from 1 to 99999`, 'write such as --runs 100');
}
