import { SECOND, type Us } from '../../sim/time.ts';
import { dropLabels, formatLabels, type Labels, labelKey, overlayLabels, type Sample } from './labels.ts';
import { PromqlError } from './promql/ast.ts';
import type { EvalContext, PrometheusMajor } from './promql/selectors.ts';
import { QueryCache } from './query-cache.ts';
import type { AlertRule, RecordingRule, Rule, RuleGroup, RuleSet } from './rule.ts';
import type { SeriesStore } from './series.ts';
import type { Template } from './template/template.ts';
import { WrittenSeries } from './written-series.ts';

export type AlertPhase = 'inactive' | 'pending' | 'firing' | 'resolved';

/** One step of one alert instance. `value` is the expression's value, of the last evaluation that matched for a step away from it. */
export interface AlertTransition {
  readonly alert: string;
  readonly id: string;
  readonly labels: Labels;
  readonly from: AlertPhase;
  readonly to: AlertPhase;
  readonly atUs: Us;
  readonly value: number;
}

/** An alert instance that is pending, firing or resolved. `activeAtUs` is when its expression began to match. */
export interface AlertState {
  readonly alert: string;
  readonly id: string;
  readonly labels: Labels;
  readonly phase: 'pending' | 'firing' | 'resolved';
  readonly activeAtUs: Us;
  readonly sinceUs: Us;
  readonly value: number;
  readonly annotations: readonly (readonly [string, string])[];
}

/** A rule whose expression failed while it was evaluated; its instances stay as they were, as in Prometheus. */
export interface EvaluationFailure {
  readonly alert: string;
  readonly id: string;
  readonly message: string;
  readonly firstAtUs: Us;
  readonly lastAtUs: Us;
  readonly count: number;
}

interface Instance {
  readonly labels: Labels;
  sample: Sample;
  phase: 'pending' | 'firing' | 'resolved';
  activeAtUs: Us;
  sinceUs: Us;
  matchedAtUs: Us;
  /** Since when it fires without a match because of `keep_firing_for`; -1 while it matches. */
  keptSinceUs: Us;
}

type Matches = ReadonlyMap<string, { readonly labels: Labels; readonly sample: Sample }>;

interface RuleRun {
  readonly rule: Rule;
  /** False for an alert that is evaluated only because another one reads its series. */
  readonly isHeard: boolean;
  readonly instances: Map<string, Instance>;
  /** The series that a recording rule makes, or `ALERTS` and `ALERTS_FOR_STATE` of an alert. */
  readonly written: WrittenSeries | undefined;
}

interface GroupRun {
  readonly group: RuleGroup;
  readonly runs: readonly RuleRun[];
  nextAtUs: Us;
}

/**
 * Evaluates rules in virtual time, as Prometheus's rule manager does: an instance (one label set of an alert's result) is
 * pending while its expression matches for less than `for`, then firing; when it matches no longer, a pending one is
 * inactive at once and a firing one resolved. `for` is measured between evaluations.
 */
export class RuleEngine {
  /** Every step so far, in order. */
  readonly transitions: AlertTransition[] = [];
  private readonly store: SeriesStore;
  private readonly epochUs: Us;
  private readonly prometheus: PrometheusMajor;
  private readonly groups: readonly GroupRun[];
  private readonly failed = new Map<Rule, EvaluationFailure>();
  private readonly queries = new QueryCache();
  private lastUs = -1;
  private nextPruneUs = 0;

  /**
   * `epochUs` is the wall-clock instant of virtual time 0 for `time()`: microseconds since 1970, in the clock in which exporters
   * write their timestamps; `prometheus` is the major version whose rules count. Throws if the store keeps less than the
   * rules read.
   */
  constructor(rules: RuleSet, store: SeriesStore, epochUs: Us, prometheus: PrometheusMajor = 3) {
    if (store.retentionUs < rules.retentionUs) {
      throw new Error(
        `the store keeps ${store.retentionUs} us but the rules read back ${rules.retentionUs} us: build it with RuleSet.retentionUs`,
      );
    }
    this.store = store;
    this.epochUs = epochUs;
    this.prometheus = prometheus;
    this.groups = rules.groups.map((group) => ({
      group,
      runs: group.sequence.map((rule) => ({
        rule,
        isHeard: rule.kind === 'alert' && group.rules.includes(rule),
        instances: new Map<string, Instance>(),
        written: rule.kind === 'record' || rules.readsAlerts ? new WrittenSeries(store) : undefined,
      })),
      nextAtUs: 0,
    }));
  }

