import type { FaultPlan } from '../plan/plan.ts';
import type { Stream } from '../sim/random.ts';
import { SECOND, type Us } from '../sim/time.ts';
import { FAULT_KINDS, type FaultKindName } from './kind-table.ts';
import { faultKind } from './kinds.ts';
import { drawValue, type ParamValues, type Recipe, type Values } from './recipe.ts';

/** A recipe with its kind. `durationUs` is absent exactly where the generator chooses. */
export interface KindRecipe extends Recipe {
  readonly kind: FaultKindName;
  readonly durationUsMax: Us;
}

/** The recipes of all kinds; their order is part of what a seed expands to. */
export const RECIPES: readonly KindRecipe[] = FAULT_KINDS.flatMap(({ kind, lasts, random }) =>
  'never' in random
    ? []
    : random.map((recipe) => ({
        kind,
        durationUsMax: 8 * SECOND,
        ...(lasts === 'lasting' ? {} : { durationUs: 0 }),
        ...recipe,
      })),
);

/** What a recipe and one of its groups say of each parameter, in the order of the kind. */
function paramValues(recipe: KindRecipe, group: ParamValues = {}): (readonly [string, Values])[] {
  return (faultKind(recipe.kind)?.params ?? []).flatMap(({ name }) => {
    const values = group[name] ?? recipe.params?.[name];
    return values === undefined ? [] : [[name, values] as const];
  });
}

export function drawParams(draw: Stream, recipe: KindRecipe): FaultPlan['params'] {
  const params: Record<string, number | string> = {};
  const group = recipe.oneOf === undefined ? {} : draw.pick(recipe.oneOf);
  for (const [name, values] of paramValues(recipe, group)) params[name] = drawValue(draw, values);
  return params;
}

/** The duration that the recipe lays down; null where the generator chooses. */
export function drawDuration(draw: Stream, { durationUs }: KindRecipe): Us | null {
  return durationUs === undefined ? null : (drawValue(draw, durationUs) as Us);
}
