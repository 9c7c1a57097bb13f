/**
 * A round of the walk through memberships. The plan says only which sort of step comes first and what it meets. The round
 * chooses the steps and their nodes from those that are legal when their time has come (steps.ts), so a step that a
 * fault has defeated does not spoil the later ones.
 *
 *   1. It brings the cluster to the size at which the plan expects it. Earlier rounds have usually done that, but a round
 *      that shrinking has left alone can thus still show its failure.
 *   2. It takes its steps, and a trouble meets them (troubles.ts). Removed nodes keep running.
 *   3. The faults end, and the node that they have hit must prove itself, as in any round.
 *
 * src/replicated/search/member-walks.ts chooses the sizes and the troubles.
 */
import type { Machine } from '../../../sim/host/machine.ts';
import { ADD, PROMOTE, REMOVE } from '../../../system/definition/hosts.ts';
import { VIA } from '../../faults/actions.ts';
import { AFTERMATH_US } from '../../findings/circumstances.ts';
import { act, beginAction, canAct, endOfAction } from '../actions.ts';
import { writeAhead } from '../missing.ts';
import { allFollow, prove } from '../proofs.ts';
import { write } from '../requests.ts';
import { catchUpTest } from '../returning.ts';
import type { Round, Waiting } from '../round.ts';
import { anyStep, type Change, firstStep, legalSteps, pickStep, type Step } from './steps.ts';
import { COURSES } from './troubles.ts';

/** A system may be busy with the last change, but it may also have a least size. */
const REFUSALS_MAX = 2;

export function* walk(round: Round): Waiting {
  const { params, clients, cluster } = round;
  round.beginStep('size');
  yield* reachSize(round);

  round.beginStep('choice');
  yield* round.awaitLeader();
  const first = firstStep(round);
  if (first === undefined) return;
  const step = yield* orPromotion(round, first);
  // A newcomer then needs a snapshot. After any other step, the snapshot has to carry the new members.
  const writesFirst = params.writes === 'many' && step.name === ADD && params.meets !== 'absent-peer';
  if (writesFirst) yield* writeAhead(round);

  round.beginStep('change');
  clients.isWorking = params.traffic === 'usual';
  const suspect = yield* COURSES[params.meets](round, changeOf(round, step));
  clients.isWorking = false;
  if (params.writes === 'many' && !writesFirst) yield* writeAhead(round);
  round.end(...round.labels);
  round.absent.clear();
  yield* endOfAction(round);

  round.beginStep('proof');
  yield* round.awaitLeader();
  if (!(yield* allFollow(round))) return;
  const node = cluster.members.voters.includes(suspect) ? suspect : round.pick(round.present);
  if (node !== undefined) yield* prove(round, node);
}

/** Where nodes join as learners, the next round would promote this one without a fault. So the trouble often waits for the promotion. */
function* orPromotion(round: Round, step: Step): Waiting<Step> {
  const { draw, params, cluster } = round;
  const { name, node } = step;
  if (name !== ADD || !canAct(round, PROMOTE) || (params.meets !== 'early-transfer' && draw.chance(1, 2))) return step;
  if (!(yield* act(round, ADD, node))) return step;
  yield* write(round, 1);
  yield* round.until(catchUpTest(round, node, cluster.states?.committed ?? -1), round.timings.recoveryUs);
  return cluster.members.isLearner(node) ? { name: PROMOTE, node } : (anyStep(round, step) ?? step);
}

function* reachSize(round: Round): Waiting {
  const { members, nodes } = round.cluster;
  const { fromVoters } = round.params;
  let refusals = 0;
  // Each node may need an addition and a promotion.
  for (let left = 2 * nodes.length; left > 0 && refusals < REFUSALS_MAX; left--) {
    if (fromVoters === 0 || members.voters.length === fromVoters) return;
    yield* round.awaitLeader();
    const steps = legalSteps(round, members.voters.length > fromVoters ? [REMOVE] : [PROMOTE, ADD]);
    const step = pickStep(round, steps, ({ name, node }) => name === PROMOTE || round.followers.includes(node));
    if (step === undefined) return;
    if (!(yield* act(round, step.name, step.node))) {
      refusals++;
      yield* round.sleep(AFTERMATH_US);
    }
    yield* write(round, 1);
  }
}

function changeOf(round: Round, first: Step): Change {
  const { draw, params, timings } = round;
  let asked = {};
  return {
    node: first.node,
    leader: round.leader ?? round.pick(round.present) ?? first.node,
    *begin(via?: Machine) {
      if (via !== undefined) asked = { [VIA]: via.name };
      yield* beginAction(round, first.name, first.node, asked);
    },
    *goOn() {
      let last: Step | undefined = first;
      for (let left = params.steps - 1; left > 0 && last !== undefined; left--) {
        yield* params.ifBusy === 'wait' ? endOfAction(round) : round.sleep(draw.int(0, 2 * timings.writeUs));
        last = anyStep(round, last);
        if (last !== undefined) yield* beginAction(round, last.name, last.node, { ...asked, ifBusy: params.ifBusy });
      }
    },
  };
}
