import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { cut } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import type { StatementData } from '../../sim/trace.ts';
import type { ProgramLine } from './story.ts';

/** Services that have stopped working without waiting in their own code. A client that hangs may only be polling for them. */

const FAILED = /^(ERROR|FATAL|error) /;
const TEXT_MAX = 60;

const commandOf = ({ text }: StatementData): string => text.split(' ', 1)[0] ?? '';

/** A service that exited with 0 and stayed down, where that followed a fault or somebody has missed it since. */
export function exitMoments({ nameOf }: FailedRun, lines: readonly ProgramLine[], firstFault: number): Moment[] {
  return lines.flatMap(({ place, host, text, event }): Moment[] => {
    if (event?.type !== 'clean-exit') return [];
    const later = lines.filter((line) => line.place > place);
    if (later.some((line) => line.host === host && line.event?.type === 'restart')) return [];
    const isMissed = later.some(
      (line) => line.text.includes('ECONNREFUSED') && line.text.includes(` ${nameOf(host)}:`),
    );
    if (!isMissed && (firstFault < 0 || firstFault > place)) return [];
    const cause = `${nameOf(host)} has exited with 0 and was not restarted`;
    const details = ["exit with another code after an error, or set restart: 'always' if production restarts it"];
    return [{ place, host, kind: 'wait', weight: 18, topic: `exit ${host}`, text, details, cause }];
  });
}

/** For each service, a failure after which it never tried the same thing again. */
export function stallMoments(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const { plan, records, nameOf } = run;
  return [...Array(plan.cluster.replicaCount).keys()].flatMap((host): Moment[] => {
    const sent = records.flatMap(({ data }, place) =>
      data?.client === host && data.text !== '' ? [{ data, place }] : [],
    );
    const own = lines.filter(
      (line) => line.host === host && !isOfType(line.event, 'print', 'close', 'abandoned-request'),
    );
    const moment = (place: number, what: string, since: string, source: string): Moment => ({
      place,
      host,
      kind: 'wait',
      weight: 17,
      topic: `stall ${host}`,
      text: `${what}, and ${since} until the end`,
      source: source.replace('node_modules/', ''),
      cause: `${nameOf(host)} ${what} at ${secondsText(records[place]?.atUs ?? 0)} and ${since}`,
    });
    const failed = sent.findLast(({ data }) => data.mishap === 'lost' || FAILED.test(data.outcome));
    if (failed !== undefined) {
      const { data, place } = failed;
      const isRepeated = sent.some((other) => other.place > place && commandOf(other.data) === commandOf(data));
      const what = `gets "${cut(data.outcome, TEXT_MAX)}" for ${commandOf(data)}`;
      if (!isRepeated) return [moment(place, what, `sends no further ${commandOf(data)}`, data.site)];
    }
    const last = own.at(-1);
    if (
      last === undefined ||
      !isOfType(last.event, 'network-error', 'peer-close') ||
      (sent.at(-1)?.place ?? -1) > last.place
    )
      return [];
    return [moment(last.place, last.text, 'sends nothing more', last.site)];
  });
}
