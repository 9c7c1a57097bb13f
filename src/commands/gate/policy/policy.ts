import { z } from 'zod';
import { ACCEPTED_FAILURE, DAY, WORDS, withSignatureRead } from '../../../campaign/known-failures/failure-key.ts';
import { WINDOW_DEFAULT, WINDOW_MAX } from '../../../campaign/search/window.ts';
import { STRATEGIES } from '../../../campaign/strategy-names.ts';
import { BUILT_IN_CANARIES, type BuiltInCanary } from '../../../plan/planted.ts';
import { EXCUSES, type Excuse } from '../../../plan/read-back.ts';
import { duration } from '../../../scenarios/format/schema-values.ts';

/** Verdicts that a policy may allow beside what scenarios declare. */
const ALLOWED_BY_DEFAULT = ['vacuous', 'excused', 'out-of-budget'] as const;
const INCONCLUSIVE_WORDS = [...ALLOWED_BY_DEFAULT, 'undecided'] as const;

/** A share such as `0.5%`, as a fraction of 1. */
const fraction = z
  .string({ error: 'is not a share such as 5% or 0.1%' })
  .regex(/^\d{1,3}(\.\d+)?%$/, 'is not a share such as 5% or 0.1%')
  .transform((text, ctx): number => {
    const value = Number(text.slice(0, -1)) / 100;
    if (value <= 1) return value;
    ctx.addIssue({ code: 'custom', message: 'is above 100%' });
    return z.NEVER;
  });

const scenarios = z
  .strictObject({
    systems: z.array(WORDS.toLowerCase()).min(1).optional().describe('every scenario of these systems must run'),
    names: z.array(WORDS).min(1).optional().describe('these scenarios must run'),
    variants: z
      .array(z.enum(['safe', 'literal']))
      .min(1)
      .default(['safe', 'literal']),
    profiles: z.array(WORDS).min(1).optional().describe('default: the profiles that each scenario lists'),
    seeds: z.int().min(1).max(10_000).default(1).describe('seeds of each variant'),
  })
  .refine(({ systems, names }) => (systems ?? names) !== undefined, {
    error: 'is without systems and without names: say which scenarios must run',
  });

/** In less not even one plan may run, and a gate that ran nothing must not open. */
const TIME_US_MIN = 1_000_000;
const realTime = duration.refine((us) => us >= TIME_US_MIN, 'is shorter than a second').optional();

const random = z
  .strictObject({
    seeds: z.int().min(1).max(1_000_000).optional(),
    runs: z.int().min(1).max(1_000_000).optional().describe('the number of runs, of seeds and derived from them'),
    window: z
      .int()
      .min(WINDOW_DEFAULT)
      .max(WINDOW_MAX)
      .optional()
      .describe('how many runs of a search may be under way at once, in each shard'),
    time: realTime.describe('wall time instead of a number of seeds, a second at least'),
    system: WORDS.toLowerCase()
      .optional()
      .describe(
        'the system that gets random faults; by default the first of scenarios.systems, else those of the config',
      ),
    strategies: z.array(z.enum(STRATEGIES)).min(1).default(['portfolio']),
    races: z
      .boolean()
      .optional()
      .describe('false leaves out the search for races, with which a system of journeys begins'),
  })
  .refine(({ runs, seeds, time }) => [runs, seeds, time].filter((size) => size !== undefined).length === 1, {
    error: 'is without a size, or has two: give one of runs, seeds and time',
  });

const upgrade = z.strictObject({
  system: WORDS.toLowerCase().optional().describe("default: the config's first system with a workload"),
  from: WORDS.describe('the tag of the last release'),
  to: WORDS.optional().describe('the tag of the candidate; by default the programs under services'),
  rollback: z.boolean().default(false).describe('whether the last release must run again after the candidate'),
  seeds: z.int().min(1).max(10_000).default(3).describe('seeds of each kind of upgrade and rollback'),
});

const NO_MEMBERS = 'is neither all nor a number of members';
const members = z.union(
  [
    z.literal('all'),
    z.int().min(1),
    z
      .string()
      .regex(/^[1-9]\d*$/, NO_MEMBERS)
      .transform(Number),
  ],
  { error: NO_MEMBERS },
);

