/** The account of a failure, which every view only renders. It is made from the stored explanation when it is shown. */
import type { Naming } from '../plan/chosen-values.ts';
import type { RunPlan } from '../plan/plan.ts';
import { canaryWords } from '../plan/planted.ts';
import { clusterWords, runTitle, scenarioWords } from '../plan/run-name.ts';
import { type Brief, type BriefStep, type Explanation, STEPS_MAX, type Step } from './explanation.ts';

export interface FailureDocument extends Brief {
  /** The beginning of the run's hash, which commands take in place of a path. */
  readonly id: string;
  /** The run in words, such as "kv with random faults, seed 1". */
  readonly run: string;
  /** The long form, with the details of the steps and the notes. It is absent if the failure was not explained. */
  readonly explanation?: Explanation;
}

interface NamedRun extends Pick<RunPlan, 'settings'>, Pick<Naming, 'cluster'> {
  readonly scenario: string;
  readonly variant: string;
  readonly seed: number;
  readonly derived?: string | undefined;
  readonly isBaseline?: boolean | undefined;
}

/** A failure that was not explained has only the sentence of its check. */
export function failureOf(
  run: NamedRun & { readonly traceHash: string },
  explanation: Explanation | string,
): FailureDocument {
  const names = { id: run.traceHash.slice(0, 8), run: runWords(run) };
  if (typeof explanation === 'string') return { ...unexplained(explanation), ...names };
  return { ...names, ...(explanation.brief ?? briefOf(explanation)), explanation };
}

export function unexplained(symptom: string): FailureDocument {
  return { id: '', run: '', symptom, facts: [], steps: [], otherFaults: 0 };
}

/** The field `account` of the JSON of `run`, `fuzz`, `gate`, `replay` and `report`. */
export interface AccountJson extends Pick<FailureDocument, 'run' | 'facts'> {
  readonly hash: string;
  readonly headline: string;
  /** The failure with the faults that it needs. Null if it was not explained. */
  readonly cause: string | null;
  readonly steps: readonly (Step | BriefStep)[];
  readonly faults: readonly string[];
  readonly commands: readonly string[];
}

export function accountJson(document: FailureDocument, commands: readonly (string | null | undefined)[]): AccountJson {
  const { id, run, symptom, facts, steps, faults = [], explanation } = document;
  return {
    hash: id,
    run,
    headline: symptom,
    cause: explanation?.headline ?? null,
    facts,
    steps: explanation?.steps.length === steps.length ? explanation.steps : steps,
    faults,
    commands: commands.flatMap((line) => line || []),
  };
}

/** A run that the search has derived from others has no seed that gives it again. */
export function runWords(run: NamedRun): string {
  if (run.isBaseline) return `the run without faults${clusterWords(run)}`;
  if (run.variant === 'swarm' && canaryWords(run) !== '') return runTitle(run);
  return scenarioWords(run) + (run.derived === undefined ? `, seed ${run.seed}` : '') + clusterWords(run);
}

/** Models, web services and older files have only the long form. */
function briefOf({ headline, steps, comparison }: Explanation): Brief {
  const kept = fewSteps(steps);
  const differences = comparison?.differences.map(({ against, lines }) => `${against}: ${lines.join('; ')}`);
  return {
    symptom: headline,
    facts: (differences ?? steps.at(-1)?.details ?? []).slice(0, 3),
    steps: kept.map((step) => (step.jump === undefined ? step : { ...step, mark: 'the odds jump here' })),
    otherFaults: steps.filter((step) => step.kind === 'fault' && !kept.includes(step)).length,
  };
}

/** The headline repeats the violation, so that step goes first. Those in the middle go before the origin and the symptom. */
function fewSteps(steps: readonly Step[]): Step[] {
  const worth = ({ kind, source, details }: Step, index: number): number => {
    if (kind === 'violation' || kind === 'check') return kind === 'violation' ? -2 : -1;
    const isTelling = kind !== 'event' || source !== undefined || details.length > 0;
    return (isTelling ? steps.length : 0) + Math.abs(index - steps.length / 2);
  };
  const best = steps.map((step, index) => ({ step, worth: worth(step, index) })).sort((a, b) => b.worth - a.worth);
  return steps.filter((step) => best.slice(0, STEPS_MAX).some((each) => each.step === step));
}
