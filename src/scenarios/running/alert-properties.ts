import type { Engine } from '../../engine/engine.ts';
import type { Property } from '../../engine/property.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { SECOND } from '../../sim/time.ts';
import type { Monitor } from './monitor.ts';
import type { RuleSources } from './rule-sources.ts';

/** What is asked of a run. */
type Judged = Pick<Engine, 'plan' | 'failed' | 'report'> & { readonly nemesis: { readonly firstFiredUs: number } };

/** Fails as soon as an alert is overdue: what follows in an incident that nobody notices is another matter. */
export function alertFires(engine: Engine, monitor: Monitor, sources?: RuleSources): Property {
  return {
    id: 'INV-ALERT-FIRES',
    onEvent({ kind }) {
      const { firstFiredUs } = engine.nemesis;
      if (firstFiredUs < 0 || (kind !== 'scraped' && kind !== 'alerts-due')) return;
      for (const { id, withinUs } of engine.plan.alerts?.mustFire ?? []) {
        const atUs = monitor.firstFiringUs([id]);
        const limitUs = firstFiredUs + withinUs;
        const missed = kind === 'scraped' ? atUs < 0 && engine.world.nowUs > limitUs : atUs < 0 || atUs > limitUs;
        if (missed)
          engine.report(this.id, 'not-in-time', {
            alert: id,
            atS: Math.floor(atUs / SECOND),
            ...sources?.factsOf(id),
          } satisfies FindingFacts);
      }
    },
  };
}

/** No alert fires that is not listed, and none of the incident's own before the incident. */
export function noFalseAlert(run: Judged, monitor: Pick<Monitor, 'records'>): Property {
  const { alerts } = run.plan;
  const mustFire = new Set(alerts?.mustFire.map(({ id }) => id));
  let judged = 0;
  return {
    id: 'INV-NO-FALSE-ALERT',
    onEvent(event) {
      // While an incident lasts, what else comes to fire is part of it.
      if (event.kind !== 'alerts-due' && !(event.kind === 'alerts-over' && event.cleared)) return;
      const records = monitor.records();
      for (const { id, labels, firingUs } of records.slice(judged)) {
        if (run.failed) break;
        if (!mustFire.has(id) && alerts?.mayFire.includes(id) !== true) {
          run.report(this.id, 'not-listed', { alert: id, labels } satisfies FindingFacts);
        } else if (mustFire.has(id) && firingUs < run.nemesis.firstFiredUs) {
          run.report(this.id, 'before-the-incident', { alert: id, labels } satisfies FindingFacts);
        }
      }
      judged = records.length;
    },
  };
}

/** The alerts of an incident end with it. */
export function alertClears(engine: Engine, monitor: Monitor): Property {
  return {
    id: 'INV-ALERT-CLEARS',
    onEvent(event) {
      if (event.kind !== 'alerts-over' || event.cleared) return;
      engine.report(this.id, 'still-firing', { alerts: monitor.firing() } satisfies FindingFacts);
    },
  };
}
