/** For a user's system: where an alert's rule is written, and whether anything exports the metrics that it reads. */

import type { Engine } from '../../engine/engine.ts';
import type { Operations } from '../../engine/operations.ts';
import type { Property } from '../../engine/property.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { UserError } from '../../plan/user-error.ts';
import type { AlertRule, Rule, RuleSet } from '../../platform/alerts/rule.ts';
import { type History, valueText } from './alert-values.ts';

type Offered = NonNullable<Operations['offered']>;

/** Metrics of exporters that a production cluster has, and the simulation does not. */
const OF_OTHER_EXPORTERS = /^(node|kube|kubelet|container|probe|prometheus|alertmanager|haproxy|nginx|pgbouncer)_/;
const FLAT = /^(process_(cpu|resident|virtual|heap|open)_|nodejs_(heap|external|eventloop|gc)_)/;
/** A service may use these prefixes too, so such a name may be misspelled or only not simulated. */
const OF_SERVERS = /^(pg|redis)_/;

export class RuleSources {
  private readonly all: readonly Rule[];
  private readonly offered: Offered;
  private readonly history: History;

  constructor({ groups }: RuleSet, offered: Offered, history: History) {
    this.history = history;
    this.all = groups.flatMap(({ sequence }) => sequence);
    this.offered = offered;
  }

  /** The facts about an alert that did not do what it should. */
  factsOf(id: string): FindingFacts {
    const rule = this.alerts.find((each) => each.id === id);
    if (rule === undefined) return {};
    const missing = this.missing(rule);
    const foreign = missing.find((name) => OF_OTHER_EXPORTERS.test(name));
    const place = `${rule.file}:${rule.line}`;
    if (foreign !== undefined) {
      throw new UserError(
        `${place}: the alert ${id} reads ${foreign}, and firedrill does not simulate its exporter`,
        'choose an alert on metrics that `firedrill reference metrics` lists',
      );
    }
    const flat = rule.expr.metrics.find((name) => FLAT.test(name));
    if (flat !== undefined) {
      throw new UserError(
        `${place}: the alert ${id} reads ${flat}, which never changes here, because programs use no CPU time or memory`,
        'choose an alert on another metric',
      );
    }
    if (missing.length === 0) return { place, value: valueText(rule, this.history) };
    const failed = [...this.offered.problems].map(([target, why]) => `; the scrape of ${target} failed: ${why}`);
    const hint = missing.some((name) => OF_SERVERS.test(name)) ? '; `reference metrics` lists what is simulated' : '';
    return { place, problem: `no target exports ${missing.join(' or ')}${failed.join('')}${hint}` };
  }

  /** An alert that reads a metric of which no service has ever heard cannot fire, in this incident or in any other. */
  deadRules(engine: Engine): Property {
    return {
      id: 'INV-ALERT-FIRES',
      onEvent: ({ kind }) => {
        if (kind !== 'alerts-due') return;
        for (const rule of this.alerts.filter(({ id }) => engine.plan.alerts?.rules.includes(id))) {
          const missing = this.missing(rule);
          const mayBeOurGap = missing.some((name) => OF_OTHER_EXPORTERS.test(name) || OF_SERVERS.test(name));
          // Such rules are written for metrics that may be missing.
          if (missing.length === 0 || mayBeOurGap || /\b(absent|absent_over_time|or|unless)\b/.test(rule.exprText))
            continue;
          if (engine.running)
            engine.report('INV-ALERT-FIRES', 'no-such-metric', { alert: rule.id, ...this.factsOf(rule.id) });
        }
      },
    };
  }

  private get alerts(): AlertRule[] {
    return this.all.filter((rule) => rule.kind === 'alert');
  }

  /** It follows recording rules to the metrics that they read. */
  private missing({ expr }: Rule, seen = new Set<string>(['', 'ALERTS', 'ALERTS_FOR_STATE'])): string[] {
    return expr.metrics.flatMap((name) => {
      if (seen.has(name) || this.offered.names.has(name)) return [];
      seen.add(name);
      const records = this.all.filter((rule) => rule.kind === 'record' && rule.record === name);
      return records.length === 0 ? [name] : records.flatMap((rule) => this.missing(rule, seen));
    });
  }
}
