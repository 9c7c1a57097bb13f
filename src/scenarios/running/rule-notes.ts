import type { Engine } from '../../engine/engine.ts';
import { leaveNote } from '../../engine/narrator.ts';
import type { Property } from '../../engine/property.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RuleSet } from '../../platform/alerts/rule.ts';
import { SECOND } from '../../sim/time.ts';
import type { Monitor } from './monitor.ts';

const SAMPLES_SHOWN = 3;

/**
 * When a finding names an alert, this notes the alert's rule and what its metrics read at that moment, for the
 * explanation. It has to stand behind the properties of alerts, and it reports nothing itself.
 */
export function ruleNotes(engine: Engine, monitor: Monitor, { groups }: RuleSet): Property {
  let seen = 0;
  return {
    id: 'rule notes',
    onEvent() {
      const { findings, world } = engine;
      if (!world.trace.recording || seen === findings.length) return;
      const named = findings.slice(seen).map(({ args }) => readFacts(args));
      const ids = named.flatMap(({ alert, alerts = [] }) => alert?.split(' ') ?? alerts);
      seen = findings.length;
      for (const { id, exprText, expr, forUs } of groups.flatMap(({ rules }) => rules)) {
        if (!ids.includes(id)) continue;
        const pending = forUs === 0 ? '' : `, for ${forUs / SECOND} s`;
        leaveNote(world, 'rule', `${id} is: ${exprText.trim().replace(/\s+/g, ' ')}${pending}`);
        const readings = expr.metrics.filter((name) => name !== '').map((name) => readingOf(monitor, name));
        leaveNote(world, 'rule', `now ${readings.join('; ')}`);
      }
    },
  };
}

function readingOf(monitor: Monitor, metric: string): string {
  const samples = monitor.query(metric);
  if (typeof samples === 'string' || samples.length === 0) return `no target exports ${metric}`;
  const values = samples.slice(0, SAMPLES_SHOWN).map(({ value }) => String(Number(value.toPrecision(6))));
  const more = samples.length > SAMPLES_SHOWN ? ` (of ${samples.length} series)` : '';
  return `${metric} = ${values.join(', ')}${more}`;
}
