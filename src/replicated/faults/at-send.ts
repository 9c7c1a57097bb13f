/** The kinds of faults that hit one message. Each needs the like fault of a whole link. */
import { choice, type FaultKind, HOUR_US, number, type ParamSpec } from '../../faults/kind.ts';
import type { OwnKind } from '../../faults/own-kind.ts';
import { refused } from '../../faults/strike.ts';
import { HOLD_AT_SEND, LOSS_AT_SEND, RESET_AT_SEND } from '../../plan/message-points.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { SECOND } from '../../sim/time.ts';
import { messagePointsOf } from '../message-points/watched.ts';
import { clusterKind } from './kind.ts';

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

type AtSend = Pick<OwnKind<unknown>, 'kind' | 'words' | 'needs' | 'lasts' | 'params'> & {
  effect(params: Params): string;
};

const atSend = ({ effect, params = [], ...kind }: AtSend): FaultKind =>
  clusterKind({
    ...kind,
    disturbs: 'network',
    ways: [],
    strong: null,
    excuses: [],
    isPlayed: false,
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
    needs: ['net.reset'],
    lasts: 'instant',
    params: [choice('when', ['before', 'after'], 'before')],
    effect: ({ when }) => (when === 'after' ? 'is the last before a reset' : 'is lost in a reset'),
  }),
  atSend({
    kind: HOLD_AT_SEND,
    words: 'one message is held, with all that follows it on its connection, until another leader has begun',
    needs: ['net.clog'],
    lasts: 'lasting',
    params: [number('forUs', 1, HOUR_US, SECOND)],
    effect: () => 'is held up',
  }),
  atSend({
    kind: LOSS_AT_SEND,
    words: 'one datagram is lost',
    needs: ['net.degrade'],
    lasts: 'instant',
    effect: () => 'is lost',
  }),
];
