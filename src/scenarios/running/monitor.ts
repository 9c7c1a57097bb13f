import type { Engine } from '../../engine/engine.ts';
import type { MetricSample, Target } from '../../engine/operations.ts';
import type { AlertRecord } from '../../plan/result.ts';
import { labelsOf, type Sample } from '../../platform/alerts/labels.ts';
import { type Expr, PromqlError } from '../../platform/alerts/promql/ast.ts';
import { compileExpr, compilePromql } from '../../platform/alerts/promql/compile.ts';
import type { RuleSet } from '../../platform/alerts/rule.ts';
import { RuleEngine } from '../../platform/alerts/rules.ts';
import { SCRAPE_INTERVAL_US, ScrapeTarget } from '../../platform/alerts/scrape.ts';
import { LOOKBACK_US, SeriesStore } from '../../platform/alerts/series.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';

/**
 * The monitoring of a scenario run: every 15 virtual seconds it scrapes each target that it can reach and evaluates
 * the rules. It stands on a host of its own, so a partition can blind it.
 */
export class Monitor {
  readonly engine: RuleEngine;
  /** How far back the longest range of a rule looks that must fire in this run: it clears no sooner. */
  readonly longestRangeUs: Us;
  private readonly world: World;
  private readonly epochUs: Us;
  private readonly host: number;
  private readonly store: SeriesStore;
  /** Those of the last scrape, by host and job. */
  private targets: ReadonlyMap<string, ScrapeTarget>;
  private readonly severities: ReadonlyMap<string, string>;
  private readonly names: ReadonlyMap<string, string>;

  constructor({ plan, world }: Engine, host: number, rules: RuleSet, retentionUs = 0) {
    this.world = world;
    this.host = host;
    this.targets = new Map();
    const paging = new Set(plan.alerts?.mustFire.map(({ id }) => id));
    const reaches = rules.groups.flatMap(({ rules: list }) => list.filter(({ id }) => paging.has(id)));
    this.longestRangeUs = Math.max(LOOKBACK_US, ...reaches.map(({ expr }) => expr.reachUs));
    this.store = new SeriesStore(Math.max(retentionUs, rules.retentionUs));
    this.epochUs = plan.startWallMs * 1_000;
    this.engine = new RuleEngine(rules, this.store, this.epochUs);
    const severities = new Map<string, string>();
    const names = new Map<string, string>();
    for (const group of rules.groups) {
      for (const rule of group.rules) {
        names.set(rule.id, rule.alert);
        severities.set(rule.id, rule.labels.find(([key]) => key === 'severity')?.[1] ?? '');
      }
    }
    this.severities = severities;
    this.names = names;
  }

  /** One scrape of these targets and one evaluation of all rules. Returns the alerts that have begun to fire. */
  tick(targets: readonly Target[]): string[] {
    const { world } = this;
    const present = new Map<string, ScrapeTarget>();
    for (const target of targets) {
      const key = `${target.host} ${target.job} ${Object.values(target.labels ?? {})}`;
      const series = this.targets.get(key) ?? this.discover(target);
      present.set(key, series);
      this.scrape(target, series);
    }
    for (const [key, series] of this.targets) if (!present.has(key)) series.removed(world.nowUs);
    this.targets = present;
    return this.engine.evaluate(world.nowUs).flatMap(({ id, to }) => (to === 'firing' ? [id] : []));
  }

  private discover({ host, job, labels }: Target): ScrapeTarget {
    const instance = (this.world.machines[host] as Machine).name;
    return new ScrapeTarget(this.store, labelsOf(Object.entries({ instance, job, ...labels })));
  }

  private scrape(target: Target, series: ScrapeTarget): void {
    const { network, nowUs } = this.world;
    const cut = network.isCut(this.host, target.host) || network.isCut(target.host, this.host);
    const samples = cut ? null : target.scrape();
    if (samples === null) series.failed(nowUs);
    else series.answered(nowUs, samples);
  }

  /** The answer to PromQL over the last minutes, or what is wrong with it. */
  query(text: string, timeUs = this.world.nowUs): readonly MetricSample[] | string {
    try {
      return compilePromql(text).evaluate({ store: this.store, epochUs: this.epochUs, timeUs });
    } catch (error) {
      if (error instanceof PromqlError) return error.message;
      throw error;
    }
  }

  /** The results of an expression at each scrape since that time, as far as the series are kept. */
  history(expr: Expr, sinceUs: Us): (readonly Sample[])[] {
    const { store, epochUs } = this;
    const results: (readonly Sample[])[] = [];
    try {
      const { evaluate } = compileExpr(expr);
      const firstUs = Math.ceil(sinceUs / SCRAPE_INTERVAL_US) * SCRAPE_INTERVAL_US;
      for (let timeUs = firstUs; timeUs <= this.world.nowUs; timeUs += SCRAPE_INTERVAL_US)
        results.push([...evaluate({ store, epochUs, timeUs })]);
    } catch (error) {
      if (!(error instanceof PromqlError)) throw error;
    }
    return results;
  }

  /** First time at which one of `ids` fired (any alert for an empty list), or -1. */
  firstFiringUs(ids: readonly string[]): Us {
    for (const step of this.engine.transitions) {
      if (step.to === 'firing' && (ids.length === 0 || ids.includes(step.id))) return step.atUs;
    }
    return -1;
  }

  /** Ids that fire at this moment. */
  firing(): string[] {
    return this.engine
      .states()
      .filter((state) => state.phase === 'firing')
      .map((state) => state.id);
  }

  /** Every firing of every alert, in order. */
  records(): AlertRecord[] {
    const records: AlertRecord[] = [];
    for (const step of this.engine.transitions) {
      if (step.to !== 'firing') continue;
      const labels = step.labels.map(([key, value]) => `${key}=${value}`).join(',');
      const pending = this.engine.transitions.findLast(
        (other) =>
          other.id === step.id && other.labels === step.labels && other.to === 'pending' && other.atUs <= step.atUs,
      );
      const resolved = this.engine.transitions.find(
        (other) =>
          other.id === step.id && other.labels === step.labels && other.to === 'resolved' && other.atUs >= step.atUs,
      );
      records.push({
        id: step.id,
        name: this.names.get(step.id) ?? step.alert,
        severity: this.severities.get(step.id) ?? '',
        labels,
        pendingUs: pending?.atUs ?? step.atUs,
        firingUs: step.atUs,
        resolvedUs: resolved?.atUs ?? -1,
      });
    }
    return records;
  }
}
