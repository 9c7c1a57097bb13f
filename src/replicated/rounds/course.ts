/** The course of one round, from a healthy cluster to the check that follows it. */
import { MS, type Us } from '../../sim/time.ts';
import { PROMOTE } from '../../system/definition/hosts.ts';
import { act, admit, outsiders } from './actions.ts';
import { chooseNode, leave } from './leaving.ts';
import { miss } from './missing.ts';
import { prove } from './proofs.ts';
import { keepReading, write } from './requests.ts';
import { comeBack } from './returning.ts';
import type { Round, Waiting } from './round.ts';
import { sleepThrough } from './sleeping.ts';

const MEASURED_WRITES = 4;
/** Most systems send a heartbeat within this time. */
const IDLE_US: Us = 500 * MS;
const HEARTBEAT_BYTES_MIN = 64;

/** `voters` is their number before the first round. */
export function* play(round: Round, voters: number): Waiting {
  const { members } = round.cluster;
  const reading = { reads: 0, isOver: false };
  round.clients.isWorking = false;
  round.beginStep('choice');
  if (round.timings.heartbeatBytes === 0) yield* measure(round);
  yield* restoreVoters(round, voters);
  yield* round.sleep(round.draw.int(0, 100) * MS);
  yield* round.awaitLeader();
  const node = yield* chooseNode(round);
  if (round.params.sleepsThrough !== 'nothing') return yield* sleepThrough(round, node, round.params.sleepsThrough);

  round.beginStep('leaving');
  const absence = yield* leave(round, node);
  if (round.params.traffic === 'reads') keepReading(round, reading, () => node, 60);

  round.beginStep('missing');
  yield* miss(round, absence);

  round.beginStep('returning');
  // A further fault would often cure a stall, so a node that still lags goes straight to the check.
  if (!(yield* comeBack(round, absence, reading))) return;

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
