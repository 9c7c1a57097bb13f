/** The form of `state: { memory }`. */
import { z } from 'zod';
import { NODE_ROLES } from './cluster.ts';

/** Chooses a form by the value. Unlike a union, this reports what is wrong inside the value. */
export const formBy = (choose: (value: unknown) => z.ZodType): z.ZodType =>
  z.unknown().superRefine((value, context) => {
    for (const issue of choose(value).safeParse(value).error?.issues ?? []) context.addIssue({ ...issue });
  });

const PATH = String.raw`[\p{L}_](?:[\p{L}\w.:/-]|\[\d+\])*`;
const sum = z
  .string()
  .regex(
    new RegExp(`^${PATH}( [+-] (${PATH}|\\d+))*$`, 'u'),
    "expected a path such as 'node.log.commit', with dots also for pointers, or a sum such as 'first + count - 1'",
  );
const largest = formBy((value) => (Array.isArray(value) ? z.array(sum).min(1) : sum));
const role = z.enum(NODE_ROLES).nullable();

const VARIABLES = z
  .strictObject({
    of: z.string().min(1),
    until: z.string().min(1),
    role: sum,
    roles: formBy((value) => (Array.isArray(value) ? z.array(role) : z.record(z.string().regex(/^-?\d+$/), role))),
    term: largest,
    ballot: z.strictObject({ number: sum, node: sum }),
    vote: sum,
    noVote: z.int(),
    commit_number: largest,
    op_number: largest,
    digest: sum,
    applied_number: largest,
    synced_number: largest,
    extra: z.record(z.string(), largest),
    updateMsMax: z.int().min(0).max(60_000),
  })
  .partial()
  .refine(
    (each) => each.role ?? each.term ?? each.ballot ?? each.commit_number ?? each.op_number,
    'expected `role`, `term`, `ballot`, `commit_number` or `op_number`',
  )
  .refine((each) => (each.role === undefined) === (each.roles === undefined), '`role` and `roles` need each other')
  .refine(({ ballot, term }) => ballot === undefined || term === undefined, '`ballot` takes the place of `term`')
  .refine(({ vote, term }) => vote === undefined || term !== undefined, '`vote` needs `term`')
  .refine(
    (each) => each.digest === undefined || (each.applied_number ?? each.commit_number),
    '`digest` needs `commit_number` or `applied_number`',
  );

export const STATE_IN_MEMORY = z.strictObject({
  memory: formBy((value) => (typeof value === 'string' ? z.enum(['hashicorp/raft', 'etcd/raft']) : VARIABLES)),
  read: z.custom((value) => typeof value === 'function', 'expected a function').optional(),
});
