import fc from 'fast-check';
import type { FaultKindName } from '../faults/kind-table.ts';
import type { ParamValues, Values } from '../faults/recipe.ts';
import { type KindRecipe, paramValues, RECIPES } from '../faults/swarm-recipes.ts';
import type { FaultPlan, Target, Trigger } from '../plan/plan.ts';
import { MS, SECOND } from '../sim/time.ts';

/** Hosts are drawn up to these numbers and fitted to the plan's cluster afterwards. */
const REPLICAS_MIN = 3;
const REPLICAS_MAX = 5;
const HOSTS_MAX = 21;
const AT_US = { min: 2_500 * MS, max: 34_500 * MS };

type Params = FaultPlan['params'];

/** Records as JSON gives them, never without a prototype. */
export function plain<T extends object>(fields: { [Name in keyof T]: fc.Arbitrary<T[Name]> }): fc.Arbitrary<T> {
  return fc.record<T>(fields, { noNullPrototype: true });
}

/** Marks that ordinary load reaches, and how often a run reaches them for certain. */
const SURE: readonly (readonly [string, number])[] = [
  ['prepare-quorum', 120],
  ['ack', 120],
  ['checkpoint-durable', 6],
  ['write:journal-prepares', 300],
  ['write:journal-headers', 300],
  ['write:superblock', 24],
  ['write:checkpoint', 4],
];

/** Marks that only trouble reaches: moments inside view changes, recoveries, repairs and transfers. */
const TROUBLE: readonly (readonly [string, number])[] = [
  ['view-change-proposed', 4],
  ['view-change-started', 4],
  ['view-change-log-chosen', 2],
  ['view-started', 2],
  ['view-joined', 3],
  ['log-truncated', 1],
  ['client-retried', 5],
  ['repair-asked', 8],
  ['recovery-complete', 8],
  ['nonce-protocol-started', 1],
  ['nonce-protocol-answered', 1],
  ['vote-regained', 1],
  ['state-transfer-asked', 1],
  ['state-transfer-installed', 1],
  ['restarted-primary-yields', 1],
  ['view-change-resumed', 1],
  ['faulty-slot-found', 2],
  ['torn-append-found', 1],
  ['fault:process.crash', 2],
  ['fault:host.power-loss', 1],
];

/**
 * What is drawn, and what else a plan may hold that is to be shrunk. The latter needs a weight, or it does not count when
 * a value is looked at without its context; fitting makes the best of it when it is drawn all the same.
 */
export function drawnFrom<T>(drawn: fc.Arbitrary<T>, alsoHeld: fc.Arbitrary<T>): fc.Arbitrary<T> {
  return fc.oneof({ weight: 1_000_000, arbitrary: drawn }, { weight: 1, arbitrary: alsoHeld });
}

const delayUs = fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 30 * MS }));
const host = fc.oneof({ weight: 4, arbitrary: fc.constant(-1) }, { weight: 1, arbitrary: fc.nat(REPLICAS_MAX - 1) });

function moment([mark, nthMax]: readonly [string, number]): fc.Arbitrary<Trigger> {
  return plain({
    kind: fc.constant('on' as const),
    mark: fc.constant(mark),
    nth: fc.integer({ min: 1, max: nthMax }),
    host,
    delayUs,
  });
}

const time: fc.Arbitrary<Trigger> = plain({ kind: fc.constant('at' as const), atUs: fc.integer(AT_US) });
const DOWN_KINDS = ['process.crash', 'host.power-loss', 'host.down', 'disk.file-lost'];
/** What fitting, and what stands one fault after another, can make of a trigger. */
const anyTrigger: fc.Arbitrary<Trigger> = fc.oneof(
  plain({ kind: fc.constant('at' as const), atUs: fc.nat(60 * SECOND) }),
  plain({
    kind: fc.constant('on' as const),
    mark: fc.constantFrom(...[...SURE, ...TROUBLE].map(([mark]) => mark), ...DOWN_KINDS.map((kind) => `fault:${kind}`)),
    nth: fc.integer({ min: 1, max: 300 }),
    host,
    delayUs: fc.nat(10 * SECOND),
  }),
);
/** A moment at which a fault may strike; ordinary load brings half of them. */
export const anyMoment: fc.Arbitrary<Trigger> = fc.oneof(
  fc.oneof(...SURE.map(moment)),
  fc.oneof(...TROUBLE.map(moment)),
);
const trigger: fc.Arbitrary<Trigger> = drawnFrom(
  fc.oneof(
    { weight: 6, arbitrary: time },
    { weight: 3, arbitrary: fc.oneof(...SURE.map(moment)) },
    { weight: 1, arbitrary: fc.oneof(...TROUBLE.map(moment)) },
  ),
  anyTrigger,
);

const oneReplica: fc.Arbitrary<Target> = plain({
  kind: fc.constant('hosts' as const),
  hosts: fc.array(fc.nat(REPLICAS_MAX - 1), { minLength: 1, maxLength: 1 }),
});
const role = (name: 'primary' | 'backup' | 'all-replicas'): fc.Arbitrary<Target> =>
  plain({ kind: fc.constant('role' as const), role: fc.constant(name), index: fc.nat(REPLICAS_MAX - 2) });
