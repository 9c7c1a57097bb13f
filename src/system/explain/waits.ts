import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { pendingWords } from '../../plan/named-hosts.ts';
import { durationText } from '../../report/duration.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { exitMoments, stallMoments } from './stalls.ts';
import type { ProgramLine } from './story.ts';

/** The lines that a program's runtime writes when it is asked what the program waits for. */
export function isAboutWaiting({ event }: ProgramLine): boolean {
  return isOfType(event, 'pending-call', 'pending-answer', 'open-handles');
}

/** The moments that say who is stuck. Where a client only polls, its moment is an `event`, and the services are looked at. */
export function waitMoments(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const waits = ownWaits(run, lines);
  const actions = lines.filter((line) => !isAboutWaiting(line));
  const exits = exitMoments(
    run,
    actions,
    run.records.findIndex(({ kind }) => kind === RECORD.fault),
  );
  const stalls = waits.some(({ kind }) => kind === 'event') ? stallMoments(run, actions) : [];
  const named = new Set([...waits, ...exits].map(({ host }) => host));
  return [
    ...waits.filter(({ host }) => !exits.some((exit) => exit.host === host)),
    ...exits,
    ...stalls.filter(({ host }) => !named.has(host)),
  ];
}

/** A client that does not end is polling, and not stuck, if its wait began long after the last fault. */
function isPolling({ records, finding }: FailedRun, waitedUs: number): boolean {
  const healedUs = records.findLast(({ kind }) => kind === RECORD.fault)?.atUs ?? 0;
  return finding.site === 'client-does-not-end' && waitedUs < (finding.atUs - healedUs) / 2;
}

/** For each host that hangs, a moment at the time when its wait began. */
function ownWaits(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const { records, finding, nameOf } = run;
  return [...Map.groupBy(lines.filter(isAboutWaiting), ({ host }) => host)].flatMap(([host, own]): Moment[] => {
    const name = nameOf(host);
    const isBlamed = readFacts(finding.args).on === name || pendingWords(finding).includes(name);
    const read = (type: 'pending-call' | 'pending-answer') =>
      own.flatMap(({ event, site }) => {
        // Another host is part of the hang only if it has been waiting, too.
        if (!isOfType(event, type) || (!isBlamed && event.us < 10 * SECOND)) return [];
        return [{ us: event.us, what: event.what ?? event.quoted, site }];
      });
    const [wait, ...others] = read('pending-call');
    if (wait === undefined && !isBlamed) return [];
    const unanswered = read('pending-answer');
    const beganUs = finding.atUs - (wait ?? unanswered[0] ?? { us: 0 }).us;
    const kept = own.flatMap(({ event }) => (event?.type === 'open-handles' ? event.what : []));
    const details = [
      ...others.slice(0, 2).map(({ what, site }) => `also waits for ${what}  [${site}]`),
      ...unanswered.slice(0, 2).map(({ us, what }) => `no answer for ${durationText(us)} to: ${what}`),
      ...(isBlamed ? kept.map((what) => `kept running by ${what}`) : []),
    ];
    const place = Math.max(
      0,
      records.findLastIndex(({ atUs }) => atUs <= beganUs),
    );
    const moment = { place, host, kind: 'wait', weight: isBlamed ? 20 : 15, topic: `wait ${host}`, details } as const;
    const outcome = finding.site.startsWith('requestsAnswered') ? 'has not answered' : 'does not end';
    if (wait === undefined) return [{ ...moment, text: `awaits nothing in its own code, but ${outcome}` }];
    if (isPolling(run, wait.us)) {
      const text = `is still polling or retrying, and now waits for ${wait.what}`;
      return isBlamed ? [{ ...moment, kind: 'event', weight: 10, text, source: wait.site }] : [];
    }
    const cause = `${name} waits at ${wait.site.split(' via ')[0]} for ${wait.what}`;
    return [
      {
        ...moment,
        atUs: Math.max(0, beganUs),
        text: `begins to wait for ${wait.what}, and still waits at the end`,
        source: wait.site,
        cause,
      },
    ];
  });
}
