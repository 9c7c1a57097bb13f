/** The beginning of an outage, as the clients of a workload saw it. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { countText } from '../../report/explain/words.ts';
import { SECOND } from '../../sim/time.ts';
import type { ProgramLine } from './story.ts';

const OF_AVAILABILITY = /^INV-(RECOVERS|QUORUM-SERVES)$/;
/** The clients stop writing for these checks, which is no outage. */
const AFTER_THE_WRITES = /^(node-does-not-answer|no-final-read|nodes converge)/;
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

export function outageMoments(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const begin = outageBegin(run);
  if (begin === undefined) return [];
  const outcomes = lines.flatMap((line) => (line.event?.type === 'outcome' ? { ...line, ...line.event } : []));
  const last = outcomes.find(({ place }) => place === begin)!;
  const failed = outcomes.filter(({ place, isOk }) => place > begin && !isOk);
  const details =
    failed.length === 0
      ? []
      : [`${countText(failed.length, 'later operation')} failed, such as: ${failed.at(-1)!.text}`];
  const text = `the last acknowledged write: ${last.text}`;
  const moments: Moment[] = [
    { place: begin, host: last.host, kind: 'event', text, details, weight: 20, isOnset: true },
  ];
  // Trims and actions change the files in ways that may show only at the next restart.
  for (const wanted of ['trim', 'action']) {
    const done = outcomes.findLast(({ op, isOk, place }) => op === wanted && isOk && (op === 'trim' || place < begin));
    if (done !== undefined)
      moments.push({ place: done.place, host: done.host, kind: 'event', text: done.text, weight: 12 });
  }
  return moments;
}
