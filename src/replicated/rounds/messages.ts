/**
 * The levels that hit single messages. A run that replays recorded hits must take the same course as the run that chose
 * them. So the steps look only at the hits that have come, and each sweep has its own random numbers.
 */
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { avoidsPoint } from '../../plan/avoided.ts';
import { type MessageFault, messageFaultsOf, messageKey } from '../../plan/message-points.ts';
import { innerLabel } from '../../plan/rounds.ts';
import type { SendInProgress } from '../../programs/kernel/send-watcher.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Sweep } from '../message-points/message-points.ts';
import { leastTriedHold, rareFirst, type Tries } from '../message-points/sweep.ts';
import { messagePointsOf } from '../message-points/watched.ts';
import type { Round, Waiting } from './round.ts';

/** A further hit may cure the stall that one has caused, so some catch-ups get a single one in their common code. */
const HITS = [1, 2, 4, 8];
const HITS_IN_RARE_CODE = 2;
const HITS_WHILE_AWAY = [0, 2, 4];
/** A short hold only lets other connections overtake, and a long one outlasts the timeout of its exchange. */
const PARTS_OF_FAULT = [64, 16, 4, 2];
/** Most systems send a heartbeat within this time. */
const LOOK_US: Us = 300 * MS;
/** The labels of hits follow those of the round's other faults. */
const FIRST_LABEL = 1_000;

type Aim = Pick<Sweep, 'hits' | 'isAimedAt' | 'choose' | 'holdUs'>;

const isHitOf = ({ engine, label: own, messageLabels }: Round, label: string): boolean =>
  messageLabels.includes(label) || engine.plan.faults.some((fault) => fault.label === label && fault.round === own);

const hitsOf = (round: Round): string[] => round.engine.nemesis.fired.filter((label) => isHitOf(round, label));

const isWithClient = ({ engine }: Round, { host, peer }: SendInProgress): boolean =>
  Math.max(host, peer) >= engine.plan.cluster.replicaCount;

function isOfCatchUp(round: Round, { id }: Machine): Aim['isAimedAt'] {
  return (send) => (send.host === id || send.peer === id) && !isWithClient(round, send);
}

/** Arms the recorded hits of this step, or lets a sweep choose some. */
function begin(round: Round, step: string, aimOf: (tries: Tries, draw: Stream) => Aim): void {
  const { engine, messageLabels } = round;
  const { plan, nemesis, world } = engine;
  const points = messagePointsOf(world);
  const mark = `${round.label} ${step}`;
  nemesis.triggers.onMark(mark, -1);
  engine.disturbedUs = round.nowUs;
  const isWritten = plan.messageTries !== undefined;
  if (points === undefined || (!isWritten && plan.variant === 'swarm')) return;
  const allowed: readonly MessageFault[] = messageFaultsOf(round.kinds);
  const sweep: Sweep = {
    ...aimOf(points.tries, stream(plan.seed, `${mark} messages`)),
    round: round.label,
    trigger: { kind: 'on', mark, nth: 1, host: -1, delayUs: 0 },
    allows: (site, fault) => allowed.includes(fault) && !avoidsPoint(plan, messageKey(site, fault)),
    nextHit() {
      const nth = messageLabels.length + 1;
      const label = isWritten ? `${round.label}-message-${nth}` : innerLabel(round.label, FIRST_LABEL + nth);
      messageLabels.push(label);
      return { label, round: round.label, ...(!isWritten && { purpose: 'inner' }) };
    },
  };
  // It begins in the event in which recorded hits would be armed.
  engine.appoint(round.nowUs, () => round.isOver || points.sweep(sweep));
}

const stop = (round: Round): void => messagePointsOf(round.engine.world)?.sweep(undefined);

/** To be called when the round is over. */
export function endMessageFaults(round: Round): void {
  stop(round);
  round.end(...round.engine.nemesis.activeLabels.filter((label) => isHitOf(round, label)));
}

