import { SECOND, type Us } from '../../sim/time.ts';
import { parseDuration } from './promql/literals.ts';
import type { RefusedRule, Rule, RuleGroup, RuleSet } from './rule.ts';
import { LOOKBACK_US } from './series.ts';

const ALERT_SERIES = ['ALERTS', 'ALERTS_FOR_STATE'];

/**
 * Keeps the alerts with one of the `ids`, and of the other rules those whose results they read: recorded metrics, and alerts that
 * `ALERTS` is asked about. Throws for an id that no rule has, or that belongs to a refused one.
 */
export function selectRules(
  all: readonly RuleGroup[],
  refused: readonly RefusedRule[],
  ids: ReadonlySet<string> | undefined,
): RuleSet {
  refuseUnknown(all, refused, ids);
  const wanted = new Set<Rule>();
  for (const { rules } of all) for (const rule of rules) if (ids === undefined || ids.has(rule.id)) wanted.add(rule);
  const heard = new Set(wanted);
  if (ids === undefined) for (const { sequence } of all) for (const rule of sequence) wanted.add(rule);
  else addFeeders(wanted, all);
  const groups: RuleGroup[] = [];
  const metrics = new Set<string>();
  let retentionUs: Us = LOOKBACK_US;
  let readsAlerts = false;
  for (const group of all) {
    const sequence = group.sequence.filter((rule) => wanted.has(rule));
    if (sequence.length > 0) groups.push({ ...group, rules: group.rules.filter((rule) => heard.has(rule)), sequence });
    for (const rule of sequence) {
      const { expr } = rule;
      const queryUs = rule.kind === 'alert' ? Math.max(0, ...rule.queries.map(spanUs)) : 0;
      retentionUs = Math.max(retentionUs, expr.reachUs + group.queryOffsetUs, queryUs);
      if (expr.isPinned) retentionUs = Number.POSITIVE_INFINITY;
      for (const metric of expr.metrics) metrics.add(metric);
      readsAlerts ||= ALERT_SERIES.some((name) => reads(rule, name));
    }
  }
  return { groups, retentionUs, metrics: [...metrics], refused, readsAlerts };
}

function refuseUnknown(
  all: readonly RuleGroup[],
  refused: readonly RefusedRule[],
  ids: ReadonlySet<string> | undefined,
): void {
  if (ids === undefined) return;
  const known = new Set(all.flatMap(({ rules }) => rules.map(({ id }) => id)));
  for (const id of ids) {
    if (known.has(id)) continue;
    const beyond = refused.find((rule) => rule.id === id);
    throw new Error(
      beyond === undefined
        ? `ruleset names alert id ${id}, which no loaded rule has; known ids: ${[...known].join(', ')}`
        : `ruleset names alert id ${id}, which is refused (${beyond.file}:${beyond.line}): ${beyond.reason}`,
    );
  }
}

/** Adds, until nothing changes, each rule whose result a wanted one reads. */
function addFeeders(wanted: Set<Rule>, all: readonly RuleGroup[]): void {
  const asksAlerts = [...wanted].some((rule) => ALERT_SERIES.some((name) => reads(rule, name)));
  const others = all
    .flatMap(({ sequence }) => sequence)
    .filter((rule) => !wanted.has(rule) && (asksAlerts || rule.kind === 'record'));
  if (others.length === 0) return;
  for (let size = -1; size !== wanted.size;) {
    size = wanted.size;
    for (const rule of others) {
      if (!wanted.has(rule) && [...wanted].some((reader) => feeds(rule, reader))) wanted.add(rule);
    }
  }
}

function feeds(rule: Rule, reader: Rule): boolean {
  if (rule.kind === 'record') return reads(reader, rule.record);
  if (!ALERT_SERIES.some((name) => reads(reader, name))) return false;
  const texts = reader.kind === 'alert' ? [reader.exprText, ...reader.queries] : [];
  const named = texts.flatMap((text) => [...text.matchAll(/alertname\s*=\s*["'`]([^"'`]+)/g)].map((match) => match[1]));
  return named.length === 0 || named.includes(rule.alert);
}

/** Whether a rule reads a metric, as far as its texts tell: a selector without a name may read any. */
function reads(rule: Rule, metric: string): boolean {
  const { metrics } = rule.expr;
  if (metrics.includes(metric) || metrics.includes('')) return true;
  return rule.kind === 'alert' && rule.queries.some((text) => text.includes(metric));
}

/** At most so far looks back a query whose text is known in parts only: all durations in it, one after the other. */
function spanUs(text: string): Us {
  const found = text.match(/(?:\d+(?:ms|[smhdwy]))+/g) ?? [];
  return found.reduce((sum, each) => sum + (parseDuration(each) ?? 0), LOOKBACK_US) + SECOND;
}
