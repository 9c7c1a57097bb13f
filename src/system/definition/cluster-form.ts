/** The keys of a definition that are about a replicated system. */

import { z } from 'zod';
import { ALLOWANCES } from '../../engine/histories/workloads/allowances.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { ISOLATION_LEVELS } from '../../engine/histories/workloads/transactions.ts';
import { READY } from './cluster.ts';
import { resolved } from './defaults.ts';
import type { Definition } from './definition.ts';
import { ACTION, ADD, actionFaultsOf, nodeHostsOf, REMOVE, workloadHostsOf } from './hosts.ts';
import { formBy, STATE_IN_MEMORY } from './memory-form.ts';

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
  return z.discriminatedUnion('kind', [
    z.strictObject({
      ...common,
      kind: z.enum(['key-value', 'register']),
      cas: flag,
      delete: flag,
      revisions: flag,
      watch: flag,
      leaseMs: span,
    }),
    z.strictObject({
      ...common,
      kind: z.literal('log'),
      partitions: z.int().min(1).max(64).optional(),
      commit: flag,
      trim: flag,
      linearizable: flag,
      watch: flag,
    }),
    z.strictObject({ ...common, kind: z.literal('set'), linearizable: flag }),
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
    writesNeedQuorum: z.boolean(),
    damage: z.strictObject({ nodes: z.int().min(1), files: z.instanceof(RegExp), repairs: z.boolean() }).partial(),
    healQuorum: z.boolean(),
    promises: z
      .strictObject({
        stableLeader: z.boolean(),
        idleCatchUp: z.boolean(),
        outageMs: z.int().min(1),
        partialOutageMs: z.int().min(1),
        nodeOutageMs: z.int().min(1),
        slowdownMax: z.number().min(2),
      })
      .partial(),
    finalRestart: z.boolean(),
  };
}

/** The form of what those keys ask of each other. It is for the definition as the user gave it, once each key is valid. */
export function clusterRules(isOfPrograms: boolean): z.ZodType {
  return z.custom<Definition<unknown>>().superRefine((definition, context) => {
    for (const mistake of mistakesOf(definition, isOfPrograms)) context.addIssue(mistake);
  });
}

function* mistakesOfMembers(definition: Definition<unknown>): Generator<string> {
  const { services, nodes, groups, passive, learners = [], spares = [] } = definition;
  const lists = Object.entries({ nodes, passive });
  for (const [name, group] of Object.entries(groups ?? {})) lists.push([`groups.${name}.nodes`, group.nodes]);
  for (const [key, names = []] of lists)
    for (const name of names) if (!Object.hasOwn(services, name)) yield `${key}: ${name} is not a service`;
  const all = nodeHostsOf(definition).map((host) => Object.keys(services)[host]!);
  for (const [key, names] of Object.entries({ learners, spares }))
    for (const name of names) if (!all.includes(name)) yield `${key}: ${name} is none of the nodes: ${all.join(', ')}`;
  const holders = Object.values(groups ?? {}).filter(({ quorum }) => quorum);
  const candidates = holders[0]?.nodes ?? all;
  if (candidates.length > 0 && candidates.every((name) => learners.includes(name) || spares.includes(name)))
    yield 'learners and spares: at least one node must be a voter';
  if (groups === undefined) return;
  if (nodes !== undefined) yield 'groups takes the place of `nodes`, so leave one of them out';
  if (holders.length !== 1) yield 'groups: exactly one group must have `quorum: true`';
  if (Object.values(groups).every(({ clients }) => clients === false))
    yield 'groups: at least one group must serve clients';
}

