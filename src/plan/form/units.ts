import { z } from 'zod';

export const count = z.int().min(0);
/** Ten years at most: sums and multiples of a plan's times must stay exact. */
export const us = z
  .int()
  .min(0)
  .max(3_650 * 86_400_000_000)
  .describe('microseconds');
export const fraction = z.int().min(0).max(65536);
export const bytes = z.int().min(1);
