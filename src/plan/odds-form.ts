import { z } from 'zod';

const point = z.object({ atUs: z.int().min(-1), runs: z.int().min(1), failures: z.int().min(0) });

/** The file that `firedrill why` leaves beside a bundle. */
export const oddsForm = z.object({
  version: z.literal(1),
  traceHash: z.string(),
  odds: z.object({
    points: z.array(point),
    jumps: z.array(z.object({ from: point, to: point, what: z.string() })),
    summary: z.string(),
    isClear: z.boolean(),
    untilUs: z.int(),
    noReturn: z.object({ fromUs: z.int(), toUs: z.int(), runs: z.int() }).optional(),
  }),
});