/** A promise that no run could break would look as if it had been checked. */
function* mistakesOfPromises(definition: Definition<unknown>): Generator<string> {
  const { promises, workload, state, properties, faultMsMax, faults, groups } = resolved(definition);
  if (promises === undefined) return;
  if (workload === undefined || nodeHostsOf(definition).length < 3)
    yield 'promises needs a `workload` and at least three nodes';
  if (promises.stableLeader && state === undefined) yield 'promises: stableLeader needs `state`';
  if (promises.idleCatchUp && (state === undefined || properties?.[READY.converge] === false))
    yield `promises: idleCatchUp needs \`state\` and the property "${READY.converge}"`;
  for (const key of ['slowdownMax', 'partialOutageMs', 'nodeOutageMs'] as const)
    if (promises[key] !== undefined && workload !== undefined && !kindOf(workload).hasData)
      yield `promises: ${key} cannot be checked with the workload ${workload.kind}`;
  for (const key of ['outageMs', 'partialOutageMs', 'nodeOutageMs'] as const)
    if ((promises[key] ?? 0) >= faultMsMax) yield `promises: ${key} must be below faultMsMax, which is ${faultMsMax}`;
  if (promises.partialOutageMs !== undefined && (groups !== undefined || !faults.includes('net.partition')))
    yield 'promises: partialOutageMs needs the fault net.partition, and cannot be checked with `groups`';
  if (promises.nodeOutageMs !== undefined && (workload?.burstMax === 0 || !faults.includes('net.partition')))
    yield 'promises: nodeOutageMs needs the fault net.partition, and a burstMax above 0';
  if (promises.outageMs === undefined) return;
  if (workload !== undefined && kindOf(workload).mayRefuse)
    yield `promises: outageMs cannot be checked with the workload ${workload.kind}`;
}

function* mistakesOf(definition: Definition<unknown>, isOfPrograms: boolean): Generator<string> {
  const { services, clients = {}, workload, state, strikes = [], properties = {}, healQuorum } = definition;
  const ready: readonly string[] = Object.values(READY);
  yield* mistakesOfMembers(definition);
  yield* mistakesOfPromises(definition);
  for (const [name, property] of Object.entries(properties)) {
    if (property === false && !ready.includes(name)) yield `properties: ${name} is none of: ${ready.join(', ')}`;
    if (isOfPrograms && state === undefined) yield `properties: ${name} needs \`state\``;
  }
  if (definition.consensus !== undefined && state === undefined) yield 'consensus needs `state`';
  for (const { host, after } of strikes) {
    const needsLeader = /^(leader|follower)$/.test(host) && !Object.hasOwn({ ...services, ...clients }, host);
    if (state === undefined && (needsLeader || after === 'election'))
      yield `strikes: ${needsLeader ? host : after} needs \`state\``;
    if (workload === undefined && after === 'acknowledgement') yield `strikes: ${after} needs a \`workload\``;
  }
  if (healQuorum && nodeHostsOf(definition).length < 3) yield 'healQuorum needs at least three nodes';
  if (definition.wipeBeforeAdd && ![ADD, REMOVE].every((name) => actionFaultsOf(definition).includes(ACTION + name)))
    yield 'wipeBeforeAdd needs the faults action.remove and action.add';
  if (workload === undefined) {
    if (state === 'adapter') yield "state: 'adapter' needs a `workload`";
    for (const name of [...actionFaultsOf(definition), ...(healQuorum ? ['healQuorum'] : [])])
      yield `${name} needs a \`workload\``;
    return;
  }
  const { watch, revisions, renew, leaseMs } = Object(workload);
  if (watch && !kindOf(workload).hasOffsets && !revisions) yield 'workload: watch needs `revisions: true`';
  if (kindOf(workload).hasModel && (!isOfPrograms || 'image' in Object(workload.adapter)))
    yield 'workload: the kind own also runs its adapter outside the simulation, so that must be a command or a file of JavaScript';
  const { inFlight, inFlightMax } = workload;
  if ((inFlight ?? inFlightMax) !== undefined && !isOfPrograms)
    yield 'workload: a protocol has no inFlight; use `clients`';
  if (inFlightMax !== undefined && inFlightMax < (inFlight ?? 1))
    yield 'workload: inFlightMax must be at least inFlight';
  if (renew && leaseMs === undefined) yield 'workload: renew needs `leaseMs`';
  for (const name of workloadHostsOf(definition))
    if (Object.hasOwn({ ...services, ...clients, ...definition.auditors }, name))
      yield `the host name ${name} belongs to the workload`;
  for (const key of ['journeys', 'shareBoots'])
    if (Reflect.get(definition, key)) yield `${key} cannot be combined with a \`workload\``;
  if (Reflect.get(definition, 'episodes') > 1 && strikes.length > 0)
    yield 'a `workload` with `strikes` has only one episode; remove `episodes`';
}