  /** Evaluates the groups that are due and returns the new steps. Call it once per evaluation interval, after the scrapes. */
  evaluate(timeUs: Us): readonly AlertTransition[] {
    if (timeUs <= this.lastUs) throw new Error(`evaluation at ${timeUs} us is not after the one at ${this.lastUs} us`);
    this.lastUs = timeUs;
    const before = this.transitions.length;
    for (const run of this.groups) {
      if (timeUs < run.nextAtUs) continue;
      run.nextAtUs = timeUs + run.group.intervalUs;
      const context = this.contextAt(timeUs - run.group.queryOffsetUs);
      for (const ruleRun of run.runs) {
        if (ruleRun.rule.kind === 'alert') this.evaluateAlert(ruleRun, ruleRun.rule, run.group, context, timeUs);
        else this.evaluateRecord(ruleRun, ruleRun.rule, run.group, context, timeUs);
      }
    }
    if (timeUs >= this.nextPruneUs) {
      this.store.prune(timeUs);
      this.nextPruneUs = timeUs + this.store.retentionUs;
    }
    return before === this.transitions.length ? NO_TRANSITIONS : this.transitions.slice(before);
  }

  /** All instances that are pending, firing or resolved, in the order of the rules. */
  states(): AlertState[] {
    const list: AlertState[] = [];
    for (const { runs } of this.groups) {
      for (const { rule, instances, isHeard } of runs) {
        if (rule.kind === 'record' || !isHeard) continue;
        for (const instance of instances.values()) list.push(this.stateOf(rule, instance));
      }
    }
    return list;
  }

  /** True if an alert of this name or of this id (label `id`, else the name) has ever fired. Several rules may share a name, none an id. */
  firedEver(nameOrId: string): boolean {
    return this.transitions.some((step) => step.to === 'firing' && (step.alert === nameOrId || step.id === nameOrId));
  }

  /** True if an alert of this name or id fires now. */
  firing(nameOrId: string): boolean {
    return this.states().some(
      (state) => state.phase === 'firing' && (state.alert === nameOrId || state.id === nameOrId),
    );
  }

  /** Rules that could not be evaluated, one entry per rule. A run that needs its alerts should fail on any. */
  failures(): EvaluationFailure[] {
    return [...this.failed.values()];
  }

  private contextAt(timeUs: Us): EvalContext {
    return { store: this.store, epochUs: this.epochUs, timeUs, prometheus: this.prometheus };
  }

  private evaluateAlert(run: RuleRun, rule: AlertRule, { limit }: RuleGroup, context: EvalContext, timeUs: Us): void {
    let matches: Matches;
    try {
      matches = this.matchesOf(rule, rule.expr.evaluate(context), timeUs);
    } catch (error) {
      if (!(error instanceof PromqlError)) throw error;
      this.recordFailure(rule, error.message, timeUs);
      return;
    }
    if (matches.size === 0 && run.instances.size === 0) return;
    for (const [key, { labels, sample }] of matches) this.match(run, rule, key, labels, sample, timeUs);
    for (const [key, instance] of run.instances) {
      if (instance.matchedAtUs !== timeUs) this.unmatch(run, rule, key, instance, timeUs);
    }
    if (limit > 0 && activeOf(run).length > limit) {
      this.recordFailure(rule, `exceeded limit of ${limit} with ${activeOf(run).length} alerts`, timeUs);
      for (const [key, instance] of run.instances) this.clear(run, rule, key, instance, timeUs);
      return;
    }
    if (run.written !== undefined) this.writeAlerts(run, rule, run.written, context.timeUs);
  }

  private evaluateRecord(
    run: RuleRun,
    rule: RecordingRule,
    { limit }: RuleGroup,
    context: EvalContext,
    timeUs: Us,
  ): void {
    try {
      const samples = rule.expr.evaluate(context);
      if (limit > 0 && samples.length > limit) {
        throw new PromqlError(`exceeded limit of ${limit} with ${samples.length} series`, 0);
      }
      const made = samples.map(({ labels, value }) => {
        return { name: rule.record, labels: overlayLabels(labels, rule.labels), value };
      });
      run.written!.write(made, context.timeUs);
    } catch (error) {
      if (!(error instanceof PromqlError)) throw error;
      this.recordFailure(rule, error.message, timeUs);
    }
  }

  /** What Prometheus says of its alerts in series of their own, so that rules can read them. */
  private writeAlerts(run: RuleRun, { alert }: AlertRule, written: WrittenSeries, timeUs: Us): void {
    const samples = activeOf(run).flatMap(({ labels, phase, activeAtUs }): Sample[] => {
      const named = overlayLabels(labels, [['alertname', alert]]);
      const forState = Math.floor((this.epochUs + activeAtUs) / SECOND);
      return [
        { name: 'ALERTS', labels: overlayLabels(named, [['alertstate', phase]]), value: 1 },
        { name: 'ALERTS_FOR_STATE', labels: named, value: forState },
      ];
    });
    written.write(samples, timeUs);
  }

