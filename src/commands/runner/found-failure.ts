/** What a command says at once about a failure, long before its summary. */

import { commandOn } from '../../campaign/storage/bundles/short-hash.ts';
import { awaitSteps } from '../../campaign/workers/first-steps.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import { violationOf } from '../../report/explain/violation.ts';
import { cut } from '../../report/explain/words.ts';
import { runWords } from '../../report/failure.ts';
import { hostNames } from '../../report/findings.ts';
import { COLUMNS, clipped, shownText } from '../../report/screen/parts.ts';
import type { TextOutput } from '../../report/text-output.ts';

const SENTENCE_LENGTH_MAX = 400;

function sentenceOf(system: System, plan: RunResult['plan'], finding: Finding): string {
  return cut(violationOf(system, finding, hostNames(plan))[0].replace(/\s+/g, ' '), SENTENCE_LENGTH_MAX);
}

const findingOf = ({ findings, property }: RunResult): Finding | undefined =>
  findings.find((each) => each.property === property) ?? findings[0];

/** The faults that led to it are only known after a further run, so this names the violation alone. */
export function violationSentence(result: RunResult): string {
  const finding = findingOf(result);
  return finding === undefined ? result.property : sentenceOf(systemOf(result.plan), result.plan, finding);
}

export function violationText(result: RunResult): string {
  return findingOf(result) === undefined ? result.property : `${result.property}: ${violationSentence(result)}`;
}

/** Only a reader who waits at a terminal is told a failure before the last screen. A log has it once, at its end. */
export function showStepsEarly(out: TextOutput, result: RunResult): void {
  if (out.terminal) awaitSteps(result, (text) => out.stderr(text));
}

export function foundText(out: TextOutput, result: RunResult, bundle: string | null): string {
  const replay = bundle === null ? '' : `  replay: ${commandOn('replay', bundle)}\n`;
  const what = out.terminal ? violationSentence(result) : 'its account follows at the end';
  return `${clipped(shownText(`failure in ${runWords(result.plan)}: ${what}`), COLUMNS)}\n${replay}`;
}

/** Undefined unless the system's run without faults has failed, and other runs follow it. */
export function failedFirstRunText(system: System): string | undefined {
  const { hasFailed, isFutile, failedPlans: [plan] = [], findings: [finding] = [], when = '' } = system.firstRun ?? {};
  if (!hasFailed || isFutile) return undefined;
  const what = plan && finding ? `: ${sentenceOf(system, plan, finding)}` : '';
  return [
    `${system.id}: the run without faults fails${when}${what}`,
    'The runs that follow may fail in the same way whatever their faults are, and then say nothing about those faults.',
    'Unless you have accepted this failure, fix it first.',
  ].join('\n  ');
}
