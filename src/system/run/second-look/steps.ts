/** Cuts the steps that have led to a broken rule out of all that the nodes have done. */
import { isOfType } from '../../../engine/recorded-events.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import type { Finding } from '../../../plan/result.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { RECORD, type TraceRecord } from '../../../sim/trace.ts';
import type { Entry } from '../../code/entries/entry-log.ts';
import type { Mark, NodeWatch, Send } from './watch.ts';

/** A node that reports only changes may have been quiet for long. What it did before this time belongs to other steps. */
export const STEP_US_MAX: Us = 50 * MS;
/** The same for a start, and for a node whose state is polled. */
const STRETCH_US_MAX: Us = 2 * SECOND;

export interface Step {
  readonly host: number;
  readonly fromUs: Us;
  readonly atUs: Us;
  /** A `stretch` lies between two polls, and so has many steps of the node. */
  readonly kind: 'report' | 'message' | 'start' | 'stretch';
  readonly entries: readonly Entry[];
  /** Those of them that have come after it has read `read`. */
  readonly afterRead: readonly Entry[];
  readonly read: Send | undefined;
  readonly sent: Send | undefined;
}

/** What came before a node's present start was done by another process. */
function startUs(records: readonly TraceRecord[], host: number, atUs: Us): Us {
  const isStart = ({ kind, event }: TraceRecord): boolean => kind === RECORD.start || event?.type === 'restart';
  return records.findLast((each) => each.host === host && each.atUs <= atUs && isStart(each))?.atUs ?? 0;
}

/** The step that ends with `last`. It begins after the latest mark for which `isBoundary` holds. */
function stepUntil(
  { log, marks }: NodeWatch,
  records: readonly TraceRecord[],
  last: Mark,
  isBoundary: (mark: Mark) => boolean,
): Step {
  const { host, atUs } = last;
  const kind = last.type === 'send' ? 'message' : last.type === 'report' && last.isFirst ? 'start' : 'report';
  const fromUs = Math.max(startUs(records, host, atUs), atUs - (kind === 'start' ? STRETCH_US_MAX : STEP_US_MAX));
  const own = marks.slice(0, marks.indexOf(last)).filter((each) => each.host === host);
  const begin = own.findLastIndex(isBoundary);
  const read = own.slice(begin + 1).findLast((each) => each.type === 'read' && each.atUs >= fromUs);
  const since = (mark: Mark | undefined): Entry[] =>
    log.all.slice(mark?.entries ?? 0, last.entries).filter((each) => each.host === host && each.atUs >= fromUs);
  return {
    host,
    fromUs: Math.max(fromUs, own[begin]?.atUs ?? 0),
    atUs,
    kind,
    entries: since(own[begin]),
    afterRead: since(read ?? own[begin]),
    read: read?.type === 'read' ? read.origin : undefined,
    sent: last.type === 'send' ? last : undefined,
  };
}

/** The step in which a node has sent the last message that another one had read by then. */
function promiseStep(
  watch: NodeWatch,
  records: readonly TraceRecord[],
  bad: Mark,
  from: number,
  { to, byUs }: { to: number; byUs: Us },
): Step[] {
  const read = watch.marks
    .slice(0, watch.marks.indexOf(bad))
    .findLast((each) => each.type === 'read' && each.host === to && each.origin.host === from && each.atUs <= byUs);
  if (read?.type !== 'read') return [];
  const { origin } = read;
  // One message may take several calls.
  return [
    stepUntil(
      watch,
      records,
      origin,
      (each) => each.type === 'send' && each.sending.to === to && each.atUs < origin.atUs,
    ),
  ];
}

function stretchOf({ log }: NodeWatch, records: readonly TraceRecord[], host: number, atUs: Us): Step {
  const before = records.findLast((each) => each.host === host && each.atUs < atUs && each.event?.type === 'state');
  const fromUs = Math.max(before?.atUs ?? 0, startUs(records, host, atUs), atUs - STRETCH_US_MAX);
  const entries = log.all.filter((each) => each.host === host && each.atUs >= fromUs && each.atUs <= atUs);
  return { host, fromUs, atUs, kind: 'stretch', entries, afterRead: entries, read: undefined, sent: undefined };
}

/** The step of the node that has reported the bad state comes last. */
export function stepsBefore(
  watch: NodeWatch,
  records: readonly TraceRecord[],
  { site, atUs, args }: Finding,
  hostOf: (name: string | undefined) => number,
): Step[] {
  const blamed = hostOf(readFacts(args).on);
  const bad = watch.marks.find((each) => each.type === 'report' && each.atUs === atUs && each.broken.includes(site));
  if (bad === undefined) return [stretchOf(watch, records, blamed, atUs)];
  const { event } = records.find(({ event }) => isOfType(event, 'broken-rule') && event.rule === site) ?? {};
  const promise = isOfType(event, 'broken-rule') ? event.promise : undefined;
  return [
    ...(promise === undefined ? [] : promiseStep(watch, records, bad, blamed, promise)),
    stepUntil(watch, records, bad, (each) => each.type === 'report'),
  ];
}
