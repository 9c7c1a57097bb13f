import { z } from 'zod';

const lines = z.array(z.string());
const standing = z.object({ name: z.string(), isUp: z.boolean(), reported: z.string().optional() });
const step = z.object({
  atUs: z.number(),
  actor: z.string(),
  text: z.string(),
  details: lines,
  states: z.array(standing).optional(),
});
const briefStep = step.omit({ details: true, states: true }).extend({
  source: z.string().optional(),
  mark: z.string().optional(),
  stack: lines.optional(),
  plannedAs: z.string().optional(),
  isWhole: z.boolean().optional(),
});
const entry = z.object({ term: z.number().nullable(), isCommitted: z.boolean(), isUnsynced: z.boolean() });
const logRow = z.object({ node: z.string(), entries: z.array(entry.nullable()), words: z.string() });
const brief = z.object({
  symptom: z.string(),
  facts: lines,
  steps: z.array(briefStep),
  otherFaults: z.number(),
  faults: lines.optional(),
  logs: z.object({ index: z.number(), from: z.number(), rows: z.array(logRow).min(1) }).optional(),
});
const tested = z.object({ faults: z.array(z.unknown()) });

const stepName = z.object({
  entered: z.array(z.string()),
  alsoEntered: z.array(z.string()),
  sentIn: z.string().optional(),
  diskError: z.boolean(),
});

/** The parts of a bundle's account on which a report relies. */
export const accountForm = z.object({
  explanation: z.object({
    headline: z.string(),
    steps: z.array(step),
    notes: lines,
    brief: brief.optional(),
    cause: z.record(z.string(), z.union([z.string(), z.boolean(), stepName])).optional(),
    firstWrong: z.looseObject({ kind: z.string(), node: z.string(), atUs: z.number() }).optional(),
    tested: tested.optional(),
  }),
  signature: z.string(),
  isExpected: z.boolean(),
  virtualUs: z.number(),
  listings: z.array(z.object({ title: z.string(), lines })).optional(),
  launchDigests: z.record(z.string(), z.string()).optional(),
});
