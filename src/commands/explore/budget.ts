/** Which seeds `explore` runs: its options say, and the environment can overrule them. */
import { z } from 'zod';
import { UserError } from '../../plan/user-error.ts';
import { checkForm } from '../../system/definition/form.ts';
import type { ExploreOptions } from '../../system/results.ts';

const SEED_MAX = 0xffff_ffff;
export const SEED = z.int().min(0).max(SEED_MAX);

const OPTIONS = z
  .strictObject({
    seeds: SEED.min(1),
    firstSeed: SEED,
    timeMs: z.number().positive(),
    shrinkRuns: SEED,
    shrinkMs: z.number().min(0),
    jobs: z.int().min(1).max(256),
    all: z.boolean(),
    only: z.enum(['races', 'seeds']),
    mustReach: z.array(z.string()),
    corpus: z.union([z.string(), z.instanceof(URL), z.literal(false)]),
    reports: z.union([z.string(), z.instanceof(URL), z.literal(false)]),
  })
  .partial();

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

export interface Budget {
  readonly firstSeed: number;
  /** Infinity where only the time ends it. */
  readonly seeds: number;
  readonly timeMs: number;
  /** One seed is looked at again, so the corpus and the rules about all runs together do not apply. */
  readonly isReplay: boolean;
}

export type Variables = Readonly<Record<string, string | undefined>>;

export function budgetOf(options: ExploreOptions, variables: Variables): Budget {
  checkForm('explore', OPTIONS, options);
  const read = (name: string, form: RegExp, example: string): string[] | undefined => {
    const text = variables[name]?.trim() ?? '';
    if (text === '') return undefined;
    const parts = form.exec(text)?.slice(1);
    if (parts !== undefined && !parts.some((part) => Number(part) > SEED_MAX)) return parts;
    throw new UserError(`${name}=${text} cannot be read`, `write such as ${name}=${example}`);
  };
  const [seed] = read('FIREDRILL_SEED', /^(\d+)$/, '17') ?? [];
  if (seed !== undefined) return { firstSeed: Number(seed), seeds: 1, timeMs: Infinity, isReplay: true };
  const [from, to] = read('FIREDRILL_SEEDS', /^(\d+)(?:\.\.(\d+))?$/, '5000 or 1000..1999') ?? [];
  const [amount, unit = 's'] = read('FIREDRILL_FOR', /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/, '90s, 30m or 2h') ?? [];
  const count = to === undefined ? from && Number(from) : Number(to) - Number(from) + 1;
  if (typeof count === 'number' && count < 1)
    throw new UserError('FIREDRILL_SEEDS leaves no seed to run', 'give a number from 1, or a range such as 1000..1999');
  // A variable replaces both limits of the test: else a test's 100 seeds would cut a long night short.
  const isOverruled = from !== undefined || amount !== undefined;
  const timeMs = isOverruled ? amount && Number(amount) * UNIT_MS[unit]! : options.timeMs;
  const seeds = isOverruled ? count : options.seeds;
  return {
    firstSeed: to === undefined ? (options.firstSeed ?? 1) : Number(from),
    seeds: seeds || (timeMs === undefined ? 100 : Infinity),
    timeMs: typeof timeMs === 'number' ? timeMs : Infinity,
    isReplay: false,
  };
}
