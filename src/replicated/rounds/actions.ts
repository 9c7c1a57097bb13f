/** The actions of the adapter in a round. Each goes to a node on which it changes something. */
import type { FaultPlan } from '../../plan/plan.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { ACTION, ADD, changesMembers, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import { actionMarks } from '../../system/definition/roles.ts';
import { IF_BUSY } from '../faults/further-lanes.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';
import { actionsOf } from './levels.ts';
import type { Round, Waiting } from './round.ts';

const TRIES_MAX = 3;

const countOf = ({ engine }: Round, mark: string): number => engine.world.marks.get(mark) ?? 0;

export const canAct = ({ kinds }: Round, name: string): boolean => kinds.includes(ACTION + name);

/** Snapshots, compactions and the like. */
export const tidyingActions = ({ definition, params }: Round): string[] =>
  actionsOf(definition).filter((name) => !changesMembers(name) && name !== params.transfer);

export const outsiders = ({ cluster: { nodes, members } }: Round): Machine[] =>
  nodes.filter((node) => members.absenceOf(node) !== undefined);

export const learners = ({ cluster: { nodes, members } }: Round): Machine[] =>
  nodes.filter((node) => members.isLearner(node));

/** Whether the present voters are still a quorum when so many of them are gone, and one has been removed. */
export const canSpareVoter = ({ present, cluster }: Round, gone: number): boolean =>
  2 * (present.length - gone - 1) > cluster.members.voters.length - 1;

export function* endOfAction(round: Round): Waiting {
  yield* round.until(() => !round.clients.isActing, round.engine.subject.restUsMax);
}

/** Returns when the adapter has been called, and says whether it was. `params` are those of the action's fault. */
export function* beginAction(
  round: Round,
  name: string,
  node: Machine | undefined,
  params: FaultPlan['params'] = {},
): Waiting<boolean> {
  if (node === undefined || !canAct(round, name)) return false;
  if (params[IF_BUSY] !== 'overlap') yield* endOfAction(round);
  if (round.cluster.members.changesNothing(name, node)) return false;
  const { begins } = actionMarks(name);
  const before = countOf(round, begins);
  if (!round.hasHit(round.inject(ACTION + name, [node], params, 0))) return false;
  round.onPacket = round.wake;
  const hasBegun = yield* round.until(() => countOf(round, begins) > before, round.timings.electionUs);
  round.onPacket = undefined;
  return hasBegun;
}

/** Returns whether the action has succeeded. */
export function* act(round: Round, name: string, node: Machine | undefined): Waiting<boolean> {
  if (node === undefined || !canAct(round, name)) return false;
  yield* endOfAction(round);
  const { succeeds } = actionMarks(name);
  const before = countOf(round, succeeds);
  if (yield* beginAction(round, name, node)) yield* endOfAction(round);
  return countOf(round, succeeds) > before;
}

/** A system may turn a change of members down while it is busy with the last one. */
export function* admit(round: Round, node: Machine): Waiting {
  yield* endOfAction(round);
  for (let tries = 0; tries < TRIES_MAX && canAct(round, ADD) && outsiders(round).includes(node); tries++) {
    yield* round.awaitLeader();
    if (!(yield* act(round, ADD, node))) yield* round.sleep(AFTERMATH_US);
  }
}

/** Where an action runs while `node` goes away. */
export function targetOf(round: Round, name: string, node: Machine): Machine | undefined {
  const others = round.followers.filter((each) => each !== node);
  if (name === ADD) return outsiders(round).includes(node) ? node : round.pick(outsiders(round));
  if (name === PROMOTE) return round.pick(learners(round));
  if (name === REMOVE) return canSpareVoter(round, 1) ? round.pick([node, ...others]) : node;
  return name === round.params.transfer && node === round.leader ? round.pick(others) : node;
}