  private match(run: RuleRun, rule: AlertRule, key: string, labels: Labels, sample: Sample, timeUs: Us): void {
    let instance = run.instances.get(key);
    const from: AlertPhase = instance?.phase ?? 'inactive';
    if (instance === undefined || instance.phase === 'resolved') {
      // Delete first: an instance that comes back takes its place in the order of the latest activation.
      run.instances.delete(key);
      const phase = 'pending';
      instance = { labels, sample, phase, activeAtUs: timeUs, sinceUs: timeUs, matchedAtUs: timeUs, keptSinceUs: -1 };
      run.instances.set(key, instance);
    }
    instance.sample = sample;
    instance.matchedAtUs = timeUs;
    instance.keptSinceUs = -1;
    if (instance.phase === 'pending' && timeUs - instance.activeAtUs >= rule.forUs) {
      instance.phase = 'firing';
      instance.sinceUs = timeUs;
    }
    if (instance.phase !== from) this.step(run, rule, instance, from, instance.phase, timeUs);
  }

  private unmatch(run: RuleRun, rule: AlertRule, key: string, instance: Instance, timeUs: Us): void {
    if (instance.phase === 'firing' && rule.keepFiringForUs > 0) {
      if (instance.keptSinceUs < 0) instance.keptSinceUs = timeUs;
      if (timeUs - instance.keptSinceUs < rule.keepFiringForUs) return;
    }
    this.clear(run, rule, key, instance, timeUs);
  }

  private clear(run: RuleRun, rule: AlertRule, key: string, instance: Instance, timeUs: Us): void {
    if (instance.phase === 'resolved') return;
    if (instance.phase === 'pending') {
      run.instances.delete(key);
      this.step(run, rule, instance, 'pending', 'inactive', timeUs);
      return;
    }
    instance.phase = 'resolved';
    instance.sinceUs = timeUs;
    this.step(run, rule, instance, 'firing', 'resolved', timeUs);
  }

  private step(
    { isHeard }: RuleRun,
    { alert, id }: AlertRule,
    { labels, sample }: Instance,
    from: AlertPhase,
    to: AlertPhase,
    atUs: Us,
  ): void {
    if (isHeard) this.transitions.push({ alert, id, labels, from, to, atUs, value: sample.value });
  }

  private recordFailure(rule: Rule, message: string, atUs: Us): void {
    const alert = rule.kind === 'alert' ? rule.alert : rule.record;
    const id = rule.kind === 'alert' ? rule.id : rule.record;
    const earlier = this.failed.get(rule);
    const firstAtUs = earlier?.firstAtUs ?? atUs;
    const count = (earlier?.count ?? 0) + 1;
    this.failed.set(rule, { alert, id, message: earlier?.message ?? message, firstAtUs, lastAtUs: atUs, count });
  }

  /** The instances that a result stands for: its labels with the rule's own set over them. Throws if two would be the same. */
  private matchesOf(rule: AlertRule, samples: readonly Sample[], timeUs: Us): Matches {
    if (samples.length === 0) return NO_MATCHES;
    const found = new Map<string, { labels: Labels; sample: Sample }>();
    for (const sample of samples) {
      const own = rule.labelTemplates.map(([name, fill]) => [name, this.fill(fill, rule, sample, timeUs)] as const);
      const labels = overlayLabels(dropLabels(sample.labels, ['alertname']), own);
      const key = labelKey(labels);
      if (found.has(key)) {
        throw new PromqlError(
          `two elements of the result have the labels ${formatLabels(labels)} once the rule's labels are set`,
          0,
        );
      }
      found.set(key, { labels, sample });
    }
    return found;
  }

  private stateOf(rule: AlertRule, instance: Instance): AlertState {
    const { sample, labels, phase, activeAtUs, sinceUs, matchedAtUs } = instance;
    const annotations = rule.annotations.map(
      ([name, fill]) => [name, this.fill(fill, rule, sample, matchedAtUs)] as const,
    );
    return { alert: rule.alert, id: rule.id, labels, phase, activeAtUs, sinceUs, value: sample.value, annotations };
  }

  private fill(template: Template, { queries }: AlertRule, sample: Sample, timeUs: Us): string {
    if (queries.length === 0) return template(sample);
    const query = (text: string): readonly Sample[] => this.queries.run(text, this.contextAt(timeUs));
    return template(sample, { query, nowSeconds: (this.epochUs + timeUs) / SECOND });
  }
}

const NO_TRANSITIONS: readonly AlertTransition[] = [];
const NO_MATCHES: Matches = new Map();

function activeOf({ instances }: RuleRun): Instance[] {
  return [...instances.values()].filter(({ phase }) => phase !== 'resolved');
}
