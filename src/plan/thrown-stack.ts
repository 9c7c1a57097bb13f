/** Reads the stack of an error that a user's JavaScript has thrown. */
import type { CodeStack } from '../sim/events.ts';
import type { FindingFacts } from './finding-facts.ts';

const FRAME = /^ {4}at (?:async )?(?:(?:new )?(.*?)(?: \[as .*?\])? ?\()?([^()\n]+):(\d+):(\d+)\)?$/gm;
/** V8 puts the class of `this` before a name. These say only who has called the function. */
const RECEIVER = /^(Object|Module|Timeout|Immediate|process)\./;
const NAMELESS = /^(_onTimeout|_onImmediate|)$|<anonymous>$/;
const FRAMES_MAX = 10;

interface PrintedFrame {
  /** A function without a name goes by the name of its file. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

export function printedFrames(stack: unknown): PrintedFrame[] {
  return [...String(stack).matchAll(FRAME)].map(([, printed = '', file = '', line, column]) => {
    const name = printed.replace(RECEIVER, '');
    const shown = NAMELESS.test(name) ? file.replace(/.*\//, '') : name;
    return { name: shown, file, line: Number(line), column: Number(column) };
  });
}

/** The functions of packages count only if the stack has none of the user's own. */
export function stackFacts(frames: CodeStack): FindingFacts {
  const own = frames.filter(({ source }) => !source.includes('node_modules/'));
  const kept = (own.length > 0 ? own : frames).slice(0, FRAMES_MAX);
  if (kept.length === 0) return {};
  return { crashStack: kept.map(({ name }) => name), callLines: kept.slice(1).map(({ source }) => source) };
}
