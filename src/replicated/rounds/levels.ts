/** Which levels of a round a config allows. */

import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import type { FaultKind } from '../../faults/kind.ts';
import { BROKEN_CONNECTION, FORGOTTEN_CONNECTIONS, LATE_MESSAGES, messageFaultsOf } from '../../plan/message-points.ts';
import { type Choices, DIMENSIONS, type Dimension, type Levels, levelsOf } from '../../plan/rounds.ts';
import type { Resolved, ResolvedWorkload } from '../../system/definition/defaults.ts';
import {
  ACTION,
  ADD,
  actionFaultsOf,
  clientNames,
  nodeHostsOf,
  PROMOTE,
  REMOVE,
} from '../../system/definition/hosts.ts';
import { allowedBy, hasTrait } from '../../system/faults/traits.ts';
import { isSmall } from '../run/small-clusters.ts';

export const CUT = 'net.partition';
export const KILL = 'process.crash';
export const POWER_LOSS = 'host.power-loss';
export const DELAY = 'net.degrade';
export const PAUSE = 'process.pause';
export const RESET = 'net.reset';
export const NO_NAMES = 'dns.failure';

/** What only a run can show about a system. */
export interface Observed {
  readonly hasLeader: boolean;
  readonly hasCrashPoints: boolean;
  /** Only programs have sockets. */
  readonly hasSockets?: boolean;
  /** Whether one of its actions hands the leadership to a node. */
  readonly hasTransfer: boolean;
}

/** Those of these kinds that take a node away in this way. `own` has the kinds of the cluster. */
export const kindsOfWay = (kinds: readonly string[], own: readonly FaultKind[], way: Levels['away']): string[] =>
  kinds.filter((kind) => hasTrait(kind, ({ ways }) => ways.includes(way), own));

export const actionsOf = (definition: Resolved): string[] =>
  actionFaultsOf({ ...definition, strikes: [] }).map((kind) => kind.slice(ACTION.length));

/** This exceeds the usual limits of a message, such as the 4 MiB of gRPC. Less than the least is no backlog. */
const BACKLOG_BYTES = { wanted: 5_000_000, least: 1_500_000 };
/** A small `burstMax` says that writes are dear. */
const BACKLOG_BURSTS_MAX = 20;
const BACKLOG_WRITES_MAX = 1_600;

/** How many of the largest values make a backlog of megabytes, or 0 if that takes too many. */
export function backlogWrites({ valueBytesMax, burstMax }: ResolvedWorkload): number {
  const wanted = Math.ceil(BACKLOG_BYTES.wanted / valueBytesMax);
  const count = Math.min(wanted, BACKLOG_BURSTS_MAX * burstMax, BACKLOG_WRITES_MAX);
  return count * valueBytesMax >= BACKLOG_BYTES.least ? count : 0;
}

/** A level that is not named is always possible. */
type Conditions = { readonly [Name in Dimension]?: Partial<Record<Levels[Name], boolean>> };

function conditionsOfMessages(kinds: readonly string[], observed: Observed): NonNullable<Conditions['messages']> {
  const { hasLeader, hasCrashPoints, hasSockets = false } = observed;
  const canBeLate = kinds.includes(LATE_MESSAGES);
  const canSpanTerms = canBeLate && hasLeader && kinds.includes(CUT);
  return {
    'after-return': canBeLate,
    'next-term': canSpanTerms,
    // A candidate shows itself by a write to a file.
    'late-votes': canSpanTerms && hasCrashPoints,
    broken: hasSockets && kinds.includes(BROKEN_CONNECTION),
    forgotten: hasSockets && kinds.includes(FORGOTTEN_CONNECTIONS),
  };
}

