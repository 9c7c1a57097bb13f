/** When a failure may have begun, and which nodes it is about. */

import type { FailedRun } from '../../engine/narrator.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { pendingWords } from '../../plan/named-hosts.ts';
import { eventsOf } from '../../report/explain/events-of.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { contradictionOf, courseMoments } from './notes.ts';

const OF_AVAILABILITY = /^INV-(RECOVERS|QUORUM-SERVES)$/;
const WRITES = /^(put|cas|delete|append|add|acquire|transact)$/;

/** The place of the last acknowledged write, if the run has failed while no write succeeded any more. */
export function outageBegin({ finding, traits, records }: FailedRun): number | undefined {
  if (!OF_AVAILABILITY.test(finding.property) || traits?.isAfterWrites) return undefined;
  const place = records.findLastIndex(({ event }) => event?.type === 'outcome' && event.isProgress);
  if (place < 0) return undefined;
  const lastUs = records[place]!.atUs;
  if (finding.atUs - lastUs < Math.max(SECOND, (readFacts(finding.args).waitedUs ?? 0) / 2)) return undefined;
  const hasTried = records.some(
    ({ event }) => event?.type === 'outcome' && event.callUs >= lastUs && WRITES.test(event.op),
  );
  return hasTried ? place : undefined;
}

/** The first write of a run that has failed without ever acknowledging one. */
export function firstRefusedWrite(run: FailedRun): Placed<EventOf<'outcome'>> | undefined {
  const outcomes = eventsOf(run, 'outcome');
  const hasServed = outcomes.some(({ event }) => event.isProgress || (event.isOk && WRITES.test(event.op)));
  if (hasServed || !OF_AVAILABILITY.test(run.finding.property)) return undefined;
  return outcomes.find(({ event }) => WRITES.test(event.op));
}

/** The place of the first fault, or of the restart at the end. */
export function firstDisturbance({ records }: FailedRun): number {
  return records.findIndex(({ kind, event }) => kind === RECORD.fault || event?.type === 'last-restart');
}

/** The nodes that the finding names, or that gave the contradicting answer. */
export function namedHosts(run: FailedRun): number[] {
  const { on, problem } = readFacts(run.finding.args);
  const words = [contradictionOf(run).at(-1)?.node, on, ...pendingWords(run.finding), problem]
    .join(' ')
    .split(/[^\w.-]+/);
  return [...Array(run.plan.cluster.replicaCount).keys()].filter((host) => words.includes(run.nameOf(host)));
}

/** The time from which the evidence allows a cause. Undefined where it says nothing about that. */
export function suspectFromUs(run: FailedRun): number | undefined {
  const begin = outageBegin(run);
  if (begin !== undefined) return run.records[begin]!.atUs;
  const course = courseMoments(run);
  // The first fact alone says only by when the replicas differed.
  if (course.length > 0) return course.length > 1 ? course[1]!.atUs : 0;
  const operations = contradictionOf(run);
  return operations.length === 0 ? undefined : Math.min(...operations.map(({ callUs }) => callUs));
}
