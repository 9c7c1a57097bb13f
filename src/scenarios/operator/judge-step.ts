import type { FindingFacts } from '../../plan/finding-facts.ts';
import { compilePattern } from '../../plan/pattern.ts';
import type { OperatorStep } from '../../plan/plan.ts';
import type { Complaint } from '../../platform/shell/language/shell.ts';
import type { ScriptResult } from './shells.ts';

/** Characters of a command, or of its output, that a finding holds. */
export const SHOWN_MAX = 400;
const WORD = /[a-z]+/gi;
const VERDICT = /refused|rejected|denied|forbidden/i;

/** The facts of the finding when a step did not go as its scenario expects (INV-STEP-AS-EXPECTED); else null. */
export function judgeStep(step: OperatorStep, result: ScriptResult): FindingFacts | null {
  // A real host prints no notices, so they neither satisfy a pattern nor offend against one.
  const output = result.stdout + result.stderr.replace(/firedrill: line \d+: .*\n/g, '');
  const problem = problemOf(step, result, output);
  if (problem === null) return null;
  return {
    step: step.id,
    ...placed(step, problem),
    code: result.code,
    wanted: step.expectCode,
    output: output.slice(-SHOWN_MAX),
  };
}

/** The facts with the runbook's line in the place of the script's. Where no single line went wrong, it is the last one. */
function placed({ places = [] }: OperatorStep, facts: FindingFacts): FindingFacts {
  const { line, ...others } = facts;
  const place = typeof line === 'number' ? places[line - 1] : places.findLast((each) => each !== '');
  return place ? { place, ...others } : facts;
}

/** The same for a job that has outlived its step. A refusal does not count: a job meets the system in any state. */
export function judgeJob(step: OperatorStep, complaint: Complaint): FindingFacts | null {
  return complaint.kind === 'refused' ? null : { step: step.id, ...factsOf(step, complaint) };
}

function factsOf(step: OperatorStep, complaint: Complaint): FindingFacts {
  return {
    problem: complaint.kind,
    line: lineOf(step.script, complaint),
    command: complaint.command.slice(0, SHOWN_MAX),
    printed: messageOf(complaint).slice(0, SHOWN_MAX),
  };
}

/** Behind the first line of a slip stands only the usage. */
function messageOf({ kind, printed }: Complaint): string {
  return kind === 'unknown-option' ? printed.replace(/\n.*/s, '') : printed.trimEnd();
}

function problemOf(step: OperatorStep, result: ScriptResult, output: string): FindingFacts | null {
  const wrong = result.complaints.find((complaint) => !isDeclared(step, result, complaint));
  if (wrong !== undefined) return factsOf(step, wrong);
  if (result.code !== step.expectCode) return { problem: result.timedOut ? 'timeout' : 'exit-code' };
  const missing = step.expectMatch.find((pattern) => !compilePattern(pattern)(output));
  if (missing !== undefined) return { problem: 'missing', pattern: missing };
  const forbidden = step.expectNoMatch.find((pattern) => compilePattern(pattern)(output));
  return forbidden === undefined ? null : { problem: 'forbidden', pattern: forbidden };
}

/** A step may be there to show that a command is turned down: it then expects that exit code, or those words. */
function isDeclared(step: OperatorStep, { complaints }: ScriptResult, complaint: Complaint): boolean {
  const byCode = step.expectCode !== 0 && step.expectCode === complaint.code && complaint === complaints.at(-1);
  const byWords = step.expectMatch.some((pattern) => compilePattern(pattern)(messageOf(complaint)));
  if (complaint.kind === 'refused') {
    const rest = step.script
      .split('\n')
      .slice(lineOf(step.script, complaint) - 1)
      .join('\n');
    const isLast = !/[|;\n]/.test(rest.replace(/\\\n|\$\([^)]*\)/g, '').trim());
    return (byCode && isLast) || step.expectMatch.some((pattern) => namesRefusal(pattern, complaint));
  }
  // The message of a slip repeats what was typed, so that a pattern could match it by accident. So could the code 1 where
  // there are other commands: it is also the "no" of a `grep` that the slip has left without input.
  return byCode && (complaint.code !== 1 || byWords || !/[|;&\n`(]/.test(step.script.trim()));
}

/**
 * Whether a pattern asks for this refusal, rather than matches it by accident. It must need what the refusal says beyond
 * the typed command: two of those words, or one that means "no".
 */
function namesRefusal(pattern: string, { printed, command }: Complaint): boolean {
  const matches = compilePattern(pattern);
  const typed: readonly string[] = command.match(WORD) ?? [];
  // Lines before the verdict may be printed on success, too.
  const message = printed.split('\n').find((line) => VERDICT.test(line)) ?? printed;
  const keeping = (kept: string): string =>
    message.replace(WORD, (word) => (word === kept || typed.includes(word) ? word : 'x'.repeat(word.length)));
  const single = ['', ...(message.match(WORD) ?? []).filter((word) => !VERDICT.test(word))];
  return matches(message) && !single.some((word) => matches(keeping(word)));
}

/** What `ssh` or `bash -c` runs has the line of that call; where its own text stands further down, that line is meant. */
export function lineOf(script: string, { line, inner }: Pick<Complaint, 'line' | 'inner'>): number {
  const [begin = ''] = (inner ?? '').split('\n');
  return script.split('\n').findIndex((text, index) => index + 1 >= line && text.includes(begin)) + 1 || line;
}
