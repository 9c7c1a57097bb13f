import { z } from 'zod';
import { presentMark } from '../older-files/names.ts';
import { count, us } from './units.ts';

const onState = z.strictObject({
  kind: z.literal('on'),
  /** A mark of `Host.reached`, or an operator mark `operator:<step id>`, or `ack` (n-th acknowledged operation). */
  mark: z.string().min(1).overwrite(presentMark),
  /** Counted from 1 over all hosts, or over `host` when it is given (-1: any). */
  nth: z.int().min(1),
  host: z.int().min(-1),
  delayUs: us,
  /** Label of a fault: the mark counts only once that one has taken effect. */
  after: z.string().min(1).exactOptional(),
});

/** When a fault strikes: at a time, or a delay after the n-th time that a mark was reached (R17: by state). */
const trigger = z.discriminatedUnion('kind', [z.strictObject({ kind: z.literal('at'), atUs: us }), onState]);

/** Whom a fault strikes. Roles are resolved at the moment of the strike. */
const target = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('hosts'), hosts: z.array(count) }),
  z.strictObject({
    kind: z.literal('role'),
    role: z.enum([
      'primary',
      'backup',
      'any-replica',
      'all-replicas',
      'in-line',
      'in-turn',
      'reacher',
      'majority',
      'half',
    ]),
    index: count,
  }),
]);

/** Why a plan has a fault. One without a purpose simply tests the system. */
const purpose = z.enum([
  /** It only sets the scene: that it fired proves nothing (R17). */
  'setting',
  /** It stays on a minority of the nodes while the others must serve. */
  'lasting',
  /** A system may never make the call that it waits for, so a scenario can be conclusive without it. */
  'optional',
  /** It goes beyond the fault budget (R1). */
  'unmasked',
  /** The config lists it under `strikes`. */
  'scheduled',
  /** The seed has chosen its moment at random, so a planner may move it. */
  'random',
  /** The clients stand still until just before something expires. */
  'wait',
  /** A round has injected it, so it is in no plan. */
  'inner',
]);

/** One fault of a plan. Its label is its identity: keys of its decisions, ledger entries and reports name it. */
export const fault = z.strictObject({
  label: z.string().min(1),
  /** One of the kinds that `src/faults` knows; unknown kinds are refused when a plan is read. */
  kind: z.string().min(1),
  purpose: purpose.exactOptional(),
  /** The label of the round that has injected it, or that has chosen the message which it hits. */
  round: z.string().min(1).exactOptional(),
  trigger,
  target,
  /** 0 for a fault that is an instant. */
  durationUs: us,
  /** State that ends it, counted from its first effect on; `durationUs` ends it, too, if that comes first. */
  endsOn: onState.exactOptional(),
  /** Numbers with their unit in the name, or strings of a closed set, as the kind defines. */
  params: z.record(z.string(), z.union([z.number(), z.string()])),
});

/**
 * An unfair scheduler for the fault phase (PCT): hosts have ranks, 0 served first, and messages from or to a host come
 * later the lower it ranks. `changes` say after how many events of its own a host falls behind all others.
 */
export const scheduling = z.strictObject({
  kind: z.literal('pct'),
  /** Per host, replicas first; the hosts that are not listed have rank 0. */
  ranks: z.array(z.int().min(0).max(63)),
  changes: z.array(z.strictObject({ host: count, afterEvents: z.int().min(1).max(0x7fff_ffff) })).max(16),
  /** Extra delay of a message of the last host; below every timeout of the plan. */
  delayUsMax: us,
});

/** What a search knows of the crash points, for the fault with this label. The keys are those of `../crash-points.ts`. */
export const crashTable = z.strictObject({
  label: z.string().min(1),
  /** The first point that it hits. With '' it may begin anywhere. */
  from: z.string(),
  /** The points that are to be tried, each at one in so many of its passes. */
  open: z.record(z.string(), z.int().min(1)),
  /** Whether it also hits points that the table does not have, one for each new pair of a site and a kind of fault. */
  takesUnseen: z.boolean(),
  /** How many hits may go to other points. */
  revisits: count,
  tries: z.record(z.string(), count),
  /** The median of the points' tries. */
  usualTries: count,
});
