import type { FaultPlan, Target, Trigger } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import { EVERYBODY, type FaultScript } from '../script.ts';
import { drawParams, RECIPES } from '../swarm-recipes.ts';

/** When and where a move takes place, and for how long if it is of a lasting kind. */
interface Place {
  readonly trigger: Trigger;
  readonly target: Target;
  readonly lastsUs: Us;
}

/** One fault or one action of an operator, which the search may put anywhere. Returns the label of what it added. */
export type Move<Script = FaultScript> = (script: Script, place: Place) => string;

/** Each move as often as its weight says. */
export function weighted<Item>(rows: readonly (readonly [item: Item, weight: number])[]): Item[] {
  return rows.flatMap(([item, weight]) => new Array<Item>(weight).fill(item));
}

/** Any recipe of the kinds that match. A loss of power only mixes old and new bytes, which every system must survive. */
export function byRecipe(kinds: RegExp): Move {
  const recipes = RECIPES.filter(({ kind }) => kinds.test(kind));
  return (script, { trigger, target, lastsUs }) => {
    const recipe = script.draw.pick(recipes);
    const params = { ...drawParams(script.draw, recipe), ...(recipe.kind.startsWith('host.') && { mode: 'mix' }) };
    return script.add(recipe.kind, trigger, target, params, recipe.durationUs === 0 ? 0 : lastsUs);
  };
}

const restart: Move = (script, { trigger, target }) => {
  const outage = { mode: 'mix', outageUs: script.draw.int(10, 300) * MS, bootUs: 50 * MS };
  if (script.draw.chance(1, 2)) return script.add('host.power-loss', trigger, target, outage);
  return script.add('process.crash', trigger, target, {});
};

const isolate: Move = (script, { trigger, target, lastsUs }) =>
  script.cut(trigger, target, lastsUs, script.draw.pick(['both', 'both', 'in', 'out']));

/** No request arrives for a while. Logs then rest at one place, while a busy log always hides its end behind something newer. */
const lull: Move = (script, { trigger, lastsUs }) =>
  script.add('net.partition', trigger, EVERYBODY, { shape: 'clients' }, lastsUs);

const oldPackets: Move = (script, { trigger, target }) => script.oldPackets(trigger, target);

const hold: Move = (script, { trigger, target, lastsUs }) =>
  script.add('net.hold', trigger, target, holdParams(script.draw), lastsUs);

function holdParams(draw: Stream): FaultPlan['params'] {
  return {
    kindsPercent: draw.pick([15, 30, 50]),
    until: draw.pick(['lost', 'lost', 'delay', 'timer']),
    delayUs: draw.int(1, draw.pick([50, 500, 2_500])) * MS,
    direction: draw.pick(['in', 'out', 'both']),
  };
}

/** A host dies for good. */
export const death: Move = (script, { trigger, target }) => script.add('host.dead', trigger, target, {});

/** Faults of delivery and time (class A), which no replicated system may answer with a wrong result. */
export const GENERAL_MOVES: readonly Move[] = weighted([
  [restart, 5],
  [isolate, 5],
  [byRecipe(/^host\.down$/), 3],
  [hold, 4],
  [oldPackets, 1],
  [lull, 1],
  [byRecipe(/^process\.pause$/), 2],
  [byRecipe(/^disk\.stall$/), 2],
  [byRecipe(/^disk\.(slow|full|fsync-error)$/), 2],
  [byRecipe(/^net\.(partition|flap|degrade|clog)$/), 3],
  [byRecipe(/^(clock\.(step|skew|drift)|process\.slow-cpu)$/), 1],
]);
