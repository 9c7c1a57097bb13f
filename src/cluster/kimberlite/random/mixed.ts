import { WITNESSES } from '../../../faults/kinds/zones.ts';
import { delayed, following, inLine, next } from '../../../faults/script.ts';
import { branch, type Point, withEchoes } from '../../../faults/search/branch.ts';
import { mix } from '../../../faults/search/mix.ts';
import { byRecipe, death, GENERAL_MOVES, type Move, weighted } from '../../../faults/search/moves.ts';
import { drawDuration, drawParams, RECIPES } from '../../../faults/swarm-recipes.ts';
import type { RunPlan, Target } from '../../../plan/plan.ts';
import { type Stream, stream } from '../../../sim/random.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { scriptedPlan } from './ordeals.ts';
import { Script } from './script.ts';

/** Each machine costs events, and clients try them one after another. */
const SPARES_MAX = 4;

/** The product refuses an even number of voters, so they come and go in pairs or are replaced. */
const changeMembers: Move<Script> = (script, { trigger, target }) => {
  const { draw } = script;
  const sizes = [
    [0, 0],
    [1, 1],
    [1, 1],
    [2, 2],
    [0, 2],
    [2, 0],
  ] as const;
  const [remove, add] = draw.pick(
    sizes.filter(([out, more]) => script.spares + more <= SPARES_MAX && script.voters + more - out >= 3),
  );
  script.spares += add;
  script.voters += add - remove;
  const label = script.add('operator.change-members', trigger, target, { remove, add });
  if (remove > 0 && draw.chance(1, 2)) {
    script.add('operator.switch-off', next('membership-stable-settled', label, script.soon()), inLine(0), {});
  }
  return label;
};

const upgrade: Move<Script> = (script, { trigger, target }) => {
  script.upgrades = true;
  return script.add('operator.upgrade', trigger, target, { downUs: script.draw.int(20, 400) * MS });
};

const restore: Move<Script> = (script, { trigger, target }) => {
  const label = script.add('operator.backup', trigger, script.anybody(), {});
  const params = { downUs: script.draw.int(20, 300) * MS };
  script.add('operator.restore', following(label, script.draw.int(0, 1_500) * MS), target, params);
  return label;
};

const isolate: Move<Script> = (script, { trigger, target, lastsUs }) =>
  script.add('operator.isolate', trigger, target, {}, lastsUs);

const OPERATIONS = weighted([
  [changeMembers, 3],
  [upgrade, 1],
  [restore, 1],
  [isolate, 1],
]);

/** Unlike Raft, VSR also has to survive damage to its files, as far as the budget admits it. */
const damage: Move<Script> = (script, { trigger, target }) => script.damage(trigger, target);
/** Errors that the disk reports have one recipe each, but four zones to hit. */
const DISK_RECIPES = [...RECIPES, ...RECIPES.filter(({ kind }) => /(fsync|write)-error/.test(kind))].filter(
  ({ kind }) => kind.startsWith('disk.') && !/slow|stall|cap|full|\.lost$|file/.test(kind),
);

/** Any error or damage of a disk, in any zone. Damage shows only when it is read, so the host restarts soon after. */
const anyDiskFault: Move<Script> = (script, { trigger }) => {
  const { draw } = script;
  const recipe = draw.pick(DISK_RECIPES);
  const target: Target = { kind: 'hosts', hosts: [draw.int(0, script.firstVoters - 1)] };
  const takesAnyZone = /^disk\.(fsync|write)-error$/.test(recipe.kind);
  const params = {
    ...drawParams(draw, recipe),
    ...(takesAnyZone && { zone: draw.pick([...WITNESSES, 'checkpoint']) }),
  };
  const lastsUs = drawDuration(draw, recipe) ?? draw.int(100, 1_500) * MS;
  if (recipe.companion === undefined) return script.add(recipe.kind, trigger, target, params, lastsUs);
  // Many of these find nothing to hit, which must not make the run vacuous.
  script.setting(recipe.kind, trigger, target, params, lastsUs);
  const laterUs = draw.int(1, recipe.kind.includes('read') ? 30 : 800) * MS;
  const later = delayed(trigger, laterUs);
  return script.add(recipe.companion, later, target, recipe.companion === 'process.crash' ? {} : { outageUs: 50 * MS });
};

const FAULTS: readonly Move<Script>[] = [
  ...GENERAL_MOVES,
  death,
  ...weighted([
    [damage, 4],
    [anyDiskFault, 14],
    [byRecipe(/^clock\./), 1],
  ]),
];

/** The cluster and the slow load of an ordeal, with no written episode. */
export function mixPlan(seed: number): RunPlan {
  const draw = stream(seed, 'mix/setting');
  const script = new Script(stream(seed, 'mix/faults'), draw.pick([3, 3, 3, 3, 5]), 0);
  const repertoire = { faults: FAULTS, operations: OPERATIONS, servers: script.voters, outageUsMax: 20 * SECOND };
  return scriptedPlan(seed, script, draw, (_script, warm) =>
    mix(script, repertoire, (delayUs) => ({ ...warm, delayUs })),
  );
}

/** Where a cluster is given up and begun anew, the operator relies on the old one's packets being gone. */
function bearsMore({ faults }: RunPlan): boolean {
  return faults.every(({ kind }) => kind !== 'operator.fence');
}

export function echoing(draw: (seed: number) => RunPlan): (seed: number) => RunPlan {
  return (seed) => {
    const plan = draw(seed);
    return bearsMore(plan) ? withEchoes(plan) : plan;
  };
}

export function branchPlan(plan: RunPlan, point: Point, draw: Stream): RunPlan | null {
  const script = new Script(draw, plan.cluster.replicaCount - (plan.cluster.spares ?? 0), 0);
  return bearsMore(plan) ? branch(plan, point, script, FAULTS) : null;
}
