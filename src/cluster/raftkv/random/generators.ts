import type { Generator } from '../../../engine/system.ts';
import { following } from '../../../faults/script.ts';
import { branch, type Point, withEchoes } from '../../../faults/search/branch.ts';
import { mix } from '../../../faults/search/mix.ts';
import { death, GENERAL_MOVES, type Move, weighted } from '../../../faults/search/moves.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { type Stream, stream } from '../../../sim/random.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { foundersOf } from '../settings.ts';
import type { Episode } from './episodes.ts';
import { drawPlan, planOf } from './plans.ts';
import { Script } from './script.ts';

/** Each machine costs events. Servers that were wiped can join again, too. */
const SPARES_MAX = 3;

/** The runbook's procedures for the members. It empties a server after removing it, which half of these do. */
const changeMembers: Move<Script> = (script, { trigger, target }) => {
  const { draw } = script;
  const [remove, add] = draw.pick([
    [0, 1],
    [1, 0],
    [1, 1],
    [1, 1],
  ] as const);
  const label = script.change(trigger, target, remove, add);
  script.spares = Math.min(script.spares, SPARES_MAX);
  if (remove > 0 && draw.chance(1, 2)) script.add('operator.wipe', following(label, script.soon()), target, {});
  return label;
};

function step(kind: Parameters<Script['add']>[0], params = {}): Move<Script> {
  return (script, { trigger, target }) => script.add(kind, trigger, target, params);
}

const OPERATIONS = weighted([
  [changeMembers, 4],
  [step('operator.switch-vote'), 1],
  [step('operator.transfer-lead'), 2],
  [step('operator.wipe', { whom: 'voter' }), 2],
  [step('operator.backup'), 1],
  [step('operator.upgrade'), 1],
]);

const FAULTS: readonly Move<Script>[] = [...GENERAL_MOVES, death];

const mixed: Episode = (script, atUs) =>
  mix(script, { faults: FAULTS, operations: OPERATIONS, servers: script.voters, outageUsMax: 30 * SECOND }, (us) => ({
    kind: 'at',
    atUs: atUs + us,
  }));

/** Every size near its minimum, so that each absence needs a snapshot and each transfer takes many messages. */
const SMALLEST = {
  appendEntriesMax: 1,
  trailingLogs: 1,
  raftSnapshotEntries: 4,
  raftSnapshotIntervalUs: 150 * MS,
  chunkBytes: 16,
} as const;

function mixPlan(seed: number): RunPlan {
  const draw = stream(seed, 'cluster');
  const script = new Script(stream(seed, 'faults'), draw.pick([2, 3, 3, 3, 3, 3, 4, 5]));
  script.isHasty = draw.chance(1, 4);
  if (draw.chance(1, 2)) Object.assign(script.settings, SMALLEST);
  return planOf(seed, script, draw, [mixed]);
}

/** No packet of the old cluster may be held until after a restore, and a single node has no peers. */
function bearsMore(plan: RunPlan): boolean {
  return foundersOf(plan).length > 1 && plan.faults.every(({ kind }) => kind !== 'operator.restore-all');
}

const echoing = (plan: RunPlan): RunPlan => (bearsMore(plan) ? withEchoes(plan) : plan);

/** `swarm` has the written episodes, `mix` none. */
export const GENERATORS: readonly Generator[] = [
  { name: 'swarm', share: 1, draw: (seed) => echoing(drawPlan(seed)) },
  { name: 'mix', share: 1, draw: (seed) => echoing(mixPlan(seed)) },
];

export function branchPlan(plan: RunPlan, point: Point, draw: Stream): RunPlan | null {
  return bearsMore(plan) ? branch(plan, point, new Script(draw, foundersOf(plan).length), FAULTS) : null;
}
