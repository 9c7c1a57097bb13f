/** Finds the lines that give the reason for a program's end, where its last words only say that it stops. */
import { kindOfLine, levelOf } from '../../plan/line-kinds.ts';
import { readableLine } from '../../plan/log-line.ts';
import { messageOf, saysWhy } from '../../plan/messages.ts';
import { MS, type Us } from '../../sim/time.ts';

/** A program that stops because of what it has printed does so within this time. */
const NEAR_US: Us = 100 * MS;
const RECENT_LINES = 500;
const LENGTH_MAX = 1_000;
/** The cause of a Java exception, and the message of one in C++. */
const CAUSE = /^Caused by: |^\s+what\(\): /;
const CALM_LEVEL = /^.{0,120}?\b(info|inf|debug|dbg|notice|trace)\b|^[ID]\d{4,8} |\b[IND] \| /i;

export interface PrintedLine {
  readonly atUs: Us;
  readonly line: string;
}

/** An error, or a line without a level. */
function mayBeReason(line: string): boolean {
  const level = levelOf(line);
  return /^\S/.test(line) && (level === 'error' || (level === 'other' && !CALM_LEVEL.test(line)));
}

/** Whether last words such as "shutting down" or SIGABRT leave the reason to another line. */
export function lacksReason(lastWords: string): boolean {
  return !saysWhy(messageOf(lastWords)) || !mayBeReason(lastWords);
}

/**
 * The likeliest reason comes first. `at` is the place of the last words, or the number of lines if there are none. With
 * `isReport` they begin the report of a runtime, whose further lines are frames.
 */
export function linesAround(printed: readonly PrintedLine[], at: number, endedUs: Us, isReport: boolean): string[] {
  const recent = printed.slice(Math.max(0, at - RECENT_LINES), at);
  const kinds = Map.groupBy(recent, ({ line }) => kindOfLine(readableLine(line)));
  // What a program prints again and again is its routine.
  const isReason = (line: string): boolean => mayBeReason(line) && (kinds.get(kindOfLine(line))?.length ?? 0) < 2;
  const fromUs = (printed[at]?.atUs ?? endedUs) - NEAR_US;
  const before = recent.filter(({ atUs }) => atUs >= fromUs).map(({ line }) => readableLine(line));
  const after = printed.slice(at + 1, at + RECENT_LINES).map(({ line }) => readableLine(line));
  const causes = after.filter((line) => CAUSE.test(line)).slice(-1);
  const next = isReport ? [] : after.slice(0, 1).filter(isReason);
  return [...new Set([...causes, ...next, ...before.filter(isReason).slice(-4).reverse()])].map((line) =>
    line.trim().slice(0, LENGTH_MAX),
  );
}
