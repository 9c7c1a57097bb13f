/** The first step of a round: a node goes away. */

import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { assumed } from '../../sim/invariant.ts';
import { MS } from '../../sim/time.ts';
import { ADD, REMOVE } from '../../system/definition/hosts.ts';
import { keepsAway, traitsOf, withTrait } from '../../system/faults/traits.ts';
import { paramsOf, recipesOf } from '../../system/planner/draw.ts';
import { act, admit, beginAction, canAct, learners, outsiders, targetOf } from './actions.ts';
import { actionsOf, CUT, KILL, kindsOfWay, POWER_LOSS } from './levels.ts';
import { holdMessage } from './messages.ts';
import { flood, loseAnswer, write, writeInFlight, writePatiently } from './requests.ts';
import type { Round, RoundParams, Waiting } from './round.ts';

/** Each unanswered write makes the history harder to check. */
const TAIL_MAX = 150;
const SHORT_TAILS = [1, 3, 12, 16];
const STEP = 'clock.step';
const DIRECTIONS: Readonly<Record<string, string>> = { cut: 'both', deaf: 'in', mute: 'out' };
/** A node may keep up with the others in spite of these. */
const PARTIAL: readonly RoundParams['away'][] = ['crash-point', 'disk', 'network', 'slow'];

export interface Absence {
  readonly node: Machine;
  /** The label of the fault of its level `away`, and of the one that keeps it away, which may be the same. */
  readonly fault: string;
  readonly keeper: string;
}

export const isAway = (round: Round, { keeper }: Absence): boolean => round.isInForce(keeper);

export function* chooseNode(round: Round): Waiting<Machine> {
  const { who, action, actionName } = round.params;
  const { leader, cluster } = round;
  const follower =
    round.pick(cluster.members.activeGroups.flat().filter((node) => node !== leader)) ?? cluster.nodes[0]!;
  if (who === 'removed') return round.pick(round.present) ?? follower;
  if (who !== 'newcomer') {
    round.reach('who', who === 'follower' || (who === 'leader' && leader !== undefined));
    return who === 'follower' ? follower : (leader ?? follower);
  }
  const waiting = round.pick([...learners(round), ...(canAct(round, ADD) ? outsiders(round) : [])]);
  const node = waiting ?? follower;
  round.reach('who', waiting !== undefined || (canAct(round, ADD) && (yield* act(round, REMOVE, node))));
  if (action === 'none' || actionName !== ADD) yield* admit(round, node);
  return node;
}

export function* leave(round: Round, node: Machine): Waiting<Absence> {
  const { away, request, action } = round.params;
  const name = round.params.actionName || (round.pick(actionsOf(round.definition)) ?? '');
  round.reach('request', request === 'none' || (request === 'unanswered' && round.hasHit(yield* loseAnswer(round))));
  round.reach('action', action === 'none');
  function* startAction(): Waiting {
    if (action !== 'under-way') return;
    round.reach('action', yield* beginAction(round, name, targetOf(round, name, node)));
    // A fault that waits for a call must be there before the action makes any.
    if (!PARTIAL.includes(away)) yield* round.sleep(round.draw.int(0, 2 * round.timings.writeUs));
  }
  if (request === 'held') round.reach('request', yield* holdMessage(round));
  if (request === 'in-flight') round.reach('request', yield* writeInFlight(round, node, startAction()));
  else yield* startAction();
  const absence = yield* takeAway(round, node);
  round.absent.add(node);
  if (action === 'while-away') round.reach('action', yield* beginAction(round, name, node));
  return absence;
}

function* takeAway(round: Round, node: Machine): Waiting<Absence> {
  const { away, traffic } = round.params;
  const tail = tailOf(round);
  const [leads, startedUs] = [node === round.leader, node.startedUs];
  const stopsAtOnce = ['pause', 'kill', 'power', 'shutdown'].includes(away);
  // A leader gets its tail while it still runs.
  let fault = tail > 0 && stopsAtOnce ? undefined : injectFault(round, node);
  const needsCut = tail > 0 || away === 'clock' || (leads && stopsAtOnce && traffic === 'reads');
  let keeper = needsCut && !(away in DIRECTIONS) ? keepAway(round, node) : '';
  if (tail > 0) round.reach('who', (yield* writeTail(round, node, tail)) && leads);
  fault ??= injectFault(round, node);
  if (PARTIAL.includes(away) && tail === 0) yield* writeUntilHit(round, fault);
  if (away === 'shutdown') yield* round.until(() => !node.isUp, round.timings.writesUs(1));
  round.reach('away', round.hasHit(fault));
  if (PARTIAL.includes(away) || !round.isInForce(fault)) keeper ||= keepAway(round, node);
  if (away === 'crash-point') round.end(fault);
  // Only a power loss shows what an error has left in the page cache.
  const mayHaveCache = (away === 'crash-point' || away === 'disk') && node.isUp && node.startedUs === startedUs;
  if (mayHaveCache && round.draw.chance(2, 3)) {
    round.end(fault);
    round.losePower([node]);
  }
  return { node, fault, keeper: round.hasHit(keeper) ? keeper : fault };
}

