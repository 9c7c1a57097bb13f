/** The parts of Prometheus's HTTP API that runbooks ask. */

import type { IncidentLog } from '../../../engine/operations.ts';
import { valueAt } from '../../../platform/host/documents.ts';
import type { HttpAnswer, HttpRequest } from '../../../platform/host/host-fleet.ts';
import { valueText } from '../../../platform/host/metrics-text.ts';
import { jsonAnswer, queryAnswer } from '../../../platform/host/prometheus-api.ts';
import { gap } from '../../../platform/host/tool.ts';
import { isoText, parseDurationUs } from '../../../platform/host/wall-time.ts';
import { parseYaml } from '../../../platform/host/yaml-documents.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { machineAt, type Site } from '../site.ts';
import type { Scraper } from './scraper.ts';

/** Prometheus's limit for a range query. */
const POINTS_MAX = 11_000;

const success = (data: unknown): HttpAnswer => jsonAnswer(200, { status: 'success', data });
const rejection = (error: string): HttpAnswer => jsonAnswer(400, { status: 'error', errorType: 'bad_data', error });
const listAt = (value: unknown, ...path: string[]): unknown[] => [valueAt(value, ...path) ?? []].flat();

export class Prometheus {
  private readonly site: Site;
  private readonly log: IncidentLog;
  private readonly scraper: Scraper;

  constructor(site: Site, log: IncidentLog, scraper: Scraper) {
    this.site = site;
    this.log = log;
    this.scraper = scraper;
  }

  answer(request: HttpRequest): HttpAnswer {
    const { path, query, body } = request;
    const given = new URLSearchParams(`${body}&${query}`);
    if (/^\/-\/(healthy|ready)$/.test(path))
      return {
        code: 200,
        contentType: 'text/plain; charset=utf-8',
        body: `Prometheus Server is ${path.endsWith('ready') ? 'Ready' : 'Healthy'}.\n`,
      };
    switch (path) {
      case '/api/v1/query': {
        const atUs = this.timeOf(given.get('time')) ?? this.site.engine.world.nowUs;
        return queryAnswer(request, this.wallMs(atUs), (promql) => this.log.query(promql, atUs));
      }
      case '/api/v1/query_range':
        return this.range(given);
      case '/api/v1/alerts':
        return success({ alerts: this.alerts() });
      case '/api/v1/rules':
        return success({ groups: this.groups(given.get('type') ?? '') });
      case '/api/v1/targets':
        return success({ activeTargets: this.targets(), droppedTargets: [] });
      case '/api/v1/label/__name__/values':
        return success([...this.scraper.names].sort());
      default:
        return gap({ name: 'curl' }, `${path} of Prometheus`);
    }
  }

  private wallMs(atUs: Us): number {
    return this.site.engine.plan.startWallMs + Math.floor(atUs / MS);
  }

  /** Seconds since 1970 or RFC 3339, in virtual time. */
  private timeOf(text: string | null): Us | null {
    const ms = /^\d+(\.\d+)?$/.test(text ?? '')
      ? Number(text) * 1_000
      : /^\d{4}-.*(Z|[+-]\d\d:\d\d)$/.test(text ?? '')
        ? Date.parse(text!)
        : Number.NaN;
    return Number.isNaN(ms) ? null : Math.floor((ms - this.wallMs(0)) * MS);
  }

  private range(given: URLSearchParams): HttpAnswer {
    const [startUs, endUs] = [this.timeOf(given.get('start')), this.timeOf(given.get('end'))];
    const stepUs = parseDurationUs(given.get('step') ?? '');
    if (startUs === null || endUs === null || !stepUs)
      return rejection(`invalid parameter "${startUs === null ? 'start' : endUs === null ? 'end' : 'step'}"`);
    if ((endUs - startUs) / stepUs > POINTS_MAX)
      return rejection('exceeded maximum resolution of 11,000 points per timeseries');
    const series = new Map<string, { metric: unknown; values: [number, string][] }>();
    for (let atUs = startUs; atUs <= endUs; atUs += stepUs) {
      const samples = this.log.query(given.get('query') ?? '', atUs);
      if (typeof samples === 'string') return rejection(samples);
      for (const { name, labels, value } of samples) {
        const metric = Object.fromEntries(name === '' ? labels : [['__name__', name], ...labels]);
        const key = JSON.stringify(metric);
        if (!series.has(key)) series.set(key, { metric, values: [] });
        series.get(key)!.values.push([this.wallMs(atUs) / 1_000, valueText(value)]);
      }
    }
    return success({ resultType: 'matrix', result: [...series.values()] });
  }

  private alerts(): { labels: Record<string, string>; state: string; activeAt: string }[] {
    return this.log
      .alerts()
      .filter(({ resolvedUs }) => resolvedUs < 0)
      .map(({ name, labels, pendingUs }) => ({
        labels: {
          alertname: name,
          ...Object.fromEntries(
            labels
              .split(/,(?=\w+=)/)
              .filter(Boolean)
              .map((pair) => pair.split(/=(.*)/s, 2)),
          ),
        },
        state: 'firing',
        activeAt: isoText(this.wallMs(pendingUs)),
      }));
  }

  /** `type` is `alert`, `record` or ''. An alert whose expression holds and which does not fire counts as pending. */
  private groups(type: string): unknown[] {
    const firing = this.alerts();
    const ruleOf = (rule: unknown): unknown => {
      const [alert, query] = [valueAt(rule, 'alert'), String(valueAt(rule, 'expr'))];
      const common = {
        name: alert ?? valueAt(rule, 'record'),
        query,
        labels: valueAt(rule, 'labels') ?? {},
        health: 'ok',
      };
      if (alert === undefined) return { ...common, type: 'recording' };
      const [alerts, found] = [firing.filter(({ labels }) => labels['alertname'] === alert), this.log.query(query)];
      const state =
        alerts.length > 0 ? 'firing' : typeof found !== 'string' && found.length > 0 ? 'pending' : 'inactive';
      const duration = (parseDurationUs(String(valueAt(rule, 'for') ?? 0)) ?? 0) / SECOND;
      return { ...common, state, duration, annotations: valueAt(rule, 'annotations') ?? {}, alerts, type: 'alerting' };
    };
    return this.log.rules().files.flatMap(({ file, text }) => {
      const document = parseYaml(text);
      return [...listAt(document, 'groups'), ...listAt(document, 'spec', 'groups')].map((group) => ({
        name: valueAt(group, 'name'),
        file,
        rules: listAt(group, 'rules')
          .filter((rule) => type === '' || valueAt(rule, type) !== undefined)
          .map(ruleOf),
      }));
    });
  }

  private targets(): unknown[] {
    return this.scraper.targets().map(({ host, job, labels: own, scrape }) => {
      const labels = { instance: machineAt(this.site, host).name, job, ...own };
      const [place = `${labels.instance}/metrics`, lastError = ''] =
        [...this.scraper.problems].find(([each]) => each.startsWith(`${labels.instance}/`)) ?? [];
      return {
        labels,
        scrapePool: job,
        scrapeUrl: `http://${place}`,
        lastError,
        health: scrape() === null ? 'down' : 'up',
        scrapeInterval: '15s',
      };
    });
  }
}
