import { z } from 'zod';
import { isPattern } from '../../plan/pattern.ts';
import { PATTERNS, type Range, readValue, readWords, type Unit, unitOfName, type Words, WRITTEN } from './units.ts';

/** Text of a unit, read into base units; `what` is said in the JSON Schema. */
function measured(unit: Unit, pattern: RegExp, what: string) {
  return z
    .string({ error: `is not ${WRITTEN[unit]}` })
    .regex(pattern, `is not ${WRITTEN[unit]}`)
    .describe(what)
    .transform((text, ctx): Range => {
      const value = readValue(text, unit);
      if (value !== null) return value;
      ctx.addIssue({
        code: 'custom',
        message: `is not ${WRITTEN[unit]} of whole base units, or its range runs backwards`,
      });
      return z.NEVER;
    });
}

const fixed = ({ min }: Range): number => min;

/** Microseconds. */
export const duration = measured('duration', PATTERNS.duration, WRITTEN.duration).transform(fixed);
/** Microseconds, or a range of them that is drawn per seed. */
export const durationOrRange = measured(
  'duration',
  PATTERNS.durationOrRange,
  `${WRITTEN.duration}; a range from which the seed chooses is written {5..10 s}`,
);
export const size = measured('size', PATTERNS.size, WRITTEN.size).transform(fixed);
/** Parts of 65536. */
export const share = measured('share', PATTERNS.share, WRITTEN.share).transform(fixed);

export type ParamValue = Range | Words | string;

/**
 * Parameters of a fault. The unit stands last in a name and says how its value is written (`delayUs: 150ms`,
 * `sizeBytes: 4KiB`, `lossPer65536: 5%`); a bare number is in base units; `{1..8}` and `{50..150 ms}` are drawn per seed;
 * any other text is a word of a closed set, `{expired | wrong-ca}` one of several that is drawn per seed.
 */
export const params = z
  .record(
    z.string().regex(/^([a-z][A-Za-z0-9]*|chosen\.\w+)$/, 'is not a name of a parameter: write it as lossPer65536'),
    z.union([z.number(), z.string()], { error: 'is neither a number nor text' }),
  )
  .describe('parameters of the fault; the unit stands last in a name: delayUs: 150ms')
  .transform((record, ctx): Readonly<Record<string, ParamValue>> => {
    const read = Object.entries(record).map(([name, value]): [string, ParamValue] => {
      // One of a definition's `settings` goes to its programs as text.
      if (name.startsWith('chosen.')) return [name, String(value)];
      const unit = unitOfName(name);
      if (typeof value === 'number') return [name, { min: value, max: value }];
      // A tag such as "2.0" is no number.
      if (name === 'release' && !value.startsWith('{')) return [name, value];
      const range = readValue(value, unit);
      if (range !== null) return [name, range];
      if (unit === 'number' && !value.startsWith('{')) return [name, value];
      const words = unit === 'number' ? readWords(value) : null;
      if (words !== null) return [name, words];
      ctx.addIssue({
        code: 'custom',
        path: [name],
        message: `is not ${WRITTEN[unit]}, nor a range of them such as {1..8}${unit === 'number' ? ', nor words such as {one | other}' : ''}`,
      });
      return [name, value];
    });
    return Object.fromEntries(read);
  });

/** A JavaScript regular expression. */
export const pattern = z.string().refine(isPattern, { error: 'is not a regular expression' });

const ROLES = ['primary', 'backup', 'any-replica', 'all-replicas', 'in-line', 'reacher', 'majority', 'half'] as const;

const NO_TARGET =
  'is neither a role (primary, backup, backup 1, any-replica, all-replicas, in-line 1, reacher, majority) nor a list of host numbers such as [0, 2], or of names such as [n1, n3]';

export type TargetValue =
  | { readonly kind: 'group'; readonly groups: readonly string[]; readonly which: 'all' | 'any' }
  | { readonly kind: 'hosts'; readonly hosts: readonly number[] }
  | { readonly kind: 'role'; readonly role: (typeof ROLES)[number]; readonly index: number };

/** `primary`, `backup`, `backup 1`, `any-replica`, `all-replicas`, host numbers (replicas first, then clients), or names. */
export const target = z
  .union(
    [
      z
        .string()
        .regex(
          /^(primary|any-replica|all-replicas|reacher|(backup|in-line|majority|half)( \d)?|(all|any) [a-z][a-z0-9.-]*)$/,
          NO_TARGET,
        ),
      z.array(z.int().min(0)).min(1).max(64),
      z.array(z.string().min(1)).min(1).max(64),
    ],
    { error: NO_TARGET },
  )
  .describe(
    'primary, backup, backup 1, any-replica, all-replicas, in-line 1, reacher, majority, half, a group (all standby, any client), host numbers such as [0, 2], or names such as [n1, n3]',
  )
  .transform((value): TargetValue => {
    if (typeof value !== 'string') {
      if (value.every((each) => typeof each === 'number')) return { kind: 'hosts', hosts: value };
      return { kind: 'group', groups: value, which: 'all' };
    }
    const [role, index] = value.split(' ');
    if (role === 'all' || role === 'any') return { kind: 'group', groups: [index ?? ''], which: role };
    return { kind: 'role', role: ROLES.find((each) => each === role) ?? 'any-replica', index: Number(index ?? 0) };
  });
