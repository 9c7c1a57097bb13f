import type { Generator } from '../../../engine/system.ts';
import { disasterPlan } from './disasters.ts';
import { echoing, mixPlan } from './mixed.ts';
import { ordealPlan } from './ordeals.ts';
import { pctPlan } from './pct.ts';
import { siegePlan } from './sieges.ts';
import { stormPlan } from './storms.ts';
import { swarmPlan } from './swarm.ts';
import { uniformPlan } from './uniform.ts';

/** Ordeals and mixes get most: they cost the fewest events, and alone have operator steps. */
export const GENERATORS: readonly Generator[] = [
  { name: 'ordeal', share: 8, draw: echoing(ordealPlan) },
  { name: 'mix', share: 9, draw: echoing(mixPlan) },
  { name: 'siege', share: 2, draw: siegePlan },
  { name: 'disaster', share: 2, draw: disasterPlan },
  { name: 'swarm', share: 2, draw: (seed) => swarmPlan(seed) },
  { name: 'storm', share: 3, draw: echoing(stormPlan) },
  { name: 'pct', share: 1, draw: pctPlan },
  { name: 'uniform', share: 0, draw: uniformPlan },
];
