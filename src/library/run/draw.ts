import { drawParams, type KindRecipe, RECIPES } from '../../faults/swarm-recipes.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import { type Definition, type Strike, USUAL_FAULTS } from '../definition.ts';

/** What a run without faults has shown: faults are drawn where the system is at work. */
export interface Calm {
  readonly fromUs: Us;
  readonly untilUs: Us;
  /** How often each host reached each mark. */
  readonly marks: readonly { readonly mark: string; readonly host: number; readonly count: number }[];
}

const STRIKE_MS = 1_000;

export const endOf = ({ atMs, forMs = STRIKE_MS }: Strike): Us => (atMs + forMs) * MS;

/** The plan with the faults that the definition lays down. */
export function withStrikes(plan: RunPlan, { strikes = [], services }: Definition<unknown>): RunPlan {
  if (strikes.length === 0) return plan;
  const draw = stream(plan.seed, 'strikes');
  const faults = strikes.map(({ fault, host, atMs, forMs = STRIKE_MS }, index): FaultPlan => {
    const recipe = draw.pick(RECIPES.filter(({ kind }) => kind === fault));
    return {
      label: `s${index + 1}`,
      kind: fault,
      trigger: { kind: 'at', atUs: atMs * MS },
      target: { kind: 'hosts', hosts: [Object.keys(services).indexOf(host)] },
      durationUs: recipe.durationUs === 0 ? 0 : forMs * MS,
      // As if it were the only service: a partition then cuts this host off, whatever shape was drawn.
      params: paramsOf(draw, recipe, 1),
    };
  });
  return {
    ...plan,
    faults: [...plan.faults, ...faults],
    faultPhaseUs: Math.max(plan.faultPhaseUs, ...strikes.map(endOf)),
  };
}

/** The blank plan with faults of a few kinds, by the engine's recipes. */
export function drawPlan(
  blank: RunPlan,
  { faults: kinds = USUAL_FAULTS, faultMsMax = 8_000 }: Definition<unknown>,
  calm: Calm,
): RunPlan {
  if (kinds.length === 0) return blank;
  const draw = stream(blank.seed, 'library');
  const chosen: readonly string[] = draw.shuffle(kinds).slice(0, draw.int(1, 5));
  const recipes = RECIPES.filter(({ kind }) => chosen.includes(kind));
  const faults = Array.from({ length: draw.int(1, 6) }, (_, index): FaultPlan => {
    const recipe = draw.pick(recipes);
    const trigger = triggerOf(draw, calm, index === 0);
    const services = blank.cluster.replicaCount;
    // Every order of magnitude is as likely as the next: nobody has told us the system's timeouts.
    const ceilingUs = Math.ceil((faultMsMax * MS) / (1 << draw.int(0, 9)));
    return {
      label: `f${index + 1}`,
      kind: recipe.kind,
      trigger,
      target: {
        kind: 'hosts',
        hosts: [trigger.kind === 'on' && trigger.host < services ? trigger.host : draw.int(0, services - 1)],
      },
      durationUs: recipe.durationUs === 0 ? 0 : draw.int(Math.ceil(ceilingUs / 2), ceilingUs),
      params: paramsOf(draw, recipe, services),
    };
  });
  // In one of four runs all links are bad throughout, so that a protocol meets late and doubled packets.
  const isRough = kinds.includes('net.degrade') && draw.chance(1, 4);
  const rough = {
    lossPer65536: draw.pick([0, 655, 6_554]),
    duplicatePer65536: draw.pick([0, 6_554]),
    reorderPer65536: draw.pick([655, 13_107]),
    reorderUsMax: draw.pick([5, 50, 500]) * MS,
  };
  if (isRough) {
    const target = { kind: 'role', role: 'all-replicas', index: 0 } as const;
    faults.push({
      label: 'rough',
      kind: 'net.degrade',
      trigger: { kind: 'at', atUs: 0 },
      target,
      durationUs: calm.untilUs,
      params: rough,
    });
  }
  return { ...blank, faults, rarities: true, faultPhaseUs: calm.untilUs + 2 * faultMsMax * MS };
}

/** The plan with its drawn, timed faults moved into the first half of the work that a run of it has shown. */
export function hastened(plan: RunPlan, { fromUs, untilUs }: Calm): RunPlan {
  const spanUs = Math.max(1, Math.floor((untilUs - fromUs) / 2));
  const faults = plan.faults.map((fault) => {
    const { trigger } = fault;
    if (trigger.kind !== 'at' || trigger.atUs < fromUs || !fault.label.startsWith('f')) return fault;
    return { ...fault, trigger: { ...trigger, atUs: fromUs + ((trigger.atUs - fromUs) % spanUs) } };
  });
  return { ...plan, faults };
}

/** The first fault comes early enough to strike even where clients are quicker than in the calm run. */
function triggerOf(draw: Stream, { fromUs, untilUs, marks }: Calm, isFirst: boolean): Trigger {
  if (isFirst || marks.length === 0 || draw.chance(1, 2)) {
    return { kind: 'at', atUs: fromUs + Math.floor(draw.int(0, untilUs - fromUs) / (isFirst ? 2 : 1)) };
  }
  const { mark, host, count } = draw.pick(marks);
  return { kind: 'on', mark, host, nth: draw.int(1, count), delayUs: draw.pick([0, draw.int(0, 2 * MS)]) };
}

/** Recipes are written for replicated logs: here there may be one service, no zones, and no copy of a lost sector. */
function paramsOf(draw: Stream, recipe: KindRecipe, services: number): FaultPlan['params'] {
  const { mode: _mode, zone: _zone, ...params } = drawParams(draw, recipe);
  if (recipe.kind === 'process.crash') return { cause: 'oom-kill' };
  if (recipe.kind === 'net.partition' && (services < 3 || /clients|ring/.test(`${params['shape']}`)))
    return { shape: 'region' };
  return recipe.kind === 'net.degrade' && services === 1 ? { ...params, links: 'all' } : params;
}
