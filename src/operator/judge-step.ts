import { compilePattern } from '../plan/pattern.ts';
import type { OperatorStep } from '../plan/plan.ts';
import type { Finding } from '../plan/result.ts';
import type { Complaint } from '../shell/language/shell.ts';
import type { ScriptResult } from './shells.ts';

/** Characters of a command, or of its output, that a finding holds. */
const SHOWN_MAX = 400;

/** The facts of the finding when a step did not go as its scenario expects (INV-STEP-AS-EXPECTED); else null. */
export function judgeStep(step: OperatorStep, result: ScriptResult): Finding['args'] | null {
  const output = `${result.stdout}${result.stderr}`;
  const problem = problemOf(step, result, output);
  if (problem === null) return null;
  return { step: step.id, ...problem, code: result.code, wanted: step.expectCode, output: output.slice(-SHOWN_MAX) };
}

function problemOf(step: OperatorStep, result: ScriptResult, output: string): Finding['args'] | null {
  const wrong = result.complaints.find((complaint) => !isDeclared(step, result, complaint));
  if (wrong !== undefined) {
    const { kind, command, printed } = wrong;
    const line = lineOf(step.script, wrong);
    // Behind the first line of a slip stands only the usage.
    const message = kind === 'unknown-option' ? printed.replace(/\n.*/s, '') : printed;
    return { problem: kind, line, command: command.slice(0, SHOWN_MAX), printed: message.slice(0, SHOWN_MAX) };
  }
  if (result.code !== step.expectCode) return { problem: result.timedOut ? 'timeout' : 'exit-code' };
  const missing = step.expectMatch.find((pattern) => !compilePattern(pattern)(output));
  if (missing !== undefined) return { problem: 'missing', pattern: missing };
  const forbidden = step.expectNoMatch.find((pattern) => compilePattern(pattern)(output));
  return forbidden === undefined ? null : { problem: 'forbidden', pattern: forbidden };
}

/** A step may be there to show that a command is turned down: it then expects that exit code, or those words. */
function isDeclared(step: OperatorStep, { complaints }: ScriptResult, complaint: Complaint): boolean {
  if (step.expectCode !== 0 && step.expectCode === complaint.code && complaint === complaints.at(-1)) return true;
  // The message of a slip repeats what was typed and adds a usage, so that a pattern could match it by accident.
  return complaint.kind === 'refused' && step.expectMatch.some((pattern) => compilePattern(pattern)(complaint.printed));
}

/** What `ssh` or `bash -c` runs has the line of that call; where its own text stands further down, that line is meant. */
export function lineOf(script: string, { line, inner }: Complaint): number {
  const [begin = ''] = (inner ?? '').split('\n');
  return script.split('\n').findIndex((text, index) => index + 1 >= line && text.includes(begin)) + 1 || line;
}
