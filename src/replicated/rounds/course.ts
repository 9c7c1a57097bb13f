/**
 * A round takes one node of a healthy cluster through an absence and a return. Many bugs of replicated logs need such a
 * sequence, which faults at random times seldom produce. So each step waits for a state of the cluster, and then
 * injects ordinary faults. `play` has the order, and each step has a file:
 *
 *   1. leaving.ts    A node is chosen by its role, and a fault takes it away.
 *   2. missing.ts    The others go on. They write, and may change their leader or their members.
 *   3. returning.ts  The node comes back, and further faults may disturb it while it catches up.
 *   4. proofs.ts     The node may have to restart, lead or complete the quorum, which shows errors that peers hide.
 *
 * One or two voters cannot go on without the node. They write before it leaves, and try to write while it is away.
 * Most rounds also have late or lost messages, before these steps or across the first three (late-messages.ts).
 *
 * A plan has one fault `cluster.round` for each round. Its parameters, the levels (src/plan/rounds.ts), choose the
 * variant of each step. The steps are generators, which kind.ts resumes between the events of hosts. The rounds of a
 * run take turns. In most steps the clients send only what the round asks for, because further writes would hide much
 * of the harm.
 *
 * These rules always hold:
 *   - A round gives no verdict. When a wait ends in vain, the round goes on or ends. The usual checks find the failure,
 *     among them the demand for a recovery after the round (src/replicated/run/quiet-stretches.ts).
 *   - It injects only kinds of faults that the config allows, and ends them when it is over. Only the absence of
 *     minutes (excess.ts) outlasts `faultMsMax`.
 *   - A level is reported only if it has taken effect (`reach`), so the search does not count a mere attempt.
 *   - Each step has its own random numbers, so that shrinking one level leaves the choices of the other steps alone.
 *
 * Read round.ts next, which has the waits and faults that the steps use, and then the steps and kind.ts. sleeping.ts
 * replaces the four steps where only some threads are away, and rare/trap.ts breaks them off at a rare step.
 * walk/walk.ts changes the members in their place. src/replicated/search/round-runs.ts chooses the levels.
 */

import { awaitedPlace } from '../../plan/rare-steps.ts';
import { MS, type Us } from '../../sim/time.ts';
import { PROMOTE } from '../../system/definition/hosts.ts';
import { act, admit, outsiders } from './actions.ts';
import { exceed } from './excess.ts';
import { deliverHeld, disturbMessages, holdUntilReturn } from './late-messages.ts';
import { chooseNode, leave } from './leaving.ts';
import { miss, stopsQuorum, writeBeforeLeaving } from './missing.ts';
import { prove } from './proofs.ts';
import { joinSurvey } from './rare/survey.ts';
import { withTrap } from './rare/trap.ts';
import { keepReading, write } from './requests.ts';
import { comeBack } from './returning.ts';
import type { Round, Waiting } from './round.ts';
import { sleepThrough } from './sleeping.ts';
import { walk } from './walk/walk.ts';

const MEASURED_WRITES = 4;
/** Most systems send a heartbeat within this time. */
const IDLE_US: Us = 500 * MS;
const HEARTBEAT_BYTES_MIN = 64;

/** `voters` is their number before the first round. */
export function* play(round: Round, voters: number): Waiting {
  round.clients.isWorking = false;
  if (round.timings.heartbeatBytes === 0) yield* measure(round);
  if (round.params.change !== 'none') return yield* walk(round);
  yield* restoreVoters(round, voters);
  if (awaitedPlace({ ...round.params }) !== '') return yield* withTrap(round, takeSteps(round));
  if (round.params.survey === 'yes') yield* joinSurvey(round);
  yield* takeSteps(round);
}

function* takeSteps(round: Round): Waiting {
  const { members } = round.cluster;
  const reading = { reads: 0, isOver: false };
  round.beginStep('messages');
  if (!(yield* disturbMessages(round))) return;

  round.beginStep('choice');
  yield* round.sleep(round.draw.int(0, 100) * MS);
  yield* round.awaitLeader();
  const node = yield* chooseNode(round);
  if (round.params.sleepsThrough !== 'nothing') return yield* sleepThrough(round, node, round.params.sleepsThrough);
  if (round.params.excess !== 'none') return yield* exceed(round, node, round.params.excess);

  round.beginStep('leaving');
  if (stopsQuorum(round, node)) yield* writeBeforeLeaving(round);
  if (!(yield* holdUntilReturn(round, node))) return;
  const absence = yield* leave(round, node);
  if (round.params.traffic === 'reads') keepReading(round, reading, () => node, 60);

  round.beginStep('missing');
  yield* miss(round, absence);

  round.beginStep('returning');
  // A further fault would often cure a stall, so a node that still lags goes straight to the check.
  if (!(yield* comeBack(round, absence, reading))) return;
  if (!(yield* deliverHeld(round))) return;

  round.beginStep('proof');
  if (members.isLearner(node)) yield* act(round, PROMOTE, node);
  yield* prove(round, node);
}

/** Earlier rounds may have left so few voters that none of them can be away. */
function* restoreVoters(round: Round, count: number): Waiting {
  const { members } = round.cluster;
  for (const node of outsiders(round)) {
    if (members.voters.length >= count) return;
    yield* admit(round, node);
    yield* write(round, 1);
    if (members.isLearner(node)) yield* act(round, PROMOTE, node);
  }
}

function* measure(round: Round): Waiting {
  const { timings, clients } = round;
  const { states, members } = round.cluster;
  yield* round.until(() => !states?.disagreement(members.voters, 0), timings.faultUs);
  yield* write(round, MEASURED_WRITES);
  const latencies = clients.writes.slice(-MEASURED_WRITES).map(({ callUs, returnUs }) => returnUs! - callUs);
  timings.writeUs = Math.max(MS, latencies.sort((one, other) => one - other)[latencies.length >> 1]!);
  timings.startUs = clients.writes[0]!.returnUs!;
  yield* round.sleep(timings.writesUs(1));
  timings.heartbeatBytes = HEARTBEAT_BYTES_MIN;
  round.onPacket = (_event, from, to, { sizeBytes }) => {
    if (from !== to && round.isNode(from) && round.isNode(to))
      timings.heartbeatBytes = Math.max(timings.heartbeatBytes, sizeBytes);
  };
  yield* round.sleep(IDLE_US);
  round.onPacket = undefined;
}
