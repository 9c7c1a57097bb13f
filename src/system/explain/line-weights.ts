/** How much a line of a service says about a failure, before anything is known about that failure. */
import type { FailedRun } from '../../engine/narrator.ts';
import type { TraceEvent } from '../../sim/events.ts';
import type { TraceRecord } from '../../sim/trace.ts';
import type { ProgramLine } from './story.ts';

const [SILENT, MINOR, USUAL, SLOW, TROUBLE, CRASH] = [0, 2.5, 3, 4, 5, 7];

const BY_TYPE: Partial<Record<TraceEvent['type'], number>> = {
  // The violation, or the fault, says the same.
  assertion: SILENT,
  restart: SILENT,
  print: MINOR,
  close: MINOR,
  'peer-close': MINOR,
  'body-end': MINOR,
  'clean-exit': MINOR,
  'slow-call': SLOW,
  failure: TROUBLE,
  'failed-request': TROUBLE,
  'abandoned-request': TROUBLE,
  'network-error': TROUBLE,
  'killed-in-call': TROUBLE,
  exit: TROUBLE,
  'error-exit': TROUBLE,
  signal: TROUBLE,
  denial: TROUBLE,
  crash: CRASH,
};

/** The codes of the system and of servers, which a line may quote. */
const ERROR_CODE = /\bE[A-Z]{4,}\b|EIO|ERROR|FATAL/;
const REST_OF_PRINTED_ERROR = /^(\s+at |\s+\w+: |\}$)/;
const OF_METRICS = /# (HELP|TYPE) |\/proc\/self\/(status|fd|limits)\b/;
const SCRAPER = 'prometheus';

export function lineWeight(text: string, { event, data }: TraceRecord): number {
  const weight = (event && BY_TYPE[event.type]) ?? USUAL;
  if (weight === SILENT || data?.text.startsWith('BEGIN') || data?.outcome === 'BEGIN') return SILENT;
  if (event?.type === 'print' && REST_OF_PRINTED_ERROR.test(event.line)) return SILENT;
  if (data?.mishap || ERROR_CODE.test(text) || (event?.type === 'response' && event.status >= 500))
    return Math.max(weight, TROUBLE);
  return data?.outcome === 'COMMIT' ? MINOR : weight;
}

/** What Prometheus and the exporters do every 15 s in a scenario explains nothing. */
export function isOfScrape({ records, nameOf }: FailedRun, { place, event, text }: ProgramLine): boolean {
  const { data } = records[place]!;
  if (data !== undefined) return nameOf(data.client) === SCRAPER;
  return event?.type === 'peer-close' ? text.includes(SCRAPER) : OF_METRICS.test(text);
}
