/** The beginning of an outage, as the clients of a workload saw it. */
import type { FailedRun } from '../../engine/narrator.ts';
import { type EventOf, eventsOf, type Placed } from '../../engine/recorded-events.ts';
import { SECOND } from '../../sim/time.ts';

const OF_AVAILABILITY = /^INV-(RECOVERS|QUORUM-SERVES)$/;
/** The clients stop writing for these checks, which is no outage. */
const AFTER_THE_WRITES = /^(node-does-not-answer|no-final-read|nodes converge|voters agree)/;
const WRITES = /^(put|cas|delete|append|add|acquire|transact)$/;

/** The place of the last acknowledged write, if the run has failed while no write succeeded any more. */
export function outageBegin({ finding, records }: FailedRun): number | undefined {
  if (!OF_AVAILABILITY.test(finding.property) || AFTER_THE_WRITES.test(finding.site)) return undefined;
  const place = records.findLastIndex(({ event }) => event?.type === 'outcome' && event.isProgress);
  if (place < 0) return undefined;
  const lastUs = records[place]!.atUs;
  if (finding.atUs - lastUs < Math.max(SECOND, Number(finding.args['waitedUs'] ?? 0) / 2)) return undefined;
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
