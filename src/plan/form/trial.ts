import { z } from 'zod';
import { count } from './units.ts';

const milliseconds = z.int().min(0).max(86_400_000);
const names = z.array(z.string());

/** One request of a journey. */
const move = z.strictObject({
  /** Its place in the journey, from 0, and its route. After an edit of the file, the route decides. */
  step: count,
  route: z.string(),
  user: count,
  /** The user whose credentials it carries, if that is another one. */
  as: count.exactOptional(),
  /** The instance of the service that gets it, if that is not the one in its URL. */
  to: z.string().exactOptional(),
  /** It names the same things in another order: its lists are reversed, or its two parties are swapped. */
  reorder: z.enum(['lists', 'parties']).exactOptional(),
  /** How long its work may go on after the answer. */
  waitMs: milliseconds,
});

/** A trial of the search for races: some requests in turn, and then two at once or one that is interrupted. */
export const trial = z.strictObject({
  before: z.array(move),
  requests: z.array(move).min(1).max(2),
  /** What happens to the first request. With `hold`, `hold-inside` and `hold-commit` it stands still while the second one runs, for at most `holdMs`. */
  action: z.enum([
    'hold',
    'hold-inside',
    'hold-commit',
    'reset-before',
    'reset-after',
    'crash-after',
    'lose-answer',
    // Each of these belongs to one kind in src/web/races/kinds/table.ts.
    'repeat',
    'reverse',
    'early-job',
    'two-timers',
    'burst',
    'two-users',
    'late-row',
    'expire',
  ]),
  holdMs: milliseconds,
  /** Where it happens: at a statement or outside call of this shape, after so many earlier ones. */
  at: z.strictObject({ shape: z.string(), earlier: count }),
  /** With `hold-inside`, at which point inside that statement, from 1. */
  point: z.int().min(1).exactOptional(),
  /** With `late-row`, the statement is held before its own commit instead of before it runs. */
  stop: z.literal('committing').exactOptional(),
  /** The digest of a statement of the poller that gets a turn while the request is held, or that two instances share. */
  poller: z.string().exactOptional(),
  /** With `late-row`, the reads by which a client follows a column. */
  feed: z.strictObject({ column: z.string(), reads: z.array(move).min(1).max(2) }).exactOptional(),
  /** With `two-timers`, the two hosts. */
  instances: names.length(2).exactOptional(),
  /** With `expire`, the table or the pattern of keys. */
  expiring: z.string().exactOptional(),
  /** The services are restarted before the trial and before each run for comparison. */
  restarts: z.boolean().exactOptional(),
  /** A finding is tried again with a unique index, where one may cure it. Older plans lack this, and so keep their hashes. */
  testsCure: z.boolean().exactOptional(),
  /** What the search had learnt about the system (src/web/races/profile.ts). */
  lessons: z.strictObject({
    patientMs: milliseconds,
    recoveryMs: milliseconds,
    background: names,
    generated: names,
    arbitrary: names,
    restless: names,
    unsettled: names,
    logs: names,
    read: names,
    filters: names,
    bestEffort: names,
  }),
});
