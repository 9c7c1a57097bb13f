/** The second step of a round: the others go on without the node. A level counts only if the node is still away after it. */

import { PLAIN } from '../../plan/rounds.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import { ADD, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import { isSmall } from '../run/small-clusters.ts';
import { act, canAct, canSpareVoter, learners, outsiders, tidyingActions } from './actions.ts';
import { keepsTail } from './brief-leaders.ts';
import { type Absence, isAway } from './leaving.ts';
import { keepReading, write } from './requests.ts';
import { endsWithNewLeader } from './returning.ts';
import type { Round, Waiting } from './round.ts';

/** An old leader may step down soon after its successor has begun, so the states are read so many times as often. */
const HASTE = 4;

export const stopsQuorum = ({ definition, cluster }: Round, node: Machine): boolean =>
  isSmall(definition) && cluster.members.voters.length < 3 && cluster.members.voters.includes(node);

/** The node then comes back from a snapshot of its own, and not from that of a peer. */
export function* writeBeforeLeaving(round: Round): Waiting {
  round.reach('writes', yield* writeAhead(round));
}

/** No write can succeed. A leader that stays keeps the attempt in its log, and must settle it after the return. */
function* missWithoutQuorum(round: Round): Waiting {
  const { timings, draw } = round;
  const other = round.pick(round.present);
  if (other !== undefined) yield* write(round, 1, other, timings.writesUs(1));
  yield* round.sleep(draw.int(0, Math.floor(Math.min(timings.electionUs, timings.faultUs) / 2)));
  for (const name of ['leader', 'members'] as const) round.reach(name, round.params[name] === PLAIN[name]);
}

export function* miss(round: Round, absence: Absence): Waiting {
  const { who, leader, members } = round.params;
  const { node } = absence;
  if (stopsQuorum(round, node)) return yield* missWithoutQuorum(round);
  if (keepsTail(round)) {
    for (const name of ['leader', 'members', 'writes'] as const) round.reach(name, round.params[name] === PLAIN[name]);
    return;
  }
  yield* takeOver(round, absence);
  round.reach('leader', leader === 'same' || ((yield* changeLeader(round)) && isAway(round, absence)));
  if (who === 'removed') yield* removeWhileAway(round, node);
  const change = members === 'changed' ? changeWithQuorum(round, node) : undefined;
  round.reach('members', members === 'same');
  if (change !== undefined) round.reach('members', (yield* act(round, ...change)) && isAway(round, absence));
  round.reach('writes', (yield* writeAhead(round)) && isAway(round, absence));
  // This removal leaves no quorum until the node is back, so it comes last.
  if (members === 'changed' && change === undefined)
    round.reach('members', (yield* act(round, REMOVE, round.pick(round.followers))) && isAway(round, absence));
  if (endsWithNewLeader(round)) yield* restartLeader(round);
}

/** A leader may wait for the absent node as it drops it. The clients work meanwhile, because only then is an outage measured. */
function* removeWhileAway(round: Round, node: Machine): Waiting {
  const { clients, cluster, timings } = round;
  clients.isWorking = round.hasQuorum;
  yield* act(round, REMOVE, node);
  const fromUs = round.nowUs;
  const isServed = (): boolean => (clients.writes.at(-1)?.callUs ?? 0) >= fromUs;
  yield* round.until(() => !round.hasQuorum || isServed(), timings.faultUs);
  clients.isWorking = false;
  round.reach('who', cluster.members.absenceOf(node) === 'removed');
}

/** The node then returns to a leader that knows nothing of its log, may have none itself, and gets no write with which to find out. */
function* restartLeader(round: Round): Waiting {
  const { leader, timings } = round;
  if (leader === undefined || !round.hasQuorum) return;
  for (const name of tidyingActions(round)) yield* act(round, name, leader);
  yield* round.sleep(timings.writesUs(1));
  round.kill(leader);
  yield* round.sleep(timings.writesUs(1));
  yield* round.awaitLeader();
}

/** Waits until the others have a leader. */
function* takeOver(round: Round, absence: Absence): Waiting {
  const { clients, timings, params } = round;
  const { states } = round.cluster;
  if (round.definition.promises?.outageMs && round.hasQuorum) {
    // That promise is checked only under the usual load. Its default adds none, because writes make a tail harmless.
    const fromUs = round.nowUs + timings.writesUs(1);
    clients.isWorking = true;
    yield* round.until(() => clients.writes.at(-1)!.callUs > fromUs || !isAway(round, absence), timings.faultUs);
    clients.isWorking = false;
  }
  if (states?.leader !== absence.node.id) return yield* round.awaitLeader();
  // The followers of a leader that only hears nothing may never elect another.
  if (params.away === 'deaf' && !(yield* round.until(() => states.leader !== absence.node.id, timings.electionUs / 4)))
    round.cut(absence.node, 'out');
  // A tail is at its most dangerous if the successor writes nothing.
  const staysQuiet = params.who.endsWith('tail') && params.traffic !== 'reads' && params.away !== 'clock';
  if (staysQuiet) return yield* round.awaitLeader();
  const reading = { reads: 0, isOver: false };
  states.haste = HASTE;
  yield* round.awaitLeader();
  states.haste = 1;
  yield* write(round, 1);
  // The old leader may still believe that it leads.
  keepReading(round, reading, () => absence.node, 60);
  yield* round.sleep(timings.writesUs(1));
  reading.isOver = true;
}

function* changeLeader(round: Round): Waiting<boolean> {
  const { leader: old, params, cluster, timings } = round;
  if (old === undefined || !round.hasQuorum) return false;
  const termOf = (): number | undefined => cluster.states!.current.get(old.name)?.term;
  const term = termOf();
  const isAsked = canAct(round, params.transfer) && (yield* act(round, params.transfer, round.pick(round.followers)));
  if (!isAsked && !round.hasHit(round.kill(old))) return false;
  const hasChanged = (): boolean => round.leader !== undefined && (round.leader !== old || termOf() !== term);
  return yield* round.until(hasChanged, isAsked ? timings.electionUs / 3 : timings.electionUs);
}

/** A change of members after which the others can still write. */
export function changeWithQuorum(round: Round, absent?: Machine): [name: string, node: Machine] | undefined {
  const candidates: [string, readonly Machine[]][] = [
    [ADD, outsiders(round)],
    [PROMOTE, learners(round)],
    [REMOVE, canSpareVoter(round, 0) ? round.followers.filter((node) => round.cluster.mayRemove(node)) : []],
  ];
  const changes = candidates.flatMap(([name, nodes]) => nodes.map((node): [string, Machine] => [name, node]));
  return round.pick(changes.filter(([name, node]) => canAct(round, name) && node !== absent));
}

export function* writeAhead(round: Round): Waiting<boolean> {
  const { draw, params, clients } = round;
  if (params.writes === 'many') {
    // It is not known how many entries the system keeps for its followers.
    const most = round.definition.workload!.burstMax;
    if (!(yield* write(round, draw.int(Math.ceil(0.7 * most), most)))) return false;
    if (draw.chance(1, 2)) clients.remove();
    for (const name of draw.shuffle(tidyingActions(round)).slice(0, draw.pick([0, 3])))
      yield* act(round, name, round.leader ?? round.pick(round.present));
    yield* round.sleep(100 * MS);
  }
  // A leader without a tail, or a follower, would miss nothing otherwise.
  const least = params.writes === 'many' || params.who.endsWith('tail') ? 0 : 1;
  return yield* write(round, draw.int(least, 3));
}
