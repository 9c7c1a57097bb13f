import { z } from 'zod';
import type { Explanation } from './explanation.ts';
import type { ReportListing } from './model.ts';

/** What a bundle keeps of its failure, so that it can be read without a run. */
export interface Account {
  readonly explanation: Explanation;
  readonly signature: string;
  readonly isExpected: boolean;
  readonly virtualUs: number;
  /** Only of a user's programs: the parts of a bug report, and the last lines that each node has printed. */
  readonly listings?: readonly ReportListing[];
  readonly output?: Readonly<Record<string, readonly string[]>>;
}

const lines = z.array(z.string());
const step = z.object({ atUs: z.number(), actor: z.string(), text: z.string(), details: lines });
const form = z.object({
  explanation: z.object({ headline: z.string(), steps: z.array(step), notes: lines }),
  signature: z.string(),
  isExpected: z.boolean(),
  virtualUs: z.number(),
  listings: z.array(z.object({ title: z.string(), lines })).optional(),
});

export const isAccount = (value: unknown): value is Account => form.safeParse(value).success;
