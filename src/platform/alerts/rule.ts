import type { Us } from '../../sim/time.ts';
import type { Labels } from './labels.ts';
import type { CompiledExpr } from './promql/compile.ts';
import type { Template } from './template/template.ts';

/** One alerting rule, compiled. `id` is its label `id`, or the alert's name without one; `forUs` is how long it stays pending. */
export interface AlertRule {
  readonly kind: 'alert';
  readonly file: string;
  readonly line: number;
  readonly alert: string;
  readonly id: string;
  readonly exprText: string;
  readonly expr: CompiledExpr;
  readonly forUs: Us;
  /** How long it goes on firing once its expression matches no longer. */
  readonly keepFiringForUs: Us;
  /** The rule's labels as written, in ascending order of name. */
  readonly labels: Labels;
  readonly labelTemplates: readonly (readonly [string, Template])[];
  readonly annotations: readonly (readonly [string, Template])[];
  /** Texts out of which its templates build queries. */
  readonly queries: readonly string[];
}

/** One recording rule: the result of `expr` becomes the metric `record`. */
export interface RecordingRule {
  readonly kind: 'record';
  readonly record: string;
  readonly expr: CompiledExpr;
  readonly labels: Labels;
}

export type Rule = AlertRule | RecordingRule;

export interface RuleGroup {
  readonly name: string;
  readonly intervalUs: Us;
  /** How many alerts or series one rule may have; 0 is no limit. */
  readonly limit: number;
  /** How far in the past the expressions are evaluated. */
  readonly queryOffsetUs: Us;
  /** The alerting rules. */
  readonly rules: readonly AlertRule[];
  /** All that is evaluated, in order: the rules, what they read of other rules' results, and recording rules. */
  readonly sequence: readonly Rule[];
}

/** A rule that is correct and beyond this evaluator; the others of its file load. */
export interface RefusedRule {
  readonly file: string;
  readonly line: number;
  readonly name: string;
  readonly id: string;
  /** What is not supported, by its name. */
  readonly reason: string;
}

/** What a `RuleEngine` runs. `retentionUs` is what the store must keep, `metrics` the metric names that some rule reads. */
export interface RuleSet {
  readonly groups: readonly RuleGroup[];
  readonly retentionUs: Us;
  readonly metrics: readonly string[];
  readonly refused: readonly RefusedRule[];
  /** Whether some rule reads `ALERTS` or `ALERTS_FOR_STATE`, so that these series are written. */
  readonly readsAlerts: boolean;
}
