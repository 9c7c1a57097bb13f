/** The kinds of faults that hit one message, and the runs that watch their sends for them. */
import { choice, type FaultKind, HOUR_US, number, type ParamSpec } from '../../faults/kind.ts';
import { type OwnKind, ownKind } from '../../faults/own-kind.ts';
import { refused } from '../../faults/strike.ts';
import { HOLD_AT_SEND, isAtSend, LOSS_AT_SEND, RESET_AT_SEND } from '../../plan/message-points.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { hitsMessages } from '../../plan/rounds.ts';
import { SECOND } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { ProgramFaults } from '../../system/faults/program-faults.ts';
import type { Cluster } from '../run/cluster.ts';
import { MessagePoints } from './message-points.ts';

const ofWorlds = new WeakMap<World, MessagePoints | undefined>();

/** Whether the nodes are programs. */
export const hasSockets = (world: World): boolean => ofWorlds.has(world);

/** Undefined unless the plan has a use for them, and the nodes are programs. */
export const messagePointsOf = (world: World): MessagePoints | undefined => ofWorlds.get(world);

/** To be called before any program starts, because the position of a message counts from earlier ones. */
export function watchSends(cluster: Cluster, faults: ProgramFaults): void {
  const { plan, world } = cluster.run.engine;
  const isWatched = plan.faults.some((fault) => isAtSend(fault) || hitsMessages(fault));
  const points = isWatched ? new MessagePoints(cluster, (send) => faults.code.threadOf(send)) : undefined;
  ofWorlds.set(world, points);
  faults.sends = points;
}

const PLACE: readonly ParamSpec[] = [
  { kind: 'text', name: 'site', default: '' },
  number('nth', 1, 1e9, 1),
  { kind: 'text', name: 'time', default: '' },
];

type Params = FaultPlan['params'];

/** Only a fault that has taken effect knows its receiver, its functions and its message. */
function sentence(effect: string, { to, functions, message }: Params): string {
  if (to === undefined) return `one message ${effect}`;
  return `a message to ${to}${functions && ` from ${functions}`} ${effect} (${message})`;
}

type AtSend = Pick<OwnKind<unknown>, 'kind' | 'words' | 'lasts' | 'params'> & { effect(params: Params): string };

const atSend = ({ effect, params = [], ...kind }: AtSend): FaultKind =>
  ownKind({
    ...kind,
    disturbs: 'network',
    params: [...params, ...PLACE],
    describe: (given) => sentence(effect(given), given),
    mistake: ({ site }) =>
      site ? null : 'site is missing; copy the fault from the plan of a run that has hit a message point',
    strike: (strike) => messagePointsOf(strike.world)?.arm(strike) ?? refused('the nodes have no sockets'),
  });

export const MESSAGE_KINDS: readonly FaultKind[] = [
  atSend({
    kind: RESET_AT_SEND,
    words: 'one connection is reset just before or after a message',
    lasts: 'instant',
    params: [choice('when', ['before', 'after'], 'before')],
    effect: ({ when }) => (when === 'after' ? 'is the last before a reset' : 'is lost in a reset'),
  }),
  atSend({
    kind: HOLD_AT_SEND,
    words: 'one message is held, with all that follows it on its connection, until another leader has begun',
    lasts: 'lasting',
    params: [number('forUs', 1, HOUR_US, SECOND)],
    effect: () => 'is held up',
  }),
  atSend({ kind: LOSS_AT_SEND, words: 'one datagram is lost', lasts: 'instant', effect: () => 'is lost' }),
];
