import { parseDocument } from 'yaml';
import type { HttpAnswer, HttpRequest } from '../../../../platform/host/host-fleet.ts';
import { jsonAnswer } from '../../../../platform/host/prometheus-api.ts';
import { PROMETHEUS_PORT, type Prometheus } from './prometheus.ts';

export const GRAFANA_PORT = 3000;
/** admin:admin */
const LOGIN = 'Authorization: Basic YWRtaW46YWRtaW4=';
const PROXY = '/api/datasources/proxy/1';

/** The calls of Grafana's API behind the runbook's clicks: one data source, dashboards, and their queries. */
export class Grafana {
  private readonly prometheus: Prometheus;
  private source = '';
  private readonly dashboards = new Map<string, unknown>();

  constructor(prometheus: Prometheus) {
    this.prometheus = prometheus;
  }

  answer(request: HttpRequest, nowMs: number): HttpAnswer {
    const { method, path, headers, body } = request;
    if (!headers.includes(LOGIN)) return jsonAnswer(401, { message: 'Unauthorized' });
    if (path.startsWith(PROXY)) {
      const isRight = this.source === `http://prometheus:${PROMETHEUS_PORT}`;
      const answer = isRight ? this.prometheus.answer({ ...request, path: path.slice(PROXY.length) }, nowMs) : null;
      return answer ?? jsonAnswer(502, { message: 'Bad Gateway' });
    }
    if (method === 'POST') return this.save(path, body);
    const dashboard = this.dashboards.get(path.replace('/api/dashboards/uid/', ''));
    return dashboard === undefined ? jsonAnswer(404, { message: 'Not found' }) : jsonAnswer(200, { dashboard });
  }

  private save(path: string, body: string): HttpAnswer {
    const posted = parseDocument(body);
    const [url, uid] = [posted.get('url'), posted.getIn(['dashboard', 'uid'])];
    if (path === '/api/datasources' && typeof url === 'string') {
      this.source = url;
      return jsonAnswer(200, { id: 1, message: 'Datasource added' });
    }
    if (path !== '/api/dashboards/db' || typeof uid !== 'string')
      return jsonAnswer(400, { message: 'bad request data' });
    this.dashboards.set(uid, posted.get('dashboard'));
    return jsonAnswer(200, { status: 'success', uid, url: `/d/${uid}` });
  }
}