function* writeTail(round: Round, node: Machine, count: number): Waiting<boolean> {
  const { away, who } = round.params;
  const { script } = round.clients;
  // A node that wrongly applies these writes then differs for good.
  script.chooseKeys?.('fresh');
  if (who === 'short-tail' && (away in DIRECTIONS || away === 'pause')) yield* writePatiently(round, node);
  const wasSent = yield* flood(round, node, count);
  script.chooseKeys?.('usual');
  return wasSent;
}

/** A leader must not count the answers of learners and former members, so they stay on its side unless the round needs them. */
function cutOff(round: Round, node: Machine): string {
  const { away, members, action } = round.params;
  const hasCompany = node === round.leader && away === 'cut' && members === 'same' && action === 'none';
  const company = hasCompany ? [...learners(round), ...outsiders(round)] : [];
  if (company.length === 0) return round.cut(node, DIRECTIONS[away]);
  for (const each of company) round.absent.add(each);
  return round.inject(CUT, [node, ...company], { shape: 'symmetric' });
}

/** A short tail may be shorter or longer than a few writes of the successor. A long one reaches beyond the snapshot that the others make meanwhile. */
function tailOf({ params, draw, definition }: Round): number {
  // A lock without a lease may stay taken for good after a request that was given up.
  if (!kindOf(definition.workload!).hasData) return 0;
  // In an election, a tail matters if it makes the longest log.
  const meetsElection = params.back === 'election' || params.back === 'brief-leaders';
  if (params.who === 'short-tail') return meetsElection ? SHORT_TAILS.at(-1)! : draw.pick(SHORT_TAILS);
  return params.who === 'long-tail' ? Math.min(TAIL_MAX, Math.ceil(1.5 * definition.workload!.burstMax) + 5) : 0;
}

export function keepAway(round: Round, node: Machine): string {
  return round.injectStrong(withTrait(round.kinds, keepsAway)[0] ?? CUT, node);
}

function* writeUntilHit(round: Round, fault: string): Waiting {
  const { timings, params, definition } = round;
  yield* write(round, 3, undefined, timings.writesUs(3));
  // The rare crash points belong to snapshots and new segments.
  const more = params.away === 'crash-point' ? Math.min(100, definition.workload!.burstMax) : 0;
  for (let sent = 0; sent < more && !round.hasHit(fault); sent += 10)
    if (!(yield* write(round, 10, undefined, timings.writesUs(10)))) return;
}

function injectFault(round: Round, node: Machine): string {
  const { draw, params, timings } = round;
  if (params.away === 'crash-point')
    return round.armCrashPoint(node, params.who.endsWith('tail') ? 8 : draw.pick([8, 32, 64]));
  const { own } = round.engine.nemesis;
  const kinds = kindsOfWay(round.kinds, own, params.away);
  const kind = kinds.includes(params.awayFault) ? params.awayFault : round.pick(kinds);
  if (kind === undefined) return '';
  if (kind === CUT) return cutOff(round, node);
  // No supervisor restarts a process that has exited.
  if (kind === KILL) return round.inject(kind, [node], { cause: 'exit' });
  if (kind === POWER_LOSS) return round.losePower([node], Infinity);
  // A lease must also end if its holder's clock is set back. A drift alone hardly adds up within one round.
  const step = kinds.includes(STEP) ? round.inject(STEP, [node], { ms: -Math.ceil(timings.faultUs / MS) }, 0) : '';
  if (kind === STEP) return step;
  const { strong, lasts } = assumed(round.engine.world, traitsOf(kind, own), 'the kind of a way');
  // The cluster's own kinds have no recipes, so their usual parameters are the defaults.
  const recipe = round.pick(recipesOf([kind]));
  const usual = recipe === undefined ? {} : paramsOf(draw, recipe, round.cluster.nodes.length);
  const chosen = draw.chance(2, 3) ? (strong ?? usual) : usual;
  return round.inject(kind, [node], chosen, lasts === 'instant' || recipe?.durationUs === 0 ? 0 : Infinity);
}
