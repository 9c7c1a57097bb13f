/** Reads the two conflicting accesses from a report of Go's race detector, ThreadSanitizer or AddressSanitizer. */

import type { FindingFacts } from '../../plan/finding-facts.ts';
import { shortName } from '../../plan/own-code.ts';
import { framesIn } from './runtimes.ts';

interface Access {
  /** Such as `read`, `atomic write` or `free`. */
  readonly kind: string;
  /** Such as `goroutine 8`. */
  readonly thread: string;
  /** Each is a function with its place. The innermost comes first. */
  readonly stack: readonly string[];
}

/** The later access, at which the detector has noticed the conflict, and the earlier one. */
export type Conflict = readonly [Access, Access];

const ACCESS =
  /^\s*(?:previous )?((?:atomic )?(?:read|write)|free)d? .*?(main (?:thread|goroutine)|thread T\d+|goroutine \d+)/i;
const END_OF_REPORT = /^(=+$|SUMMARY: )/;
/** A sanitizer's frame has its number, perhaps an address, the function, and then parameters, a file or a binary. */
const SANITIZER_FRAME = /^\s+#\d+ (?:0x[\da-f]+ +(?:in )?)?(.+?)(?:\(| \S+:\d| <null>| \(|$)/;
const GO_FRAME = /^\s+(\S+)\(\)$/;
const RUNTIME_FRAME = /^(__|_start$|start_thread$|clone3?$|runtime\.race|<null>)|\.gowrap\d+$/;
/** A sanitizer's own functions may have the names of those that they replace, such as `free`. */
const IN_SANITIZER = /\/(libsanitizer|compiler-rt)\/|\/lib[at]san\.so/;
const FRAMES_MAX = 10;

function stackIn(lines: readonly string[]): string[] {
  const frames = lines.flatMap((line, at) => {
    const inGo = GO_FRAME.exec(line)?.[1];
    const name = inGo === undefined ? SANITIZER_FRAME.exec(line)?.[1] : shortName(inGo);
    if (name === undefined || RUNTIME_FRAME.test(name) || IN_SANITIZER.test(line)) return [];
    const [place] = framesIn([inGo === undefined ? line : (lines[at + 1] ?? '')]);
    return [place === undefined ? name : `${name} (${place})`];
  });
  return frames.slice(0, FRAMES_MAX);
}

/** `report` begins with the detector's first line. Further reports may follow it. */
export function conflictIn(report: readonly string[]): Conflict | undefined {
  if (!/DATA RACE|Sanitizer: /.test(report[0] ?? '')) return undefined;
  const sections: { kind: string; thread: string; lines: string[] }[] = [];
  let lines: string[] = [];
  for (const line of report) {
    if (END_OF_REPORT.test(line)) break;
    const [, kind, thread] = ACCESS.exec(line) ?? [];
    // Further sections say where threads, locks and blocks were created.
    if (kind !== undefined || line.endsWith(':')) lines = [];
    else lines.push(line);
    if (kind !== undefined) sections.push({ kind: kind.toLowerCase(), thread: thread!, lines });
  }
  const [later, earlier] = sections.map(({ lines, ...access }) => ({ ...access, stack: stackIn(lines) }));
  return later && earlier && [later, earlier];
}

/** As arguments of a finding. */
export function conflictArgs([later, earlier]: Conflict): FindingFacts {
  return {
    access: later.kind,
    accessStack: later.stack.join('\n'),
    earlierAccess: earlier.kind,
    earlierStack: earlier.stack.join('\n'),
  };
}

export function conflictSentences(conflict: Conflict): string[] {
  return conflict.map(({ kind, thread, stack }, index) => {
    const place = stack.length === 0 ? 'has no known stack' : `is in ${stack.join(', called from ')}`;
    return `the ${index === 0 ? '' : 'earlier '}${kind} by ${thread.replace(/^main/, 'the main')} ${place}`;
  });
}