const readBack = z.union(
  [
    members.transform((given) => ({ members: given, except: [] as Excuse[] })),
    z.strictObject({
      members: members.default('all'),
      except: z
        .array(z.enum(Object.keys(EXCUSES) as Excuse[]))
        .default([])
        .describe('a member with such an excuse counts as read back'),
    }),
  ],
  { error: `${NO_MEMBERS}, nor a map with members and except, which takes: ${Object.keys(EXCUSES).join(', ')}` },
);

/** A release must not wait for a known failure for ever, or with nobody to ask. */
const acceptedFailure = ACCEPTED_FAILURE.extend({ owner: WORDS, expires: DAY }).transform(withSignatureRead);

const baseline = z.strictObject({
  coverage_loss_max: fraction.default(0),
  recovery_slower_max: z
    .string()
    .regex(/^\d{1,4}(\.\d+)?%$/, 'is not a share such as 20%')
    .transform((text) => Number(text.slice(0, -1)) / 100)
    .optional(),
  new_failures: z.enum(['refused', 'allowed']).default('refused'),
});

/** A gate's policy (docs/reference/policy.md). Durations in µs, shares as fractions. */
export const policySchema = z.strictObject({
  version: z.literal(1),
  name: WORDS,
  scenarios: scenarios.optional(),
  random: random.optional(),
  upgrade: upgrade.optional(),
  time_max: realTime.describe('a limit of real time for all runs, at which the gate ends as inconclusive'),
  faults: z
    .enum(['some', 'none'])
    .default('some')
    .describe('with none, the gate can pass although no fault took effect'),
  durability: z
    .enum(['promised', 'none'])
    .optional()
    .describe(
      'with none, the store may lose writes in a power loss, so power losses keep all writes and the canary no-sync is left out',
    ),
  read_back: readBack.optional().describe('from how many members each run of a workload must read all data back'),
  allow: z
    .array(z.enum(INCONCLUSIVE_WORDS))
    .default([...ALLOWED_BY_DEFAULT])
    .describe('inconclusive ends that may occur'),
  inconclusive_max: fraction.default(0).describe('share of all runs'),
  coverage: z
    .strictObject({
      features: z
        .int()
        .min(1)
        .optional()
        .describe('the least number of features that runs with random faults must cover'),
      marks: z.array(WORDS).min(1).optional().describe('marks that some run must reach'),
      crash_points: fraction.optional().describe('the least share of the reached crash points that must be tried'),
      functions: z.array(WORDS).min(1).optional().describe('functions of your binaries that some run must reach'),
    })
    .optional(),
  canaries: z
    .strictObject({
      releases: z.array(WORDS).min(1).optional().describe('tags of operations.releases that the gate must fail'),
      built_in: z
        .array(z.enum(Object.keys(BUILT_IN_CANARIES) as BuiltInCanary[]))
        .min(1)
        .optional()
        .describe('bugs that firedrill plants in your unchanged programs'),
      mutants: z.array(WORDS).min(1).optional(),
      seeds_max: z.int().min(1).max(100_000).default(200),
    })
    .refine((given) => (given.built_in ?? given.releases ?? given.mutants) !== undefined, {
      error: 'names no canary: give built_in, releases or mutants',
    })
    .optional(),
  bounds: z
    .array(
      z.strictObject({
        severity: WORDS,
        alert: duration.optional().describe('from the first fault to each alert of this severity that must fire'),
        recovery: duration.optional().describe('from the first alert to recovery, in scenarios of this severity'),
      }),
    )
    .optional(),
  corpus: z
    .union([WORDS, z.literal(false)], { error: 'is neither a folder nor false' })
    .optional()
    .describe('the folder of the stored failures to retest, or false; default: corpus, if it exists'),
  corpus_time: realTime.describe('the limit of real time for the retest of each stored failure; default: 15m'),
  waivers: z.array(acceptedFailure).default([]),
  waived_max: fraction.default(0.75).describe('the share of runs that may end in an accepted failure'),
  baseline: baseline.optional().describe('comparison with the attestation of an earlier gate (--baseline FILE)'),
});

export type GatePolicy = z.output<typeof policySchema>;
