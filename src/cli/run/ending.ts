/** The end of `run`: its unexpected failures, one next command and the verdict. */

import { groupedByFailure } from '../../campaign/known-failures/symptoms.ts';
import { commandOn } from '../../campaign/storage/bundles/short-hash.ts';
import { violationSentence } from '../../commands/runner/found-failure.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import type { RunResult } from '../../plan/result.ts';
import { countText } from '../../report/explain/words.ts';
import type { Explanation } from '../../report/explanation.ts';
import { type AccountJson, accountJson, failureOf } from '../../report/failure.ts';
import { type JudgedRun, totalsOf } from '../../report/run-report.ts';
import { entriesOf, type ShownFailure } from '../../report/screen/block.ts';
import { LINES_MAX, type ScreenStyle, screenText, type Verdict } from '../../report/screen/screen.ts';
import { subjectOf } from '../../report/subject.ts';
import { lackingOf } from './checks.ts';

/** With `cutFrom`, it is a short run that is shown in the place of that one. */
export type ShownRun = JudgedRun & { readonly cutFrom?: RunResult };

export const hasBlock = ({ result, expected }: JudgedRun): boolean => result.verdict === 'failed' && !expected;

const replayOf = ({ bundle, again }: JudgedRun): string => (bundle === null ? again : commandOn('replay', bundle));

export function accountOfRun(run: JudgedRun, explanation: Explanation): AccountJson {
  const { plan, traceHash } = run.result;
  return accountJson(failureOf({ ...plan, traceHash }, explanation), [replayOf(run)]);
}

export function runEnding(
  runs: readonly ShownRun[],
  explanations: ReadonlyMap<JudgedRun, Explanation | undefined>,
  { exitCode, isOnlyBlock }: { readonly exitCode: number; readonly isOnlyBlock: boolean },
  style: ScreenStyle,
): string {
  const symptoms = groupedByFailure(runs.filter(hasBlock)).map((alike): ShownFailure => {
    const first = alike[0]!;
    const { plan, traceHash } = first.result;
    return {
      label: 'FAILED',
      document: failureOf({ ...plan, traceHash }, explanations.get(first) ?? violationSentence(first.result)),
      remarks: [
        ...(runs.length > 1 ? [`seen in ${alike.length} of ${countText(runs.length, 'run')}`] : []),
        ...(first.cutFrom ? [`cut short from the run ${first.cutFrom.traceHash.slice(0, 8)}`] : []),
        ...(plan.expectedFailure === null ? [] : [`expected to fail ${plan.expectedFailure.property}`]),
      ],
      replay: replayOf(first),
    };
  });
  const failures = entriesOf(symptoms);
  const saved = runs.find(({ bundle }) => bundle !== null);
  const next = failures[0]?.replay ?? (saved && replayOf(saved));
  const models = runs.map(({ result }) => result.plan).filter(({ system }) => isBuiltIn(system));
  const subject = isOnlyBlock && models.length > 0 ? `System: ${subjectOf(models)}` : undefined;
  const verdict = verdictOf(runs, exitCode);
  const text = screenText({ subject, failures, rows: [], details: [], next, verdict, linesMax: LINES_MAX.run }, style);
  return isOnlyBlock || failures.length === 0 ? text : `\n${text}`;
}

function verdictOf(runs: readonly JudgedRun[], exitCode: number): Verdict {
  const { unexpected, passed } = totalsOf(runs);
  const all = countText(runs.length, 'run');
  const failed = runs.filter(hasBlock).length;
  if (exitCode === EXIT.nondeterminism)
    return { tone: 'bad', text: 'run FAILED: a run ended differently when it ran again' };
  if (runs.some(({ expected, result }) => !expected && result.verdict !== 'inconclusive')) {
    const plainly = failed === unexpected && failed === totalsOf(runs).failed ? 'failed' : 'did not end as expected';
    const how = failed === unexpected ? 'failed unexpectedly' : 'did not end as expected';
    return {
      tone: 'bad',
      text: `run FAILED: ${unexpected} of ${all} ${how}`,
      plain: `run FAILED: ${unexpected} of ${all} ${plainly}`,
    };
  }
  if (unexpected > 0) return { tone: 'doubtful', text: `run INCONCLUSIVE: ${unexpected} of ${all} proved nothing` };
  if (lackingOf(runs).length > 0) return { tone: 'doubtful', text: 'run INCONCLUSIVE: a check has compared nothing' };
  if (exitCode !== EXIT.expected) return { tone: 'doubtful', text: 'run INCONCLUSIVE: see the error above' };
  const observed = runs.filter((run) => run.observed).length;
  if (observed > 0) return { tone: 'doubtful', text: `run DONE: ${observed} of ${all} had no expected result` };
  return { tone: 'good', text: `run PASSED: ${all} ${passed === runs.length ? 'passed' : 'ended as expected'}` };
}