const anyReplica: fc.Arbitrary<Target> = fc.oneof(
  { weight: 4, arbitrary: oneReplica },
  { weight: 3, arbitrary: role('primary') },
  { weight: 2, arbitrary: role('backup') },
);
/** All replicas, or several. */
const manyReplicas: fc.Arbitrary<Target> = fc.oneof(
  role('all-replicas'),
  plain({
    kind: fc.constant('hosts' as const),
    hosts: fc.uniqueArray(fc.nat(REPLICAS_MAX - 1), { minLength: 2, maxLength: 4, size: 'max' }),
  }),
);
const client: fc.Arbitrary<Target> = plain({
  kind: fc.constant('hosts' as const),
  // The first three or five hosts are replicas; fitting folds these into the clients.
  hosts: fc.array(fc.integer({ min: REPLICAS_MIN, max: HOSTS_MAX - 1 }), { minLength: 1, maxLength: 1 }),
});
const oneOrAll: fc.Arbitrary<Target> = fc.oneof(
  { weight: 3, arbitrary: anyReplica },
  { weight: 1, arbitrary: role('all-replicas') },
);

const durationUs = fc.oneof(
  { weight: 2, arbitrary: fc.integer({ min: 50 * MS, max: 500 * MS }) },
  { weight: 2, arbitrary: fc.integer({ min: 500 * MS, max: 2 * SECOND }) },
  { weight: 1, arbitrary: fc.integer({ min: 2 * SECOND, max: 8 * SECOND }) },
);

function anyOf(values: Values): fc.Arbitrary<number | string> {
  if (typeof values !== 'object') return fc.constant(values);
  return 'min' in values ? fc.integer(values) : fc.oneof(...values.map(anyOf));
}

function paramsOf(recipe: KindRecipe): fc.Arbitrary<Params> {
  const withGroup = (group: ParamValues): fc.Arbitrary<Params> =>
    plain(Object.fromEntries(paramValues(recipe, group).map(([name, values]) => [name, anyOf(values)])));
  return fc.oneof(...(recipe.oneOf ?? [{}]).map(withGroup));
}

const TARGETS = {
  any: drawnFrom(anyReplica, manyReplicas),
  'some-minority': anyReplica,
  'one-by-number': oneReplica,
  'one-or-all': oneOrAll,
  clocks: oneReplica,
  clients: client,
};

const isPlain = ({ companion, sure }: KindRecipe): boolean => companion === undefined && sure !== false;
/** Faults that take effect whenever they strike, and those that show only when the process reads its disk again. */
const PLAIN = RECIPES.filter(isPlain);
const HIDDEN = RECIPES.filter((recipe) => !isPlain(recipe));

/** Kinds that a drawn plan can hold, for switching a subset of them off. */
export const DRAWN_KINDS: readonly FaultKindName[] = [...new Set(RECIPES.map(({ kind }) => kind))];

const CERTAIN_KINDS: readonly string[] = PLAIN.map(({ kind }) => kind);

/** Whether a fault takes effect in nearly every run: its moment comes, and it needs nothing else. */
export function isCertain({ kind, trigger }: FaultPlan): boolean {
  if (!CERTAIN_KINDS.includes(kind)) return false;
  if (trigger.kind === 'at') return true;
  return trigger.host < 0 && SURE.some(([mark]) => mark === trigger.mark);
}

/** A label is a number and the kind: the number is what is drawn. */
function labelled(kind: FaultKindName): fc.Arbitrary<string> {
  return fc.nat(999).map(
    (number) => `${number}-${kind}`,
    (label) => {
      const [digits, ...rest] = `${label}`.split('-');
      if (rest.join('-') !== kind) throw new Error(`${label} is no label of a drawn ${kind}`);
      return Number(digits);
    },
  );
}

function faultOf(recipe: KindRecipe, when: fc.Arbitrary<Trigger> = trigger): fc.Arbitrary<FaultPlan> {
  const { kind } = recipe;
  return plain({
    label: labelled(kind),
    kind: fc.constant(kind),
    trigger: when,
    target: TARGETS[recipe.victims ?? 'any'],
    durationUs: drawnFrom(
      recipe.durationUs === undefined ? durationUs : (anyOf(recipe.durationUs) as fc.Arbitrary<number>),
      fc.nat(10 * SECOND),
    ),
    params: paramsOf(recipe),
  });
}

const weighted = (table: readonly KindRecipe[]): fc.Arbitrary<FaultPlan> =>
  fc.oneof(...table.map((drawn) => ({ weight: drawn.weight, arbitrary: faultOf(drawn) })));

/** One fault that takes effect whenever it strikes. */
export const plainFault: fc.Arbitrary<FaultPlan> = weighted(PLAIN);
/** One fault that strikes at a time and takes effect. */
export const timedFault: fc.Arbitrary<FaultPlan> = fc.oneof(
  ...PLAIN.map((drawn) => ({ weight: drawn.weight, arbitrary: faultOf(drawn, time) })),
);
/** One fault that only a later restart reveals. */
export const hiddenFault: fc.Arbitrary<FaultPlan> = weighted(HIDDEN);
/** Any one fault. */
export const anyFault: fc.Arbitrary<FaultPlan> = fc.oneof(
  { weight: 4, arbitrary: plainFault },
  { weight: 1, arbitrary: hiddenFault },
);
/** A fault that takes a replica out, so that it has to come back. */
export const downFault: fc.Arbitrary<FaultPlan> = weighted(PLAIN.filter(({ kind }) => DOWN_KINDS.includes(kind)));
/** Power fails at all replicas, or at several, at one instant. */
export const powerCut: fc.Arbitrary<FaultPlan> = plain({
  label: labelled('host.power-loss'),
  kind: fc.constant('host.power-loss'),
  trigger,
  target: manyReplicas,
  durationUs: fc.constant(0),
  params: fc.oneof(...PLAIN.filter(({ kind }) => kind === 'host.power-loss').map(paramsOf)),
});
