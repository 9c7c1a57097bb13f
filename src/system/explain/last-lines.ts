/** What a node had last said about itself at some moment. A bug of a protocol shows in these lines, and in no file call. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { kindOfLine, withoutTime } from '../../plan/line-kinds.ts';
import { cut } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { RECORD } from '../../sim/trace.ts';
import { firstDisturbance, printed } from './new-lines.ts';
import type { ProgramLine } from './story.ts';

const LINES_MAX = 4;
const LENGTH_MAX = 170;

interface Span {
  readonly sinceUs: number;
  readonly untilPlace: number;
}

/** A step for each node, with its last line of each kind and its last state. */
export function lastLines(
  run: FailedRun,
  lines: readonly ProgramLine[],
  hosts: readonly number[],
  { sinceUs, untilPlace }: Span,
): Moment[] {
  const { records } = run;
  const timeAt = (place: number): string => secondsText(records[place]!.atUs);
  const calmUntil = firstDisturbance(run);
  const recent = printed(run, lines).filter(
    ({ place }) => place > calmUntil && place < untilPlace && records[place]!.atUs >= sinceUs,
  );
  return [...new Set(hosts)].flatMap((host): Moment[] => {
    const own = recent.filter((line) => line.host === host).toReversed();
    if (own.length === 0) return [];
    const kinds = [...Map.groupBy(own, ({ text }) => kindOfLine(text)).values()].slice(0, LINES_MAX);
    // Two lines of one kind may differ in just what matters, as two votes do.
    const groups = kinds.flatMap((same) => (same.length === 2 ? same.map((line) => [line]) : [same]));
    const details = groups
      .sort(([one], [other]) => one!.place - other!.place)
      .map((same) => {
        const repeats = same.length > 1 ? ` (and ${same.length - 1} like it since ${timeAt(same.at(-1)!.place)})` : '';
        return `${timeAt(same[0]!.place)} | ${cut(withoutTime(same[0]!.text), LENGTH_MAX)}${repeats}`;
      });
    const state = records.findLastIndex(
      (each, at) => at < untilPlace && each.host === host && each.event?.type === 'state',
    );
    const text = `has last printed these lines${state < 0 ? '' : `; at ${timeAt(state)} it ${records[state]!.text}`}`;
    return [{ place: own[0]!.place, host, kind: 'event', text, details, weight: 12.5, topic: `lines ${host}` }];
  });
}

/** The node that has last sent something to this one, if any. */
export function lastPeer({ records, plan }: FailedRun, host: number, untilPlace: number): number[] {
  const heard = records.findLast(
    (each, at) =>
      at < untilPlace &&
      each.kind === RECORD.deliver &&
      each.host === host &&
      each.a !== host &&
      each.a < plan.cluster.replicaCount,
  );
  return heard === undefined ? [] : [heard.a];
}
