/** What went wrong in a step that ended as expected, because only the last exit code of a block counts. */

import { beginningText } from '../../plan/count-text.ts';
import type { OperatorStep } from '../../plan/plan.ts';
import { toText } from '../../sim/byte-strings.ts';
import { lineOf } from './judge-step.ts';
import type { ScriptResult } from './shells.ts';

/** Characters of a command or of an error that a sentence holds. */
const SHOWN_MAX = 120;
/** psql reads a script to its end and redis-cli prints any reply, and both then exit with 0. */
const SQL_ERROR = /^(?:psql:\S+ )?ERROR: .*/m;
const REDIS_ERROR = /^(?:\(error\) )?(?:ERR|WRONGTYPE|NOAUTH|NOPERM|OOM|READONLY|MISCONF|LOADING) .*/m;

const shortened = (text: string): string => beginningText(text.replace(/\\?\n\s*/g, ' '), SHOWN_MAX);

/** A line of a script, with the lines that continue it. */
function sourceOf(script: string, line: number): string {
  const rest = script
    .split('\n')
    .slice(line - 1)
    .join('\n');
  return /(?:.*[\\|]\n)*.*/.exec(rest)![0].trim();
}

export function overlookedIn(step: OperatorStep, { overlooked = [], stdout, stderr }: ScriptResult): string[] {
  const { id, script, places, expectCode } = step;
  const placeOf = (line: number): string => places?.[line - 1] || `Line ${line} of the step ${id}`;
  const byLine = new Map<number, string>();
  for (const failure of overlooked) {
    const { code, inner } = failure;
    const command = toText(failure.command);
    // What fails inside a script of the team's is that script's own matter.
    if (inner !== undefined && !script.includes(command)) continue;
    const line = lineOf(script, failure);
    const isExpected = code === expectCode && line === lineOf(script, overlooked.at(-1)!);
    if (isExpected || byLine.has(line)) continue;
    byLine.set(
      line,
      `${placeOf(line)} failed with exit code ${code}, and the step went on: ${shortened(sourceOf(script, line))}`,
    );
  }
  const error = /\bpsql\b/.test(script) ? SQL_ERROR.exec(stderr) : null;
  const reply = script.includes('redis-cli') ? REDIS_ERROR.exec(stdout) : null;
  const errors = byLine.size > 0 || expectCode !== 0 ? [] : [error?.[0] ?? [], reply?.[0] ?? []].flat();
  const notices = [...stderr.matchAll(/^firedrill: line (\d+): (.*)/gm)];
  return [
    ...byLine.values(),
    ...errors.map((text) => `The step ${id} got an error and went on: ${shortened(text)}`),
    ...new Set(notices.map(([, line, text]) => `${placeOf(Number(line))}: ${text}.`)),
  ];
}
