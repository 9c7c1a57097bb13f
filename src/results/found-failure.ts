/** What a command says at once about a failure, long before its summary. */
import { firedrill } from '../campaign/project.ts';
import { targetWords } from '../campaign/target-words.ts';
import { systemOf } from '../cluster/registry/registry.ts';
import type { System } from '../engine/system.ts';
import type { Finding, RunResult } from '../plan/result.ts';
import { runTitle } from '../plan/run-name.ts';
import { violationOf } from '../report/explain/violation.ts';
import { cut } from '../report/explain/words.ts';
import { hostNames } from '../report/findings.ts';

const SENTENCE_LENGTH_MAX = 400;

function sentenceOf(system: System, plan: RunResult['plan'], finding: Finding): string {
  return cut(violationOf(system, finding, hostNames(plan))[0].replace(/\s+/g, ' '), SENTENCE_LENGTH_MAX);
}

/** The faults that led to it are only known after a further run, so this names the violation alone. */
export function violationText({ plan, findings, property }: RunResult): string {
  const finding = findings.find((each) => each.property === property) ?? findings[0];
  return finding === undefined ? property : `${property}: ${sentenceOf(systemOf(plan.system), plan, finding)}`;
}

export function foundText(result: RunResult, bundle: string | null): string {
  const replay = bundle === null ? '' : `  replay: ${firedrill()} replay ${targetWords(bundle)}\n`;
  return `failure in ${runTitle(result.plan)}: ${violationText(result)}\n${replay}`;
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