function beginAny(round: Round, step: string, counts: readonly number[], node?: Machine): void {
  begin(round, step, (tries, draw) => ({
    hits: Infinity,
    isAimedAt: node === undefined ? () => true : isOfCatchUp(round, node),
    choose: rareFirst(tries, draw, { common: draw.pick(counts), rare: HITS_IN_RARE_CODE }),
    holdUs: () => Math.ceil(round.timings.faultUs / draw.pick(PARTS_OF_FAULT)),
  }));
}

/** The level `request: held`. Under the usual load one message is held, so that it arrives when the node has gone. */
export function* holdMessage(round: Round): Waiting<boolean> {
  const { clients, timings, engine, definition } = round;
  // The nodes have many more sites than the clients, whose turn would hardly ever come.
  const client = round.draw.chance(1, 2) ? clients.active.at(-1) : undefined;
  // A client that gave up at its usual timeout would never send the rest of its operation in the next term.
  const isPatient = round.draw.chance(2, 3) && kindOf(definition.workload!).hasData && clients.active.length > 1;
  const patient = isPatient ? client : undefined;
  const patienceMs = Math.ceil(Math.min(timings.faultUs, engine.subject.restUsMax / 2) / MS);
  clients.isWorking = true;
  begin(round, 'holds', (tries, draw) => ({
    hits: 1,
    isAimedAt: (send) => (client ? [send.host, send.peer].includes(client.machine.id) : !isWithClient(round, send)),
    choose: leastTriedHold(tries, draw, round.nowUs, LOOK_US),
    holdUs: () => timings.faultUs,
  }));
  const isHeld = yield* round.until(() => {
    if (patient) patient.nextTimeoutMs = patienceMs;
    return hitsOf(round).length > 0;
  }, 4 * LOOK_US);
  if (patient) patient.nextTimeoutMs = undefined;
  // The round's writes must not wait for that client.
  if (patient && isHeld) round.absent.add(patient.machine);
  clients.isWorking = false;
  beginAny(round, 'leaves', HITS_WHILE_AWAY);
  return isHeld;
}

/** To be called just before the node comes back. Returns the number of the round's hits so far. */
export function aimAtCatchUp(round: Round, node: Machine): number {
  const { back } = round.params;
  if (back === 'messages') beginAny(round, 'returns', HITS, node);
  else if (back !== 'late-message') stop(round);
  else
    begin(round, 'returns', (tries, draw) => {
      const choose = rareFirst(tries, draw, { common: 1, rare: 1 });
      return {
        hits: 1,
        isAimedAt: isOfCatchUp(round, node),
        choose: (offer) => (offer.faults.includes('hold') ? choose({ ...offer, faults: ['hold'] }) : undefined),
        holdUs: () => round.timings.faultUs,
      };
    });
  return hitsOf(round).length;
}

/** The levels `back: messages` and `late-message`. Returns whether they have taken effect. */
export function* hitCatchUp(round: Round, isThere: () => boolean, hitsBefore: number): Waiting<boolean> {
  const { timings } = round;
  const isHit = (): boolean => hitsOf(round).length > hitsBefore;
  const isLate = round.params.back === 'late-message';
  yield* round.until(() => isThere() || (isLate && isHit()), timings.recoveryUs);
  // The last messages of a catch-up come when the node already has everything.
  yield* round.until(() => isLate && isHit(), timings.writesUs(1));
  stop(round);
  const old = round.leader;
  if (isLate && (!isHit() || old === undefined)) return false;
  const cut = isLate ? round.cut(old!) : '';
  if (isLate) round.absent.add(old!);
  const isHolding = (): boolean => hitsOf(round).some((label) => round.isInForce(label));
  yield* round.until(() => !isHolding(), timings.faultUs);
  const hasSuccessor = round.leader !== undefined;
  if (isLate) {
    // The late message arrives before the old leader hears of its successor.
    yield* round.sleep(timings.writesUs(1));
    round.end(cut);
    round.absent.clear();
  }
  return isHit() && (!isLate || hasSuccessor);
}
