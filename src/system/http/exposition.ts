/** Reads Prometheus's text format and OpenMetrics, as prom-client and OpenTelemetry write them. */
import type { Sample } from '../../platform/host/metrics-text.ts';

const SAMPLE = /^([A-Za-z_:][\w:]*)\s*(?:\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\}\s*|\s)(\S+)/;
const LABEL = /([A-Za-z_]\w*)\s*=\s*"((?:[^"\\]|\\.)*)"/g;
const FAMILY = /^#\s*TYPE\s+(\S+)\s+(\w+)/;
const SUFFIXES: Readonly<Record<string, readonly string[]>> = {
  histogram: ['_bucket', '_sum', '_count'],
  summary: ['', '_sum', '_count'],
};

export interface Exposition {
  readonly samples: readonly Sample[];
  /** The names of all metrics, also of those that have no sample yet. */
  readonly names: readonly string[];
}

export function sampleOf(name: string, value: number, labels: Readonly<Record<string, string>> = {}): Sample {
  return { name, value, labels: Object.entries(labels).sort(([left], [right]) => (left < right ? -1 : 1)) };
}

function numberIn(text: string): number | null {
  if (/^[+-]?inf(inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  return /^nan$/i.test(text) || !Number.isNaN(Number(text)) ? Number(text) : null;
}

/**
 * Answers what is wrong with a text that Prometheus would reject. As there, a label that the target has too becomes
 * `exported_NAME`, and only the first of two equal series counts.
 */
export function readExposition(text: string, targetLabels: readonly string[]): Exposition | string {
  const samples = new Map<string, Sample>();
  const names = new Set<string>();
  const isOpenMetrics = /^# EOF\s*$/m.test(text);
  for (const line of text.split('\n').map((each) => each.trim())) {
    const [, family, type = ''] = FAMILY.exec(line) ?? [];
    const suffixes = isOpenMetrics && type === 'counter' ? ['_total'] : (SUFFIXES[type] ?? ['']);
    if (family !== undefined) for (const suffix of suffixes) names.add(family + suffix);
    if (line === '' || line.startsWith('#')) continue;
    const [, name, inner = '', number = ''] = SAMPLE.exec(line) ?? [];
    const value = numberIn(number);
    if (name === undefined || value === null) return `it cannot read the line ${JSON.stringify(line.slice(0, 60))}`;
    const labels = [...inner.matchAll(LABEL)].flatMap(([, key = '', quoted = '']): [string, string][] => {
      const plain = quoted.replace(/\\(.)/g, (_, letter) => (letter === 'n' ? '\n' : letter));
      return plain === '' ? [] : [[targetLabels.includes(key) ? `exported_${key}` : key, plain]];
    });
    const sample = sampleOf(name, value, Object.fromEntries(labels));
    const key = name + JSON.stringify(sample.labels);
    if (!samples.has(key)) samples.set(key, sample);
    names.add(name);
  }
  return { samples: [...samples.values()], names: [...names] };
}
