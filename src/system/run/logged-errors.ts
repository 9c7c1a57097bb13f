/** Counts the exceptions and error lines that services log. A server often catches a mistake of its own, and goes on. */

import type { FactLog } from '../../plan/facts/fact-log.ts';
import type { LoggedKind } from '../../plan/facts/facts.ts';
import { levelOf, withoutTime } from '../../plan/line-kinds.ts';
import { readableLine } from '../../plan/log-line.ts';
import { masked } from '../../plan/secrets/masking.ts';
import {
  framesIn,
  JAVA_EXCEPTION,
  PROGRAMMING_ERROR,
  REPORT,
  TRACEBACK,
  withoutJdk,
} from '../../programs/linux/runtimes.ts';

/** A run keeps so many different lines of each kind. */
const LINES_MAX = 40;
const LINE_LENGTH_MAX = 160;
const EXCEPTION = /^\w*(Error|Exception)\b|\b[A-Z]\w+Exception\b|\bpanic(ked)?\b/;
const NODE_FRAME = /([\w.-]+\.[cm]?[jt]s:\d+)/;

/** An exception whose first frame may follow. */
interface Open {
  readonly kind: LoggedKind;
  readonly line: string;
}

function kindOf(line: string, endsTraceback: boolean): LoggedKind | undefined {
  const level = levelOf(line);
  const isException = endsTraceback || JAVA_EXCEPTION.test(line) || EXCEPTION.test(line);
  if (!isException && level === 'other') return undefined;
  if (PROGRAMMING_ERROR.test(line)) return 'programming error';
  // The exception above it stands for its causes. A report is a crash, which fails the run or is listed as excused.
  if (line.startsWith('Caused by: ') || REPORT.test(line)) return undefined;
  if (isException && (level === 'error' || !/\b(info|debug)\b/i.test(line))) return 'exception';
  return level === 'error' ? 'error line' : undefined;
}

/** Numbers are mostly times, counters and ids, so lines that differ only in them count as one. */
const shortened = (line: string): string =>
  withoutTime(masked(line))
    .replace(/<secret:[\w.-]*>|\b(?:0x)?[\da-f]*\d[\da-f]*\b|\d+/g, (word) => (word.startsWith('<') ? word : '#'))
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, LINE_LENGTH_MAX);

export class LoggedErrors {
  private readonly facts: FactLog;
  private readonly kept = new Map<LoggedKind, Set<string>>();
  private readonly open = new Map<number, Open>();
  /** By host: the latest frame of a traceback of Python, whose error comes last. */
  private readonly tracebacks = new Map<number, string>();

  constructor(facts: FactLog) {
    this.facts = facts;
  }

  hear(host: number, printed: string, isHarmless: (line: string) => boolean): void {
    const line = readableLine(printed);
    if (TRACEBACK.test(line)) this.tracebacks.set(host, '');
    else if (/^\s/.test(line)) this.hearFrame(host, line);
    else this.hearLine(host, line, isHarmless);
  }

  private hearLine(host: number, line: string, isHarmless: (line: string) => boolean): void {
    const frame = this.tracebacks.get(host);
    this.tracebacks.delete(host);
    this.open.delete(host);
    const kind = kindOf(line, frame !== undefined);
    if (kind === undefined || isHarmless(line)) return;
    const text = shortened(line) + (frame ? ` (at ${frame})` : '');
    if (this.count(kind, text, 1) && kind !== 'error line' && !frame) this.open.set(host, { kind, line: text });
  }

  private hearFrame(host: number, line: string): void {
    const open = this.open.get(host);
    if (open === undefined && !this.tracebacks.has(host)) return;
    const frame = framesIn(withoutJdk([line]))[0] ?? NODE_FRAME.exec(line)?.[1];
    if (frame === undefined) return;
    if (this.tracebacks.has(host)) this.tracebacks.set(host, frame);
    else if (open !== undefined) {
      this.open.delete(host);
      this.count(open.kind, open.line, -1);
      this.count(open.kind, `${open.line} (at ${frame})`, 1);
    }
  }

  /** Returns whether there was room for the line. */
  private count(kind: LoggedKind, line: string, change: number): boolean {
    const kept = this.kept.get(kind) ?? new Set();
    this.kept.set(kind, kept);
    const hasRoom = kept.has(line) || kept.size < LINES_MAX;
    const count = this.facts.add('logged', { kind, line: hasRoom ? line : '(further lines)' }, change);
    if (count === 0) kept.delete(line);
    else if (hasRoom) kept.add(line);
    return hasRoom;
  }
}
