/** The options that `shrink` and `why` have in common. Both make many runs around the plan of one bundle. */
import { UserError } from '../plan/user-error.ts';
import { readInteger, readJobs, readTimeUs } from './argument-values.ts';
import { isSet, text } from './row.ts';

export interface BundleSearch {
  readonly bundle: string;
  readonly runsMax: number;
  /** Null: as many as are worth their start. */
  readonly jobs: number | null;
  readonly seconds: number;
  /** Only if the user has given `--for`. It then covers the preparation and every run. */
  readonly forMs?: number | undefined;
  readonly json: boolean;
}

export function readBundleSearch(values: Record<string, unknown>, usualRuns: number): BundleSearch {
  const given = text(values, 'for');
  const us = readTimeUs('--for', given ?? '60s')!;
  if (us === 0) throw new UserError(`--for ${given} leaves no time to search`, 'give more, such as --for 60s');
  return {
    bundle: text(values, 'bundle') ?? '',
    runsMax: readInteger('--runs', text(values, 'runs') ?? String(usualRuns), 1, 10_000_000),
    jobs: readJobs(text(values, 'jobs')),
    seconds: us / 1_000_000,
    forMs: given === undefined ? undefined : us / 1_000,
    json: isSet(values, 'json'),
  };
}
