import type { HttpAnswer, HttpRequest } from './host-fleet.ts';
import { type Sample, valueText } from './metrics-text.ts';

export function jsonAnswer(code: number, value: unknown): HttpAnswer {
  return { code, contentType: 'application/json', body: `${JSON.stringify(value)}\n` };
}

/** `/api/v1/query` of Prometheus, for the present instant. `evaluate` answers a text to what is no query. */
export function queryAnswer(
  { query, body }: HttpRequest,
  nowMs: number,
  evaluate: (promql: string) => readonly Sample[] | string,
): HttpAnswer {
  const samples = evaluate(new URLSearchParams(`${body}&${query}`).get('query') ?? '');
  if (typeof samples === 'string') return jsonAnswer(400, { status: 'error', errorType: 'bad_data', error: samples });
  const result = samples.map(({ name, labels, value }) => ({
    metric: Object.fromEntries(name === '' ? labels : [['__name__', name], ...labels]),
    value: [nowMs / 1_000, valueText(value)],
  }));
  return jsonAnswer(200, { status: 'success', data: { resultType: 'vector', result } });
}

/** `/api/v1/alerts`, with those that fire. */
export function alertsAnswer(records: readonly { name: string; severity: string; resolvedUs: number }[]): HttpAnswer {
  const firing = records.filter(({ resolvedUs }) => resolvedUs < 0);
  const alerts = firing.map(({ name, severity }) => ({ labels: { alertname: name, severity }, state: 'firing' }));
  return jsonAnswer(200, { status: 'success', data: { alerts } });
}
