/** The keys of a definition that are about a replicated system. */

import { z } from 'zod';
import { ALLOWANCES } from '../../engine/histories/workloads/allowances.ts';
import { ISOLATION_LEVELS } from '../../engine/histories/workloads/transactions.ts';
import { formBy, STATE_IN_MEMORY } from './memory-form.ts';
import { READ_LEVELS } from './read-level-form.ts';

const callable = z.custom((value) => typeof value === 'function', 'expected a function');
const span = z.int().min(1).max(3_600_000).optional();
const flag = z.boolean().optional();

function workloadForm(adapter: z.ZodType): z.ZodType {
  const common = {
    adapter,
    clients: z.int().min(1).max(32).optional(),
    inFlight: z.int().min(1).max(256).optional(),
    inFlightMax: z.int().min(1).max(256).optional(),
    everyMs: span,
    timeoutMs: span,
    allow: z.array(z.enum(ALLOWANCES)).optional(),
    dump: flag,
    fill: flag,
    burstMax: z.int().min(0).max(1_000_000).optional(),
    valueBytesMax: z.int().min(1).max(1_048_576).optional(),
  };
  const withLevels = { ...common, readLevels: READ_LEVELS.optional() };
  return z.discriminatedUnion('kind', [
    z.strictObject({
      ...withLevels,
      kind: z.enum(['key-value', 'register']),
      cas: flag,
      delete: flag,
      revisions: flag,
      watch: flag,
      leaseMs: span,
    }),
    z.strictObject({
      ...withLevels,
      kind: z.literal('log'),
      partitions: z.int().min(1).max(64).optional(),
      commit: flag,
      trim: flag,
      linearizable: flag,
      watch: flag,
    }),
    z.strictObject({ ...withLevels, kind: z.literal('set'), linearizable: flag }),
    z.strictObject({ ...common, kind: z.literal('lock'), leaseMs: span, renew: flag }),
    z.strictObject({ ...common, kind: z.literal('transactions'), isolation: z.enum(ISOLATION_LEVELS) }),
    z.strictObject({
      ...common,
      kind: z.literal('queue'),
      redeliveryMs: span.unwrap(),
      exclusive: flag,
      ordered: flag,
    }),
    z.strictObject({ ...common, kind: z.literal('own'), lateMs: span }).omit({ valueBytesMax: true }),
  ]);
}

/** Unlike a union, this reports what is wrong inside the object. */
const orLiteral = (literals: readonly unknown[], form: z.ZodType): z.ZodType =>
  z.preprocess((value) => (literals.includes(value) ? undefined : value), form.optional());

const REPORTED_STATE = orLiteral(
  ['exposed', 'adapter', 'hook'],
  z
    .strictObject(
      {
        port: z.int().min(1).max(65_535),
        path: z.string().startsWith('/').optional(),
        body: z.string().optional(),
        everyMs: span,
        read: callable,
      },
      {
        error: ({ code }) =>
          code === 'invalid_type'
            ? "expected { port, path, read }, { memory }, 'adapter', 'hook' or 'exposed'"
            : undefined,
      },
    )
    .refine(({ path, body }) => path !== undefined || body !== undefined, 'expected a `path`, or a `body` to send'),
);

export const STATE_OF_PROGRAMS = formBy((state) => ('memory' in Object(state) ? STATE_IN_MEMORY : REPORTED_STATE));

export function clusterKeys(adapter: z.ZodType, state: z.ZodType): z.ZodRawShape {
  const property = z.strictObject({ when: z.enum(['always', 'eventually', 'sometimes']), holds: callable });
  return {
    workload: workloadForm(adapter),
    state,
    consensus: z.enum(['raft', 'other']),
    properties: z.record(z.string(), orLiteral([false], property)),
    nodes: z.array(z.string()).min(1),
    passive: z.array(z.string()),
    learners: z.array(z.string()),
    spares: z.array(z.string()),
    groups: z.record(z.string(), z.strictObject({ nodes: z.array(z.string()).min(1), quorum: flag, clients: flag })),
    wipeBeforeAdd: z.boolean(),
    rejoin: z.strictObject({
      steps: z.array(z.string().regex(/^[\w-]+$/, 'expected `start`, or the name of an action such as `add`')),
      args: z.array(z.string()).optional(),
      env: z.record(z.string(), z.string()).optional(),
    }),
    writesNeedQuorum: z.boolean(),
    damage: z.strictObject({ nodes: z.int().min(1), files: z.instanceof(RegExp), repairs: z.boolean() }).partial(),
    healQuorum: z.boolean(),
    promises: z
      .strictObject({
        stableLeader: z.boolean(),
        idleCatchUp: z.boolean(),
        outageMs: orLiteral([false], z.int().min(1)),
        catchUpMs: orLiteral([false], z.int().min(1)),
        partialOutageMs: z.int().min(1),
        nodeOutageMs: z.int().min(1),
        slowdownMax: orLiteral([false], z.number().min(2)),
      })
      .partial(),
    finalRestart: z.boolean(),
  };
}
