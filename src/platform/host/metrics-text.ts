/** One sample of a scrape: labels as (name, value) pairs in ascending order of the name. */
export interface Sample {
  readonly name: string;
  readonly labels: readonly (readonly [string, string])[];
  readonly value: number;
}

/** Samples in Prometheus's text exposition format, one line each. */
export function metricsText(samples: readonly Sample[]): string {
  return samples.map((sample) => `${sample.name}${labelsText(sample.labels)} ${valueText(sample.value)}\n`).join('');
}

function labelsText(labels: Sample['labels']): string {
  if (labels.length === 0) return '';
  const quoted = (value: string): string =>
    value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
  return `{${labels.map(([name, value]) => `${name}="${quoted(value)}"`).join(',')}}`;
}

export function valueText(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return '+Inf';
  if (value === Number.NEGATIVE_INFINITY) return '-Inf';
  return String(value);
}
