/** The form of `readLevels`, in a config and in the header of a history. */
import { z } from 'zod';

/** A name with a digit could be taken for one of the workload's values. */
const NAME = /^[A-Za-z][A-Za-z_-]*$/;
const KEYS = 'expected an object such as { linearizable: true }, { staleMs: 2_000 } or {}';

const LEVEL = z
  .strictObject(
    {
      linearizable: z.boolean().exactOptional(),
      staleMs: z.int().min(1).max(3_600_000).exactOptional(),
      allow: z.array(z.literal('read goes back')).exactOptional(),
    },
    { error: ({ code }) => (code === 'invalid_type' ? KEYS : undefined) },
  )
  .refine(
    ({ linearizable, staleMs, allow = [] }) => !linearizable || (staleMs === undefined && allow.length === 0),
    'a linearizable level never lags, so remove its `staleMs` and `allow`',
  );

export const READ_LEVELS = z
  .record(z.string(), LEVEL)
  .refine(
    (levels) => Object.keys(levels).every((name) => NAME.test(name)),
    'the name of a level may have only letters, hyphens and underscores',
  );
