import type { Engine } from '../../engine/engine.ts';
import type { Property } from '../../engine/property.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { SECOND } from '../../sim/time.ts';

/** Full redundancy is back, and the operator through with all steps, within the time that the scenario allows. */
export function recoversInTime(engine: Engine): Property {
  const { mttrUs } = engine.plan;
  return {
    id: 'INV-RECOVERS',
    onEvent(event) {
      if (event.kind !== 'recovery' || event.lack?.property !== undefined) return;
      const { lack, afterUs } = event;
      if (lack === null && (mttrUs === 0 || afterUs <= mttrUs)) return;
      const pending = lack?.pending ?? `recovered after ${Math.floor(afterUs / SECOND)} s`;
      engine.report(this.id, 'not-within-mttr', { pending, mttrS: Math.floor(mttrUs / SECOND) } satisfies FindingFacts);
    },
  };
}
