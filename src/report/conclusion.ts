import { listText } from '../plan/count-text.ts';
import { ALL_CLASSES, foundRuns, proceduresOf, sumsOf } from './class-sums.ts';
import { classText, procedureText, standingText } from './class-words.ts';
import type { JudgedRun } from './run-report.ts';

/**
 * What the runs of scenarios have shown, in a few sentences: which procedures passed, and the findings among the instructions that
 * failed as written. '' where no scenario ran. Where a scenario ran in several profiles, each profile has its own sentences.
 */
export function conclusionText(runs: readonly JudgedRun[]): string {
  const judged = runs.filter(({ observed }) => observed !== true);
  const plans = judged.map(({ result }) => result.plan);
  const lastProfiles = new Map(plans.map(({ scenario, profile }) => [scenario, profile]));
  if (plans.every(({ scenario, profile }) => lastProfiles.get(scenario) === profile)) return sentencesOf(judged);
  return [...new Set(plans.map(({ profile }) => profile))]
    .flatMap((profile) => {
      const sentences = sentencesOf(judged.filter(({ result }) => result.plan.profile === profile));
      return sentences === '' ? [] : [`In ${profile}: ${sentences}`];
    })
    .join(' ');
}

function sentencesOf(runs: readonly JudgedRun[]): string {
  return [proceduresText(runs), findingsText(runs), ...otherLiteralTexts(runs)].filter((part) => part !== '').join(' ');
}

function proceduresText(runs: readonly JudgedRun[]): string {
  const [first, second] = proceduresOf(runs);
  if (first === undefined) return '';
  if (second === undefined) {
    if (!first.passed) return 'The procedure did not pass.';
    return `The procedure passed.${first.procedure === undefined ? '' : ` It ${procedureText(first.procedure)}.`}`;
  }
  const { procedures, passed, followText, corrected, useMend } = sumsOf('', runs);
  const head = `${passed === procedures ? '' : `${passed} of `}${procedures} procedures passed`;
  const mended = ` ${useMend} ${useMend === 1 ? 'uses' : 'use'} mend, which removes a fault without showing how.`;
  const kinds =
    followText + corrected === 0 ? '' : `: ${followText} as the document has them and ${corrected} corrected`;
  return `${head}${kinds}.${useMend === 0 ? '' : mended}`;
}

function findingsText(runs: readonly JudgedRun[]): string {
  const [first, second] = foundRuns(runs);
  if (first === undefined) return '';
  const { finding } = first;
  if (second === undefined) return `As written: ${finding.class}. ${classText(finding)} ${standingText(finding)}`;
  const { variants, standings, instructions } = sumsOf('', runs);
  const total = ALL_CLASSES.reduce((sum, name) => sum + instructions[name], 0);
  const parts = ALL_CLASSES.flatMap((name) => (instructions[name] === 0 ? [] : [`${instructions[name]} ${name}`]));
  const others = (['what-if', 'operator-error'] as const).flatMap((name) =>
    standings[name] === 0 ? [] : [`${standings[name]} ${name}`],
  );
  const shown = total === 0 ? 'no finding' : `${total} ${total === 1 ? 'finding' : 'findings'}: ${listText(parts)}`;
  const rest = others.length === 0 ? '' : ` Not counted: ${listText(others)}.`;
  return `${variants} literal variants failed, and show ${shown}.${rest}`;
}

/** Literal variants that have no class: those that did not fail, and those of another profile or of a plan file. */
function otherLiteralTexts(runs: readonly JudgedRun[]): string[] {
  const literal = runs.filter(({ result: { plan, verdict }, expected }) => {
    return plan.variant === 'literal' && plan.expectedFailure !== null && !(expected && verdict === 'inconclusive');
  });
  const groups = [...Map.groupBy(literal, ({ result }) => result.plan.scenario).values()];
  const open = groups.filter((group) => group.every(({ finding }) => finding === undefined));
  const failed = open.filter((group) => group.some(({ result, expected }) => expected && result.verdict === 'failed'));
  const say = (count: number, end: string): string[] =>
    count === 0 ? [] : [`${count} literal ${count === 1 ? 'variant' : 'variants'} ${end}.`];
  return [
    ...say(failed.length, 'failed as expected; no controls were run'),
    ...say(open.length - failed.length, 'did not show the expected failure'),
  ];
}