/** These need a quorum while a voter is away. */
const FROM_THREE_VOTERS: Partial<Choices> = {
  who: ['removed', 'long-tail'],
  leader: ['changed'],
  members: ['changed'],
  back: ['election', 'brief-leaders', 'late-message'],
  messages: ['next-term', 'late-votes'],
};
/** These also need a peer. */
const FROM_TWO_NODES: Partial<Choices> = {
  who: ['leader', 'short-tail', 'newcomer'],
  away: ['cut', 'deaf', 'mute', 'network'],
  request: ['held'],
  link: ['slow', 'reset', 'no-names'],
  back: ['cut', 'kill', 'messages'],
  proof: ['lead', 'quorum'],
  messages: ['after-return', 'broken', 'forgotten'],
};

function beyondSize(definition: Resolved): Partial<Record<Dimension, readonly string[]>> {
  const lists = [
    ...(isSmall(definition) ? [FROM_THREE_VOTERS] : []),
    ...(nodeHostsOf(definition).length < 2 ? [FROM_TWO_NODES] : []),
  ];
  return Object.fromEntries(
    DIMENSIONS.map((name) => [name, lists.flatMap((list): readonly string[] => list[name] ?? [])]),
  );
}

export function possibleLevels(definition: Resolved, own: readonly FaultKind[], observed: Observed): Choices {
  const { hasLeader, hasCrashPoints, hasTransfer, hasSockets = false } = observed;
  const { spares = [], learners = [] } = definition;
  const kinds = allowedBy(definition.faults, own);
  const workload = definition.workload!;
  const actions = actionsOf(definition);
  const [canCut, canKill, canRemove] = [kinds.includes(CUT), kinds.includes(KILL), actions.includes(REMOVE)];
  const canAdd = actions.includes(ADD) && (spares.length > 0 || canRemove);
  const canPromote = actions.includes(PROMOTE) && learners.length > 0;
  const canBurst = workload.burstMax > 0;
  const { hasData } = kindOf(workload);
  const ofMessages = hasSockets ? messageFaultsOf(kinds) : [];
  const canHold = ofMessages.includes('hold');
  const ways = levelsOf('away') as Levels['away'][];
  const conditions: Conditions = {
    who: {
      leader: hasLeader,
      'short-tail': hasLeader && canCut && hasData,
      'long-tail': hasLeader && canCut && hasData && canBurst,
      newcomer: canAdd || learners.length > 0,
      removed: canRemove,
    },
    away: {
      ...Object.fromEntries(ways.map((way) => [way, kindsOfWay(kinds, own, way).length > 0])),
      'crash-point': hasCrashPoints,
    },
    request: { unanswered: canCut && hasData && clientNames(workload).length > 1, held: canHold },
    action: { 'under-way': actions.length > 0, 'while-away': actions.length > 0 },
    leader: { changed: hasLeader && (hasTransfer || canKill) },
    members: { changed: canAdd || canRemove || canPromote },
    writes: { many: canBurst },
    link: {
      slow: kinds.includes(DELAY),
      reset: kinds.includes(RESET),
      'no-names': hasSockets && canKill && kinds.includes(NO_NAMES),
    },
    traffic: { reads: hasData },
    back: {
      cut: canCut,
      kill: canKill,
      'crash-points': hasCrashPoints,
      election: hasLeader && canCut,
      'brief-leaders': hasLeader && canCut && canKill && kinds.includes(DELAY),
      messages: ofMessages.length > 0,
      'late-message': hasLeader && canCut && canHold,
    },
    restart: { yes: canKill || kinds.includes(POWER_LOSS) },
    proof: { lead: hasLeader && (hasTransfer || canCut), quorum: canCut },
    messages: conditionsOfMessages(kinds, observed),
  };
  const tooLarge = beyondSize(definition);
  const isPossible = (name: Dimension, level: string): boolean =>
    Reflect.get(conditions[name] ?? {}, level) !== false && !tooLarge[name]?.some((each) => each === level);
  const possible = (name: Dimension): string[] => levelsOf(name).filter((level) => isPossible(name, level));
  return Object.fromEntries(DIMENSIONS.map((name) => [name, possible(name)])) as unknown as Choices;
}
