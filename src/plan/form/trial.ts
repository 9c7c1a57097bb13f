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
  /** How long its work may go on after the answer. */
  waitMs: milliseconds,
});

/** A trial of the search for races: some requests in turn, and then two at once or one that is interrupted. */
export const trial = z.strictObject({
  before: z.array(move),
  requests: z.array(move).min(1).max(2),
  /** What happens to the first request. With `hold`, `hold-inside` and `hold-commit` it stands still while the second one runs, for at most `holdMs`. */
  action: z.enum(['hold', 'hold-inside', 'hold-commit', 'reset-before', 'reset-after', 'crash-after', 'lose-answer']),
  holdMs: milliseconds,
  /** Where it happens: at a statement or outside call of this shape, after so many earlier ones. */
  at: z.strictObject({ shape: z.string(), earlier: count }),
  /** With `hold-inside`, at which point inside that statement, from 1. */
  point: z.int().min(1).exactOptional(),
  /** What the search had learnt about the system (src/services/races/profile.ts). */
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
