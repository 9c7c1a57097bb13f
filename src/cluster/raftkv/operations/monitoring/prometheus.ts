import { isSeq, parseDocument } from 'yaml';
import type { IncidentLog } from '../../../../engine/operations.ts';
import type { HttpAnswer, HttpRequest } from '../../../../platform/host/host-fleet.ts';
import { jsonAnswer, queryAnswer } from '../../../../platform/host/prometheus-api.ts';

export const PROMETHEUS_PORT = 9090;
const FOLDER = '/etc/prometheus/';

function listAt<Entry>(text: string, path: readonly (string | number)[]): Entry[] {
  const node = parseDocument(text).getIn(path);
  return isSeq(node) ? (node.toJSON() as Entry[]) : [];
}

/** The container of Prometheus on the monitor. Series and alerts are those of the scenario's monitor. */
export class Prometheus {
  isUp = true;
  /** `node1:8080`; null until somebody configures it: whoever is a member. */
  targets: readonly string[] | null = null;
  /** Texts by their paths in the container; null in the first container. */
  mounted: ReadonlyMap<string, string> | null = null;
  private ruleTexts: readonly string[] | null = null;
  private readonly log: IncidentLog;

  constructor(log: IncidentLog) {
    this.log = log;
  }

  /** As in Prometheus, a rule file that is not there is no mistake. */
  start(): void {
    const { mounted } = this;
    this.isUp = true;
    this.targets = null;
    if (mounted === null) return;
    const config = mounted.get(`${FOLDER}prometheus.yml`) ?? '';
    this.targets = listAt(config, ['scrape_configs', 0, 'static_configs', 0, 'targets']).map(String);
    this.ruleTexts = listAt(config, ['rule_files']).flatMap((name) => mounted.get(`${FOLDER}${name}`) ?? []);
  }

  stop(): void {
    this.isUp = false;
    this.targets = [];
  }

  answer(request: HttpRequest, nowMs: number): HttpAnswer | null {
    if (!this.isUp) return null;
    if (request.path === '/api/v1/query') return queryAnswer(request, nowMs, (text) => this.log.query(text));
    if (request.path === '/api/v1/alerts') {
      const firing = this.log.alerts().filter(({ resolvedUs }) => resolvedUs < 0);
      const alerts = firing.map(({ name, severity }) => ({ labels: { alertname: name, severity }, state: 'firing' }));
      return jsonAnswer(200, { status: 'success', data: { alerts } });
    }
    if (request.path !== '/api/v1/rules') return { code: 404, contentType: 'text/plain', body: '404 page not found\n' };
    const texts = this.ruleTexts ?? this.log.rules().files.map(({ text }) => text);
    return jsonAnswer(200, { status: 'success', data: { groups: texts.flatMap((text) => listAt(text, ['groups'])) } });
  }
}
