/** The steps that the members and the pending changes allow now. */
import type { Machine } from '../../../sim/host/machine.ts';
import { ADD, PROMOTE, REMOVE } from '../../../system/definition/hosts.ts';
import { canAct, endOfAction, learners, outsiders, tidyingActions } from '../actions.ts';
import type { Round, Waiting } from '../round.ts';

export interface Step {
  /** The name of the action. */
  readonly name: string;
  readonly node: Machine;
}

export interface Change {
  /** The node of the first step, and the leader before it. Without known roles that is any voter. */
  readonly node: Machine;
  readonly leader: Machine;
  /** Returns when the adapter has been called for the first step. From then on it is told to ask `via`. */
  begin(via?: Machine): Waiting;
  /** The same for the further steps. */
  goOn(): Waiting;
}

export function* takeSteps(round: Round, change: Change): Waiting<Machine> {
  yield* change.begin();
  yield* change.goOn();
  yield* endOfAction(round);
  return change.node;
}

/** A removal without an answer may be repeated, or undone by an addition. */
function nodesFor(round: Round, name: string): Machine[] {
  const { nodes, members, states } = round.cluster;
  const isFree = (node: Machine): boolean => !members.isChanging(node);
  if (name === ADD) return outsiders(round).filter((node) => isFree(node) && members.mayAdd(node));
  if (name === PROMOTE) return learners(round).filter(isFree);
  if (name === REMOVE)
    return nodes.filter((node) => isFree(node) && !members.changesNothing(REMOVE, node) && members.mayRemove(node));
  // A node that is just joining or leaving may get any other action.
  const inside = nodes.filter((node) => members.absenceOf(node) === undefined || !isFree(node));
  if (name !== round.params.transfer) return inside;
  return inside.filter((node) => node.id !== states?.leader && !members.isLearner(node) && !members.isPassive(node));
}

export const legalSteps = (round: Round, names: readonly string[]): Step[] =>
  names.flatMap((name) => (canAct(round, name) ? nodesFor(round, name).map((node) => ({ name, node })) : []));

/** One of the steps that are preferred, if there are any. */
export function pickStep(round: Round, steps: readonly Step[], isPreferred: (step: Step) => boolean): Step | undefined {
  return round.pick(steps.filter(isPreferred)) ?? round.pick(steps);
}

/** The action is chosen before its node, and half of the time it concerns the same node as the step before. */
export function anyStep(round: Round, last?: Step): Step | undefined {
  const { draw, params } = round;
  const names = [ADD, ADD, PROMOTE, PROMOTE, REMOVE, REMOVE, params.transfer, round.pick(tidyingActions(round)) ?? ''];
  const name = round.pick(names.filter((each) => legalSteps(round, [each]).length > 0));
  const keepsNode = draw.chance(1, 2);
  return pickStep(round, legalSteps(round, [name ?? '']), ({ node }) => keepsNode && node === last?.node);
}

/** The step that the round's parameters name, or else any other. */
export function firstStep(round: Round): Step | undefined {
  const { change, who, transfer } = round.params;
  const { voters } = round.cluster.members;
  const names = { remove: [REMOVE], add: [ADD, PROMOTE], transfer: [transfer], none: [] }[change];
  const isMeant = ({ node }: Step): boolean => voters.includes(node) && (node === round.leader) === (who === 'leader');
  return pickStep(round, legalSteps(round, names), isMeant) ?? anyStep(round);
}
