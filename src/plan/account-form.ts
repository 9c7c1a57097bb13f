import { z } from 'zod';

const lines = z.array(z.string());
const step = z.object({ atUs: z.number(), actor: z.string(), text: z.string(), details: lines });
const tested = z.object({ faults: z.array(z.unknown()) });

/** The parts of a bundle's account on which a report relies. */
export const accountForm = z.object({
  explanation: z.object({ headline: z.string(), steps: z.array(step), notes: lines, tested: tested.optional() }),
  signature: z.string(),
  isExpected: z.boolean(),
  virtualUs: z.number(),
  listings: z.array(z.object({ title: z.string(), lines })).optional(),
});
