/** Adds the user's functions, files and lines to the steps of an explanation. */

import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { pendingWords } from '../../plan/named-hosts.ts';
import { sentenceOf } from '../../programs/linux/steps.ts';
import { stackLines, stackText } from '../../report/explain/words.ts';
import type { TraceEvent, Waiter } from '../../sim/events.ts';

const WAITS_SHOWN = 3;
/** A round has so many sleepers, and those of earlier rounds have passed their checks. */
const SLEEPERS_MAX = 3;
const OTHER_FAULTS_MAX = 6;
/** A lighter step gets only its file and line. */
const DECISIVE_WEIGHT = 5;
const OWN_EVENTS = ['hold', 'failpoint', 'waits', 'sleep', 'wake'] as const;

function withStack(moment: Moment, event: TraceEvent | undefined): Moment {
  const stack = (moment.kind === 'event' && event !== undefined && 'stack' in event && event.stack) || [];
  if (stack.length === 0 || moment.atUs !== undefined) return moment;
  if (moment.weight < DECISIVE_WEIGHT) return { ...moment, source: stack[0]!.source };
  return { ...moment, details: [...stackLines(stack), ...(moment.details ?? [])] };
}

/** Those at a lock come first. An idle thread waits in its main loop, so deeper stacks come before shallow ones. */
function waitLines(waiters: readonly Waiter[]): string[] {
  const sorted = waiters.toSorted(
    (one, other) => Number(other.isAtLock) - Number(one.isAtLock) || other.stack.length - one.stack.length,
  );
  const groups = Map.groupBy(sorted, ({ isAtLock, stack }) => `${isAtLock ? 'for a lock ' : ''}in ${stackText(stack)}`);
  return [...groups]
    .slice(0, WAITS_SHOWN)
    .map(([where, { length }]) => `${length} ${length > 1 ? 'wait' : 'waits'} ${where}`);
}

function ownMoments(run: FailedRun): Moment[] {
  const { records, plan, finding, nameOf } = run;
  // Shrinking drops the holds after the last one that the failure needs. Among many other faults, the last hold is no clue.
  const hasManyFaults = plan.faults.filter(({ kind }) => kind !== 'thread.hold').length > OTHER_FAULTS_MAX;
  const lastHold = hasManyFaults ? -1 : records.findLastIndex(({ event }) => event?.type === 'hold');
  const sleeps = records.flatMap(({ event }, place) => (event?.type === 'sleep' ? place : []));
  return records.flatMap(({ event, host }, place): Moment[] => {
    const moment = { place, host, kind: 'event' } as const;
    if (event?.type === 'failpoint') return [{ ...moment, text: sentenceOf(event), weight: 10 }];
    if (event?.type === 'sleep' || event?.type === 'wake') {
      const isClue = event.type === 'sleep' ? sleeps.slice(-SLEEPERS_MAX).includes(place) : sleeps.length === 1;
      const weight = isClue ? 12 : DECISIVE_WEIGHT;
      return [{ ...moment, text: sentenceOf(event), weight, topic: `${event.type} ${stackText(event.stack ?? [])}` }];
    }
    if (event?.type === 'hold') {
      const details = event.earlier.length > 0 ? [`after it has synchronised in ${stackText(event.earlier)}`] : [];
      const [weight, topic] = place === lastHold ? [12, 'last hold'] : [DECISIVE_WEIGHT, event.address];
      return [{ ...moment, text: sentenceOf(event), details, weight, topic }];
    }
    if (event?.type !== 'waits') return [];
    const isBlamed = pendingWords(finding).includes(nameOf(host));
    if (host >= plan.cluster.replicaCount && !isBlamed) return [];
    const isSuspect = isBlamed || event.waiters.some(({ isAtLock }) => isAtLock);
    // The waits of healthy nodes say nothing about the one that is stuck.
    if (!isSuspect && (readFacts(finding.args).on ?? nameOf(host)) !== nameOf(host)) return [];
    const details = waitLines(event.waiters);
    // Hosts with one topic share a step, which shows the stacks of only one of them.
    const [weight, topic] = isSuspect ? [12, `waits ${host}`] : [4, details.join()];
    return [{ ...moment, text: sentenceOf(event), details, weight, topic }];
  });
}

export function withCode(run: FailedRun, moments: readonly Moment[]): Moment[] {
  const eventOf = ({ place }: Moment): TraceEvent | undefined => run.records[place]?.event;
  const others = moments.filter((moment) => moment.kind !== 'event' || !isOfType(eventOf(moment), ...OWN_EVENTS));
  return [...others, ...ownMoments(run)].map((moment) => withStack(moment, eventOf(moment)));
}
